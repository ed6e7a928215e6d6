// [before 5] // One page, kept by several replicas. Two editors may save it at once; then both texts are kept until somebody has seen
// [before 5] // both.
// [before 5] //
// [before 5] // The versions below carry vector clocks, as in textbooks. That is not enough: find out why, and mend it. A version is
// [before 5] // whatever your functions need, as long as JSON can hold it. Keep nothing outside of it: a replica may crash, and
// [before 5] // another process may answer the next request.
// Each version has a name of its own, its dot, beside what its author had seen.  // [5]
#include <algorithm>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>  // [5]
#include <string>
#include <vector>

using nlohmann::json;
using Clock = std::map<std::string, int>;  // a count for each replica

// The `number`-th that was written at `replica`.  // [5]
struct Version {
  std::string value;
  // [before 5] Clock clock;
  // [before 5] NLOHMANN_DEFINE_TYPE_INTRUSIVE(Version, value, clock)  // to JSON and back: name all members
  // [5] begin
  std::string replica;
  int number = 0;
  Clock seen;
  NLOHMANN_DEFINE_TYPE_INTRUSIVE(Version, value, replica, number, seen)
  // [5] end
};
using Versions = std::vector<Version>;

// [before 5] int count_of(const Clock& clock, const std::string& replica) {
// [before 5]   const auto found = clock.find(replica);
// [before 5]   return found == clock.end() ? 0 : found->second;
// [before 5] }
// [before 5]
// [before 5] // Has whoever has this clock heard of all that the other one counts?
// [before 5] bool covers(const Clock& clock, const Clock& other) {
// [before 5]   return std::all_of(other.begin(), other.end(),
// [before 5]                      [&](const auto& entry) { return count_of(clock, entry.first) >= entry.second; });
// [before 5] }

void join(Clock& clock, const Clock& other) {
  for (const auto& [replica, count] : other) clock[replica] = std::max(clock[replica], count);
}

// [before 5] // Two replicas meet. A version stays unless another one covers it.
// [5] begin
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
// [5] end
Versions merge(const Versions& one, const Versions& other) {
  Versions versions = one;
  // [before 5] for (const Version& version : other) {
  // [before 5]   const bool known = std::any_of(one.begin(), one.end(), [&](const Version& v) { return v.value == version.value; });
  // [before 5]   if (!known) versions.push_back(version);
  // [before 5] }
  // [5] begin
  versions.insert(versions.end(), other.begin(), other.end());
  Clock seen;
  for (const Version& version : versions) join(seen, version.seen);
  // [5] end
  Versions kept;
  std::set<std::pair<std::string, int>> known;  // dots  // [5]
  for (const Version& version : versions) {
    // [before 5] const bool covered = std::any_of(versions.begin(), versions.end(), [&](const Version& newer) {
    // [before 5]   return newer.value != version.value && covers(newer.clock, version.clock);
    // [before 5] });
    // [before 5] if (!covered) kept.push_back(version);
    const bool is_new = known.emplace(version.replica, version.number).second;      // [5]
    if (is_new && seen[version.replica] < version.number) kept.push_back(version);  // [5]
  }
  return kept;
}

// [before 5] // An editor saves `value` at `replica`. `seen` is the context of what she was shown, empty if she was shown nothing.
Versions write(const Versions& versions, const std::string& replica, const Clock& seen, const std::string& value) {
  // [before 5] int last = 0;
  // [before 5] for (const Version& version : versions) last = std::max(last, count_of(version.clock, replica));
  // [before 5] Clock clock = seen;
  // [before 5] clock[replica] = last + 1;
  // [before 5] return merge(versions, {{value, clock}});
  return merge(versions, {{value, replica, context_of(versions)[replica] + 1, seen}});  // [5]
}

// [before 5] // What an editor is shown: all values, and a context, which comes back as `seen` when she saves.
json read(const Versions& versions) {
  json values = json::array();
  // [before 5] Clock context;
  // [before 5] for (const Version& version : versions) {
  // [before 5]   values.push_back(version.value);
  // [before 5]   join(context, version.clock);
  // [before 5] }
  // [before 5] return {{"values", values}, {"context", context}};
  for (const Version& version : versions) values.push_back(version.value);  // [5]
  return {{"values", values}, {"context", context_of(versions)}};           // [5]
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
