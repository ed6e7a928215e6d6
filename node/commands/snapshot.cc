#include "node/commands/snapshot.h"

#include <optional>
#include <utility>
#include <vector>

#include "node/wire/command.h"
#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

namespace {

constexpr size_t kPageBytes = 1u << 20;

struct SnapshotPage {
  std::string next;                   // cursor of the next page; "0" on the last page
  std::string requests;               // a series of "RESTORE key record AT time" requests, encoded in RESP
  std::vector<std::string> left_out;  // keys whose records are too large for one request
};

// Fills one page of a snapshot of the slots `first` to `last`. Returns false if the cursor is invalid.
bool snapshot_page(const Replica& replica, Slot first, Slot last, const std::string& cursor, WallTime now,
                   SnapshotPage& page) {
  const std::string at = std::to_string(now.count());
  const size_t most_in_a_request = resp::RespReader::Limits{}.max_word_bytes;
  std::string from = from_hex(cursor);
  if (cursor == "0") from = storage_key(first, "");
  if (from.size() < 2) return false;
  page.next = "0";
  replica.records.tree().each_from(from, [&](const Tree::Item& item) {
    if (slot_of_storage_key(item.key) > last) return false;
    if (page.requests.size() >= kPageBytes) {
      page.next = to_hex(item.key);
      return false;
    }
    std::string key = key_of_storage_key(item.key);
    if (item.bytes.size() > most_in_a_request) {
      page.left_out.push_back(std::move(key));
    } else {
      resp::words(page.requests, {"RESTORE", std::move(key), std::string(item.bytes), "AT", at});
    }
    return true;
  });
  return true;
}

}  // namespace

std::string snapshot_command(const Replica& replica, const Words& words, WallTime now) {
  const std::optional<int64_t> first = parse_integer(words[1]), last = parse_integer(words[2]);
  if (!first || !last || *first < 0 || *first > *last || *last >= kSlots) {
    return error_reply("SNAPSHOT takes the first and the last slot, of 0 to " + std::to_string(kSlots - 1));
  }
  SnapshotPage page;
  if (!snapshot_page(replica, static_cast<Slot>(*first), static_cast<Slot>(*last), words[3], now, page)) {
    return error_reply("not a cursor: begin with 0");
  }
  std::string resp;
  resp::array(resp, 3);
  resp::bulk(resp, page.next);
  resp::bulk(resp, page.requests);
  resp::words(resp, page.left_out);
  return resp;
}

}  // namespace node
