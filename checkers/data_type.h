// Infers the data type of a history's keys from the operations and their values. This selects the
// checkers for a history without a test record, such as one that Jepsen recorded.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/data_kind.h"
#include "checkers/history.h"

namespace checkers {

struct DataType {
  // "register", "cas-register", "multi-register", "list-append", "mutex", "reentrant-mutex", "kv" (the models of
  // CheckOptions), "counter", "set", "queue", "unique-ids", "echo", "bank"; empty if the operations fit none of these.
  std::string name;
  // The reason for `name`, such as "its operations are cas, read, write". If `name` is empty, the text also names
  // options that may help.
  std::string why;
  bool reads_have_argument = false;  // which the data type of these operations does not expect
  DataKind kind = DataKind::kOther;  // if `name` is empty, the kind that the operations come closest to
};

// Returns the data type of the history. A non-empty `model` is returned as given. Otherwise the type is the row of this
// table that matches the operations:
//
//   register         read, write                  a read has no argument and returns one value
//   cas-register     read, write, cas             a cas carries [expected new]
//   multi-register   txn, or any other names      micro-operations [read key value], [write key value] (also r and w)
//   list-append      the same                     micro-operations [append key element] and [read key list]
//   mutex            acquire, release             also lock and unlock; reentrant if a holder acquires its lock again
//   kv               get, put, append             string values; other values without appends count as registers
//   counter          add, read                    integers; a read returns one integer
//   set              add (or broadcast), read     a read returns the list of all elements
//   queue            enqueue, dequeue, drain
//   unique-ids       generate
//   echo             echo                         returns what was sent, or a map that has it under "echo"
//   bank             transfer, read
//
// A history need not use all operations of its row. The type's name is empty if the history has other operations, mixes
// two rows, or has values that do not fit.
DataType data_type_of(const History& history, const std::string& model = {});
// The same, for a caller that already has the distinct operation names (Operations::names()).
DataType data_type_of(const History& history, const std::vector<std::string_view>& names, const std::string& model);

// Checks that the history has the data type `data`, which the calling checker needs. Returns an explanation if the
// history is known to have another type, and otherwise an empty string.
std::string other_than(std::string_view data, const History& history, const DataType& data_type);

}  // namespace checkers
