// Reads histories for a command. An error is the whole message: the file, the place, the reason, and a good line.
//
// A new format is a parser that feeds a HistoryBuilder or a RowTable, and one row of the table in read.cc. It knows
// nothing of keys in values, or of the flags that correct a reading.
#pragma once

#include <iosfwd>
#include <string>
#include <vector>

#include "checkers/formats/rows/rows.h"
#include "checkers/history_file.h"
#include "checkers/packed_history.h"

namespace checkers {

// `rows` comes with what the user has said about the reading. If the file has rows, it gets a table and the rest.
std::expected<PackedHistory, std::string> read_named(std::istream& in, const std::string& name, const Reading& how,
                                                     RowAccount& rows);

// Histories that have a file for each client.
struct ClientFile {
  std::string name;
  std::string bytes;
};
std::expected<PackedHistory, std::string> read_etcd_report(const std::vector<ClientFile>& files, const Reading& how,
                                                           RowAccount& rows);
std::expected<PackedHistory, std::string> read_cobra_logs(const std::vector<ClientFile>& files, const Reading& how);

}  // namespace checkers
