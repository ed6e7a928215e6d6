#include "harness/search/fuzz/needs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <vector>

#include "nemesis/action.h"

namespace harness {
namespace {

constexpr std::string_view kNoFault = "no fault", kBetweenNeeds = " and ", kBeforeRoles = " on ";

// In the order of Need::Kind. The subject of a need follows its `words`, and replaces the {} of its `clause`.
constexpr struct NeedRow {
  std::string_view stored, words, clause;
} kNeedRows[] = {
    {"restart", "restart", "a node restarts"},
    {"delay", "delay", "a link or a disk is slow"},
    {"away", "disconnection", "a node is away"},
    {"other", "", "a run has the fault \"{}\""},
    {"custom", "", ""},
    {"disk-error", "disk error", "a disk fails"},
    {"shutdown", "shutdown", "a node is shut down"},
    {"power-loss", "power loss", "the power fails"},
    {"torn", "torn writes", "writes are torn"},
    {"role", "", ""},
    {"crash-point", "kill after ", "a node is killed after {}"},
    {"unsynced", "unsynced ", "a power cut undoes the {}"},
    {"failed-call", "failed ", "a disk fails the {}"},
};

const NeedRow& row_of(Need::Kind kind) { return kNeedRows[static_cast<size_t>(kind)]; }

std::string words_of_need(const Need& need) {
  const bool is_ambiguous =
      need.kind == Need::Kind::kCustom && (std::ranges::contains(kNeedRows, need.subject, &NeedRow::words) ||
                                           nemesis::find_action(need.subject) != nullptr);
  return is_ambiguous ? fmt::format("[fault.{}]", need.subject) : std::string(row_of(need.kind).words) + need.subject;
}

std::string clause_of(std::string_view words) {
  const NeedRow* row = std::ranges::find_if(kNeedRows, [words](const NeedRow& each) {
    return each.words.ends_with(' ') ? words.starts_with(each.words) : words == each.words;
  });
  if (row == std::end(kNeedRows)) row = &row_of(Need::Kind::kOther);
  return fmt::format(fmt::runtime(row->clause), words.substr(row->words.size()));
}

}  // namespace

std::string to_text(const Needs& needs) {
  std::set<std::string> words, roles;
  for (const Need& need : needs) (need.kind == Need::Kind::kRole ? roles : words).insert(words_of_need(need));
  if (words.empty()) return std::string(kNoFault);
  return fmt::format("{}{}{}", fmt::join(words, kBetweenNeeds), roles.empty() ? "" : kBeforeRoles,
                     fmt::join(roles, ", "));
}

std::string circumstances_of(std::string_view needs) {
  if (needs == kNoFault) return "with or without faults";
  if (const size_t at = needs.rfind(kBeforeRoles); at != std::string_view::npos)
    return fmt::format("{}, and that hits {}", circumstances_of(needs.substr(0, at)),
                       needs.substr(at + kBeforeRoles.size()));
  std::vector<std::string> clauses;
  for (const auto words : std::views::split(needs, kBetweenNeeds))
    clauses.push_back(clause_of(std::string_view(words)));
  return fmt::format("when {}", fmt::join(clauses, kBetweenNeeds));
}

checkers::Value to_value(const Needs& needs) {
  checkers::List list;
  for (const Need& need : needs)
    list.push_back(checkers::Map{{"kind", row_of(need.kind).stored}, {"subject", need.subject}});
  return list;
}

Needs needs_in(const checkers::Value& value) {
  Needs needs;
  for (const checkers::Value& each : value.list()) {
    const NeedRow* row = std::ranges::find(kNeedRows, each["kind"].string(), &NeedRow::stored);
    const auto kind = row == std::end(kNeedRows) ? Need::Kind::kOther : static_cast<Need::Kind>(row - kNeedRows);
    needs.insert({kind, each["subject"].string()});
  }
  return needs;
}

}  // namespace harness
