#include "harness/hosts/ssh/own_rules.h"

// The kernel's headers must be included after those of the C library.
#include <fmt/format.h>
#include <netinet/in.h>
//
#include <linux/netfilter.h>

#include <cerrno>
#include <cstring>
#include <sstream>

#include "harness/base/command.h"
#include "harness/hosts/rule_names.h"

namespace harness {
namespace {

// True for a rule that jumps to one of our chains from any other chain, such as "-A INPUT -j DYNAMOCS".
bool is_hook(std::string_view line) {
  const size_t last = line.rfind(' ') + 1;
  return line.starts_with("-A ") && !line.substr(3).starts_with(kOwnRules) && line.substr(0, last).ends_with(" -j ") &&
         line.substr(last).starts_with(kOwnRules) && !line.ends_with('"');
}

Status restore_with(const std::string& program, const std::string& rules) {
  return run_command({.argv = {program, "--noflush", "--wait"}, .input = rules}).transform([](const std::string&) {});
}

// For a table that iptables-save cannot list, because it has rules of nft: removes all that could be ours.
Status remove_by_name(const std::string& restore, const std::string& table) {
  std::vector<std::string> jumps = {kQueueJump}, chains = {kQueueChain};
  for (const OwnChains& own : kOwnChains) {
    const std::string entry = own.entry;
    jumps.push_back((entry == kOwnRules ? "INPUT -j " : "OUTPUT -j ") + entry);
    chains.insert(chains.end(), {entry, entry + "-A", entry + "-B", own.counter});
  }
  for (const std::string& jump : jumps) {
    while (restore_with(restore, fmt::format("*{}\n-D {}\nCOMMIT\n", table, jump))) continue;  // until none is left
  }
  std::string as_saved = fmt::format("*{}\n", table);
  for (const std::string& chain : chains) as_saved += fmt::format(":{} -\n", chain);
  return restore_with(restore, removal_of_own_rules(as_saved + "COMMIT\n"));
}

Status remove_chains(const std::string& program, uint8_t family) {
  const std::string save = find_program(program + "-save");
  const std::string restore = find_program(program + "-restore");
  if (save.empty() || restore.empty()) return {};
  const std::string removal = removal_of_own_rules(run_command({.argv = {save}}).value_or(""));
  Status removed = removal.empty() ? Status() : restore_with(restore, removal);
  for (const NfObject& chain : {NfObject{family, "filter", kOwnRules}, NfObject{family, "mangle", kQueueChain}}) {
    if (removed && chain.look_up() == 0) removed = remove_by_name(restore, chain.table);
  }
  return removed;
}

}  // namespace

std::string removal_of_own_rules(const std::string& saved) {
  std::string all, table, emptied, unhooked, deleted;
  std::istringstream lines(saved);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with('*')) {
      table = line + "\n";
      emptied = unhooked = deleted = "";
    } else if (line.starts_with(':') && line.substr(1).starts_with(kOwnRules)) {
      const std::string chain = line.substr(1, line.find(' ') - 1);
      emptied += ":" + chain + " - [0:0]\n";
      deleted += "-X " + chain + "\n";
    } else if (is_hook(line)) {
      unhooked += "-D" + line.substr(2) + "\n";
    } else if (line == "COMMIT" && !deleted.empty()) {
      all.append(table).append(emptied).append(unhooked).append(deleted).append("COMMIT\n");
    }
  }
  return all;
}

Status remove_own_rules() {
  const NfObject table{NFPROTO_INET, kOwnRules};
  const int error = table.look_up() == 0 ? table.remove() : 0;
  const Status four = remove_chains("iptables", NFPROTO_IPV4);
  const Status six = remove_chains("ip6tables", NFPROTO_IPV6);
  if (error != 0)
    return std::unexpected(fmt::format("deleting the table inet {}: {}", kOwnRules, std::strerror(error)));
  return four ? six : four;
}

std::vector<NfObject> absent_built_ins() {
  std::vector<NfObject> absent;
  for (NfObject object :
       {NfObject{NFPROTO_IPV4, "filter"}, NfObject{NFPROTO_IPV6, "filter"}, NfObject{NFPROTO_IPV4, "mangle"}}) {
    for (const char* chain : {"PREROUTING", "INPUT", "OUTPUT", ""}) {
      object.chain = chain;
      if (object.look_up() == ENOENT) absent.push_back(object);
    }
  }
  return absent;
}

}  // namespace harness
