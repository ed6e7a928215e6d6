// Each version has a name of its own, its dot, beside what its author had seen.
#include <algorithm>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

using nlohmann::json;
using Clock = std::map<std::string, int>;  // a count for each replica

// The `number`-th that was written at `replica`.
struct Version {
  std::string value;
  std::string replica;
  int number = 0;
  Clock seen;
  NLOHMANN_DEFINE_TYPE_INTRUSIVE(Version, value, replica, number, seen)
};
using Versions = std::vector<Version>;

void join(Clock& clock, const Clock& other) {
  for (const auto& [replica, count] : other) clock[replica] = std::max(clock[replica], count);
}

// All that somebody who is shown these versions has seen, or that their authors had.
Clock context_of(const Versions& versions) {
  Clock context;
  for (const Version& version : versions) {
    join(context, version.seen);
    join(context, {{version.replica, version.number}});
  }
  return context;
}

// A version stays unless the author of another one had seen it.
Versions merge(const Versions& one, const Versions& other) {
  Versions versions = one;
  versions.insert(versions.end(), other.begin(), other.end());
  Clock seen;
  for (const Version& version : versions) join(seen, version.seen);
  Versions kept;
  std::set<std::pair<std::string, int>> known;  // dots
  for (const Version& version : versions) {
    const bool is_new = known.emplace(version.replica, version.number).second;
    if (is_new && seen[version.replica] < version.number) kept.push_back(version);
  }
  return kept;
}

Versions write(const Versions& versions, const std::string& replica, const Clock& seen, const std::string& value) {
  return merge(versions, {{value, replica, context_of(versions)[replica] + 1, seen}});
}

json read(const Versions& versions) {
  json values = json::array();
  for (const Version& version : versions) values.push_back(version.value);
  return {{"values", values}, {"context", context_of(versions)}};
}

// From here on nothing is left to do: one line of JSON in, one line out.

Versions versions_of(const json& state) { return state.is_null() ? Versions() : state.get<Versions>(); }

json answer(const json& request) {
  const std::string op = request["op"];
  if (op == "merge") return {{"state", merge(versions_of(request["a"]), versions_of(request["b"]))}};
  const Versions versions = versions_of(request["state"]);
  if (op == "read") return read(versions);
  const json& context = request["context"];
  const Clock seen = context.is_null() ? Clock() : context.get<Clock>();
  return {{"state", write(versions, request["actor"], seen, request["value"])}};
}

int main() {
  for (std::string line; std::getline(std::cin, line);) std::cout << answer(json::parse(line)).dump() << std::endl;
}
