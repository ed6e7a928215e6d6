#include "harness/dynamo/system/dynamo_admin.h"

#include <cstdlib>

#include "harness/dynamo/system/dynamo_reply.h"
#include "harness/systems/definite_errors.h"
#include "harness/systems/dump_json.h"

namespace harness {
namespace {

class DynamoMembership : public Membership {
 public:
  Request status_request() const override { return {"ADMIN", "STATUS"}; }
  uint64_t epoch(const Reply& reply) const override {
    return std::strtoull(named(reply, "epoch").c_str(), nullptr, 10);
  }
  std::string digest(const Reply& reply) const override { return named(reply, "digest"); }
  std::string state_of(const Reply& reply, const std::string& node) const override {
    const std::string list = "," + named(reply, "members") + ",";  // the field reads like "n1=member,n2=left"
    const size_t at = list.find("," + node + "=");
    if (at == std::string::npos) return "";
    const size_t begin = at + node.size() + 2;
    return list.substr(begin, list.find(',', begin) - begin);
  }
  Request change_request(std::string_view what, const std::string& node) const override {
    return {"ADMIN", what == "leave" ? "LEAVE" : "REMOVE", node};
  }

  bool is_refusal(const Reply& reply) const override {
    return reply.kind == Reply::Kind::kError && names_redis_error({"ERR"}, reply.text);
  }
};

class DynamoDumps : public Dumps {
 public:
  Request page_request(const std::string& cursor) const override { return {"DEBUG", "DUMP", cursor}; }

  Parsed<std::string> read_page(const Reply& reply, DumpReader& reader, checkers::Dump& dump) const override {
    if (reply.kind != Reply::Kind::kArray || reply.elements.empty()) {
      return std::unexpected("DEBUG DUMP: expected [cursor, JSON …], got " + describe(reply));
    }
    for (size_t i = 1; i < reply.elements.size(); ++i) {
      if (auto added = reader.add(reply.elements[i].text, dump); !added) return std::unexpected(added.error());
    }
    const Reply& cursor = reply.elements[0];
    return cursor.kind == Reply::Kind::kInteger ? std::to_string(cursor.integer) : cursor.text;
  }
};

}  // namespace

const Membership& dynamo_membership() {
  static const DynamoMembership kMembership;
  return kMembership;
}

const Dumps& dynamo_dumps() {
  static const DynamoDumps kDumps;
  return kDumps;
}

}  // namespace harness
