// Guesses what operations are that a file calls by numbers or by names of its own.
#include <algorithm>
#include <set>

#include "checkers/base/spelling.h"
#include "checkers/formats/rows/rows.h"

namespace checkers {
namespace {

// "OP_GET" and "kvGet" are get, and "Enqueue" is enqueue. Returns "" if the name needs or has no other.
std::string common_name(const std::string& name) {
  const std::string whole = folded(name);
  if (key_value_verb(name)) return "";
  if (whole == "r" || whole == "w") return whole == "r" ? "read" : "write";
  std::string stem;
  for (const std::string& word : words_in_name(name)) stem += is_word_of(word, " op kv cmd ") ? "" : word;
  const bool known =
      key_value_verb(stem) || is_word_of(stem, " enqueue dequeue push pop add acquire release lock unlock ");
  return known && stem != name ? stem : "";
}

std::set<std::string> names_in(const RowAccount& account) {
  std::set<std::string> names;
  bool samples_suffice = account.pairs.size() == account.table->rows().size();
  for (const uint32_t i : account.fields[FieldRole::kOperation]) {
    const RowTable::Column& column = account.table->columns()[i];
    samples_suffice &= column.maps + column.lists == 0 && column.samples.size() < RowTable::kSamples;
    for (const Value& sample : column.samples) names.insert(text_of_cell(sample));
  }
  if (samples_suffice) return names;
  names.clear();
  for (const RowPair& pair : account.pairs) names.insert(account.fields.operation(account.table->rows()[pair.call]));
  return names;
}

// What the rows of one operation carry. A struct in Go has "" or 0 where it has nothing.
struct Cargo {
  std::set<std::string> inputs, outputs;
  bool repeats_output = false;
};

std::map<std::string, Cargo> cargo_of(const RowAccount& account) {
  const auto carried = [&](uint32_t row, FieldRole role) {
    const RowTable::Cell* cell =
        row == RowPair::kNoReturn ? nullptr : account.fields.cell(account.table->rows()[row], role);
    return cell == nullptr || cell->nested > 0 || cell->value == Value(0) ? "" : text_of_cell(cell->value);
  };
  const bool value_is_input = !account.fields.has(FieldRole::kInput) && account.fields.has(FieldRole::kOutput);
  const FieldRole takes = value_is_input ? FieldRole::kValue : FieldRole::kInput;
  std::map<std::string, Cargo> all;
  for (const auto& [call, answer] : account.pairs) {
    Cargo& cargo = all[account.fields.operation(account.table->rows()[call])];
    if (std::string input = carried(call, takes); !input.empty()) cargo.inputs.insert(std::move(input));
    if (std::string output = carried(answer, FieldRole::kOutput); !output.empty())
      cargo.repeats_output |= !cargo.outputs.insert(std::move(output)).second;
  }
  return all;
}

// For each operation, the number of outputs that end with one of its inputs after something else. The longest input
// counts, because a short one may be the end of another by chance.
std::map<std::string, size_t> count_appends(const std::map<std::string, Cargo>& all, const Cargo& reader) {
  std::map<std::string_view, std::string_view> writers;
  std::set<size_t, std::greater<>> lengths;
  for (const auto& [name, cargo] : all) {
    for (const std::string& input : cargo.inputs) {
      writers[input] = name;
      lengths.insert(input.size());
    }
  }
  std::map<std::string, size_t> appends;
  for (const std::string_view output : reader.outputs) {
    for (auto length = lengths.lower_bound(output.size()); length != lengths.end(); ++length) {
      const auto writer = writers.find(output.substr(output.size() - *length));
      if (writer == writers.end()) continue;
      if (*length < output.size()) ++appends[std::string(writer->second)];
      break;
    }
  }
  return appends;
}

// One operation takes nothing and returns what the others were given: that is a get.
void name_by_cargo(RowAccount& account, const std::set<std::string>& names, bool numbered) {
  const std::map<std::string, Cargo> all = cargo_of(account);
  const auto reads = [](const auto& one) { return one.second.inputs.empty() && !one.second.outputs.empty(); };
  if (std::ranges::count_if(all, reads) != 1) {
    for (const std::string& name : names) {
      if (numbered) account.suggested.push_back({"operation", name + "=NAME"});
    }
    return;
  }
  const auto& [get, reader] = *std::ranges::find_if(all, reads);
  const std::map<std::string, size_t> appends = count_appends(all, reader);
  const auto most = std::ranges::max_element(appends, {}, [](const auto& one) { return one.second; });
  const bool has_append = most != appends.end() && (all.size() > 2 || 2 * most->second > reader.outputs.size());
  std::map<std::string, std::string> guessed;
  std::set<std::string> verbs;
  for (const auto& [name, cargo] : all) {
    guessed[name] = name == get ? "get" : cargo.inputs.empty() ? "delete" : "put";
    if (has_append && name == most->first) guessed[name] = "append";
    verbs.insert(guessed[name]);
  }
  ReadingFlags as_store, as_queue;
  for (const std::string& name : names) {
    if (!key_value_verb(name)) as_store.push_back({"operation", name + "=" + guessed[name]});
    as_queue.push_back({"operation", name + (name == get ? "=dequeue" : "=enqueue")});
  }
  const auto is_explained = [&](const std::string& output) {
    return output == "-1" ||
           std::ranges::any_of(all, [&](const auto& one) { return one.second.inputs.contains(output); });
  };
  const bool is_clear = std::ranges::all_of(
      appends, [&](const auto& one) { return one.first == most->first || 4 * one.second < most->second; });
  const bool sure =
      numbered && verbs.size() == all.size() && !verbs.contains("delete") &&
      ((has_append && verbs.contains("put") && is_clear) || std::ranges::all_of(reader.outputs, is_explained));
  if (!sure) {
    account.suggested = std::move(as_store);
    return;
  }
  for (const std::string& name : names) account.renamed[name] = guessed[name];
  if (!account.fields.has(FieldRole::kKey) && !reader.repeats_output && all.size() == 2)
    account.doubts.push_back(
        {ReadingDoubt::Effect::kEither, "the operations may be those of a queue", as_store, as_queue});
}

}  // namespace

void name_operations(RowAccount& account) {
  constexpr size_t kMaxNames = 4;  // get, put, append and delete
  account.renamed = account.given.operations;
  if (account.given.for_program) return;
  std::set<std::string> names = names_in(account);
  std::erase_if(names, [&](const std::string& name) { return name.empty() || account.renamed.contains(name); });
  bool numbered = !names.empty(), strange = false;
  for (const std::string& name : names) {
    if (std::string common = common_name(name); !common.empty()) account.renamed[name] = std::move(common);
    numbered &= is_word_of(folded(name), " 0 1 2 3 4 true false ");
    strange |= !account.renamed.contains(name) && !key_value_verb(name) &&
               !is_word_of(name, " txn add enqueue dequeue push pop ");
  }
  if (strange && names.size() <= kMaxNames) name_by_cargo(account, names, numbered);
}

}  // namespace checkers
