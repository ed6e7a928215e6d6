#include "harness/search/fuzz/search_file.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "harness/base/shell.h"
#include "harness/report/terminal.h"
#include "harness/search/fuzz/finding.h"

namespace harness {

namespace {

using SearchJson = nlohmann::ordered_json;

constexpr const char* kSearchFormat = "fuzz-search";
constexpr int64_t kSearchFormatVersion = 1;

// Thrown when a field of search.json cannot be read. The message says what is wrong with the field.
using BadField = std::invalid_argument;

const SearchJson& field_of(const SearchJson& object, const char* name, bool (SearchJson::*has_type)() const noexcept,
                           const char* type) {
  const auto field = object.find(name);
  if (field == object.end() || !((*field).*has_type)()) throw BadField(fmt::format("\"{}\" must be {}", name, type));
  return *field;
}

// Returns a string field. Control characters are replaced, because the text may be printed later.
std::string text_field(const SearchJson& object, const char* name) {
  return defused(field_of(object, name, &SearchJson::is_string, "a string").get<std::string>());
}

int64_t count_field(const SearchJson& object, const char* name) {
  const auto count = field_of(object, name, &SearchJson::is_number_unsigned, "a non-negative number").get<uint64_t>();
  if (count > INT64_MAX) throw BadField(fmt::format("\"{}\" is {}; the limit is {}", name, count, INT64_MAX));
  return static_cast<int64_t>(count);
}

std::map<std::string, int64_t> optional_counts(const SearchJson& object, const char* name) {
  std::map<std::string, int64_t> counts;
  if (!object.contains(name)) return counts;
  const SearchJson& field = field_of(object, name, &SearchJson::is_object, "an object");
  for (const auto& each : field.items()) counts[defused(each.key())] = count_field(field, each.key().c_str());
  return counts;
}

SeedSet seeds_field(const SearchJson& object, const char* name) {
  auto seeds = parse_seeds(text_field(object, name));
  if (!seeds) throw BadField(fmt::format(R"("{}" must be seeds, such as "1-20,37")", name));
  return std::move(*seeds);
}

SearchTask task_in(const SearchJson& json) {
  SearchTask task;
  task.harness_version = text_field(json, "harness");
  for (const SearchJson& argument : field_of(json, "arguments", &SearchJson::is_array, "a list")) {
    if (!argument.is_string()) throw BadField("\"arguments\" must be a list of strings");
    task.arguments.push_back(argument.get<std::string>());
  }
  const SeedSet first = seeds_field(json, "first_seed");
  if (first.size() != 1) throw BadField("\"first_seed\" must be one seed");
  task.first_seed = first.ranges().begin()->first;
  task.runs = count_field(json, "runs");
  return task;
}

FailureClass failure_field(const SearchJson& json) {
  checkers::Value value =
      checkers::Map{{"checker", text_field(json, "checker")}, {"anomaly", text_field(json, "anomaly")}};
  for (const char* name : {"signature", "needs", "symptom"}) {
    if (json.contains(name)) value.set(name, text_field(json, name));
  }
  if (json.contains("faults")) {
    checkers::List faults;
    for (const SearchJson& each : field_of(json, "faults", &SearchJson::is_array, "a list"))
      faults.push_back(checkers::Map{{"kind", text_field(each, "kind")}, {"subject", text_field(each, "subject")}});
    value.set("faults", std::move(faults));
  }
  return failure_in(value);
}

FoundClass class_in(const SearchJson& json) {
  FoundClass found;
  found.failure = failure_field(json);
  if (json.contains("from")) found.from = text_field(json, "from");
  found.seeds = seeds_field(json, "seeds");
  if (found.seeds.empty()) throw BadField("\"seeds\" of a failure must not be empty");
  found.first_seed = found.seeds.ranges().begin()->first;
  found.rank = static_cast<size_t>(count_field(json, "rank"));
  found.problem = text_field(json, "problem");
  return found;
}

SearchEvidence evidence_in(const SearchJson& json) {
  SearchEvidence evidence;
  if (!json.contains("guarantees")) return evidence;
  for (const SearchJson& each : field_of(json, "guarantees", &SearchJson::is_array, "a list")) {
    evidence[{text_field(each, "workload"), text_field(each, "checker")}] = {
        count_field(each, "tested"), seeds_field(each, "untested_seeds"), text_field(each, "promise"),
        text_field(each, "why")};
  }
  return evidence;
}

CampaignState state_in(const SearchJson& json) {
  CampaignState state;
  state.consecutive_seeds = count_field(json, "finished");
  state.search_time = std::chrono::nanoseconds(count_field(json, "nanoseconds"));
  state.virtual_time = std::chrono::nanoseconds(count_field(json, "simulated_nanoseconds"));
  state.unknown_seeds = seeds_field(json, "unknown_seeds");
  state.why_unknown = text_field(json, "why_unknown");
  state.difference = text_field(json, "not_repeatable");
  state.error = text_field(json, "error");
  state.evidence = evidence_in(json);
  state.not_tested = optional_counts(json, "not_tested");
  state.injected = optional_counts(json, "injected");
  state.reached = optional_counts(json, "reached");
  state.protected_from_removal = optional_counts(json, "protected_from_removal");
  state.protected_from_change = optional_counts(json, "protected_from_change");
  for (const SearchJson& found : field_of(json, "found", &SearchJson::is_array, "a list")) {
    state.found.push_back(class_in(found));
  }
  if (!json.contains("coverage")) return state;  // an older file
  state.coverage = optional_counts(json, "coverage");
  state.aborted_seeds = seeds_field(json, "aborted_seeds");
  state.why_aborted = text_field(json, "why_aborted");
  if (json.contains("aborted_from")) state.aborted_from = text_field(json, "aborted_from");
  for (const SearchJson& known : field_of(json, "known", &SearchJson::is_array, "a list"))
    state.known.push_back(class_in(known));
  return state;
}

SearchJson classes_to_json(const std::vector<FoundClass>& classes) {
  SearchJson list = SearchJson::array();
  for (const FoundClass& each : classes) {
    list.push_back(SearchJson::parse(checkers::to_json(to_value(each.failure))));
    list.back().update(
        {{"from", each.from}, {"seeds", to_text(each.seeds)}, {"rank", each.rank}, {"problem", each.problem}});
  }
  return list;
}

SearchFile search_in(const SearchJson& json, const std::filesystem::path& path) {
  if (!json.is_object()) throw BadField("the file is not a complete JSON object");
  if (text_field(json, "format") != kSearchFormat)
    throw BadField(fmt::format(R"("format" must be "{}")", kSearchFormat));
  if (const int64_t version = count_field(json, "version"); version > kSearchFormatVersion) {
    throw BadField(fmt::format("the file has format version {}, but this harness supports only versions up to {}",
                               version, kSearchFormatVersion));
  }
  SearchFile file{path, task_in(json), state_in(json)};
  if (json.contains("verdict")) file.verdict = text_field(json, "verdict");
  if (file.task.runs > 0 && file.state.consecutive_seeds > file.task.runs) {
    throw BadField(
        fmt::format(R"("finished" is {}, more than "runs", {})", file.state.consecutive_seeds, file.task.runs));
  }
  return file;
}

}  // namespace

std::expected<void, std::string> write_search_file(const std::filesystem::path& path, const SearchTask& task,
                                                   const CampaignState& state, const std::string& verdict) {
  SearchJson guarantees = SearchJson::array();
  for (const auto& [guarantee, evidence] : state.evidence) {
    guarantees.push_back({{"workload", guarantee.workload},
                          {"checker", guarantee.checker},
                          {"tested", evidence.tested},
                          {"untested_seeds", to_text(evidence.untested)},
                          {"promise", evidence.promise},
                          {"why", evidence.why}});
  }
  const SearchJson json = {{"format", kSearchFormat},
                           {"version", kSearchFormatVersion},
                           {"harness", task.harness_version},
                           {"arguments", task.arguments},
                           {"first_seed", std::to_string(task.first_seed)},
                           {"runs", task.runs},
                           {"finished", state.consecutive_seeds},
                           {"nanoseconds", state.search_time.count()},
                           {"simulated_nanoseconds", state.virtual_time.count()},
                           {"found", classes_to_json(state.found)},
                           {"known", classes_to_json(state.known)},
                           {"coverage", state.coverage},
                           {"aborted_seeds", to_text(state.aborted_seeds)},
                           {"why_aborted", state.why_aborted},
                           {"aborted_from", state.aborted_from},
                           {"unknown_seeds", to_text(state.unknown_seeds)},
                           {"why_unknown", state.why_unknown},
                           {"guarantees", guarantees},
                           {"not_tested", state.not_tested},
                           {"injected", state.injected},
                           {"reached", state.reached},
                           {"protected_from_removal", state.protected_from_removal},
                           {"protected_from_change", state.protected_from_change},
                           {"not_repeatable", state.difference},
                           {"error", state.error},
                           {"verdict", verdict}};
  return replace_file(path, json.dump(2, ' ', false, SearchJson::error_handler_t::replace) + "\n");
}

std::string fuzz_command_line(const std::vector<std::string>& arguments, uint64_t seed, int64_t runs,
                              const std::string& from) {
  std::string command = program_name() + " fuzz";
  for (const std::string& argument : arguments) command += " " + shell_quoted(defused(argument));
  if (!from.empty()) command += " --from " + shell_quoted(from);
  return command + fmt::format(" --seed {} --runs {}", seed, runs);
}

std::expected<SearchFile, std::string> read_search_file(const std::filesystem::path& path) {
  std::ifstream in(path);
  if (!in) return std::unexpected(fmt::format("cannot read {}: {}", defused(path.string()), std::strerror(errno)));
  try {
    return search_in(SearchJson::parse(in, nullptr, false), path);
  } catch (const BadField& bad) {
    return std::unexpected(
        fmt::format("{} is not the result of a search: {}", defused(path.string()), defused(bad.what())));
  }
}

}  // namespace harness
