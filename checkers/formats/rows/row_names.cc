// Finds the common names of operations. What a number or any other name stands for, the user must say.
#include <set>

#include "checkers/base/spelling.h"
#include "checkers/formats/rows/rows.h"

namespace checkers {
namespace {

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

}  // namespace

std::string common_name_of(const std::string& name) {
  const std::string whole = folded(name);
  if (whole == "r" || whole == "w") return whole == "r" ? "read" : "write";
  std::string stem;
  for (const std::string& word : words_in_name(name)) stem += is_word_of(word, " op kv cmd ") ? "" : word;
  const bool known =
      key_value_verb(stem) || is_word_of(stem, " txn enqueue dequeue push pop add acquire release lock unlock ");
  return known ? stem : "";
}

void name_operations(RowAccount& account) {
  account.renamed = account.given.operations;
  if (account.given.for_program) return;
  for (const std::string& name : names_in(account)) {
    if (name.empty() || account.renamed.contains(name) || key_value_verb(name)) continue;
    if (std::string common = common_name_of(name); !common.empty()) {
      if (common != name) account.renamed[name] = std::move(common);
    } else if (account.suggested.size() < RowTable::kSamples) {
      account.suggested.push_back({"operation", name + "=NAME"});
    }
  }
}

}  // namespace checkers
