// The checker `bank`, as in Jepsen. Clients transfer money between accounts and read all accounts at once. Transfers
// neither create nor destroy money, so every read must show the same total.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "checkers/collections/checks.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

// What a read shows: a map from account to balance, or a list of balances.
class Accounts {
 public:
  explicit Accounts(const Value& shown) {
    if (!shown.is_map() && !shown.is_list())
      unfit_ = "a read does not return account balances: " + excerpt(to_json(shown));
    for (const auto& [account, balance] : shown.map()) add(account, balance);
    for (size_t i = 0; i < shown.list().size(); ++i) add(std::to_string(i), shown.list()[i]);
  }

  int64_t total() const { return total_; }
  // empty() returns the name of an account whose balance is missing, and negative() the name of an overdrawn account.
  // Each returns an empty string if there is no such account.
  const std::string& empty() const { return empty_; }
  const std::string& negative() const { return negative_; }
  const std::string& unfit() const { return unfit_; }  // why the value is not a set of accounts, or empty

 private:
  void add(const std::string& account, const Value& balance) {
    if (balance.is_null()) {
      empty_ = account;
    } else if (!balance.is_int() || __builtin_add_overflow(total_, balance.integer(), &total_)) {
      unfit_ = fmt::format("account {} has the balance {}, but balances must be integers whose sum fits into 64 bits",
                           account, excerpt(to_json(balance)));
    } else if (balance.integer() < 0) {
      negative_ = account;
    }
  }

  int64_t total_ = 0;
  std::string empty_, negative_, unfit_;
};

// The accounts that may hold money. Empty if the history does not show them.
std::set<std::string> known_accounts(const KeyOperations& key) {
  std::set<std::string> accounts;
  bool read = false;
  for (const Operation* operation : key.operations) {
    if (operation->is(Op::kTransfer)) {
      for (const Value* account : {&operation->argument()["from"], &operation->argument()["to"]}) {
        if (account->is_null()) return {};
        accounts.insert(account->is_string() ? account->string() : to_json(*account));
      }
    } else if (!operation->result().map().empty() && !std::exchange(read, true)) {
      for (const auto& [account, balance] : operation->result().map()) accounts.insert(account);
    }
  }
  return accounts;
}

class Banks {
 public:
  explicit Banks(const CheckerInput& input)
      : input_(input),
        result_(result_of("bank", "every read shows the same total balance, and no account is overdrawn")) {}

  Result check() {
    ProgressMeter progress(input_.options, "bank", input_.operations.all().size());
    for (const KeyOperations& key : input_.operations.by_key()) {
      if (!progress.advance(key.operations.size()) || !judge(key)) break;
    }
    if (!unfit_.empty()) {
      result_.summary = unfit_;
      return std::move(result_);
    }
    summarize();
    return std::move(result_);
  }

 private:
  bool judge(const KeyOperations& key);
  void judge_read(const Operation& read, const Accounts& accounts);
  std::optional<int64_t> given_total();
  void summarize();

  const CheckerInput& input_;
  Result result_;
  Findings findings_;
  std::string unfit_;
  // The first read of the current key. It sets the expected total, unless --initial gives the total.
  const Operation* first_ = nullptr;
  std::optional<int64_t> total_;
  std::set<std::string> accounts_;  // those of the first read, and those that a transfer names
  int64_t transfers_ = 0, reads_ = 0, compared_ = 0, overdrawn_ = 0, open_ = 0, late_reads_ = 0, empty_reads_ = 0;
};

// The total that `--initial` gives, either directly or as accounts with their balances.
std::optional<int64_t> Banks::given_total() {
  const std::optional<Value>& initial = input_.options.initial;
  if (!initial || initial->is_int()) return initial ? std::optional(initial->integer()) : std::nullopt;
  const Accounts accounts(*initial);
  unfit_ = accounts.unfit();
  return accounts.total();
}

// Judges the reads of one key. Returns false if the key's operations are not those of a bank.
bool Banks::judge(const KeyOperations& key) {
  first_ = nullptr;
  total_ = given_total();
  accounts_ = known_accounts(key);
  bool moved = false;  // whether any transfer so far may have taken effect
  for (const Operation* operation : key.operations) {
    if (!unfit_.empty()) return false;
    if (operation->is(Op::kTransfer)) {
      moved = moved || !operation->failed();
      transfers_ += operation->ok();
      open_ += operation->outcome == Outcome::kInfo;
    } else if (!operation->is(Op::kRead)) {
      unfit_ = fmt::format("this checker handles only read and transfer operations, not \"{}\"", operation->f());
    } else if (operation->result().is_null()) {
      empty_reads_ += operation->ok();
    } else {
      const Accounts accounts(operation->result());
      unfit_ = accounts.unfit();
      if (!unfit_.empty() && kind_of(input_.history.test) != DataKind::kBank) return false;
      ++reads_;
      compared_ += moved && total_.has_value();
      judge_read(*operation, accounts);
    }
  }
  return true;
}

void Banks::judge_read(const Operation& read, const Accounts& accounts) {
  const auto found = [&](Anomaly anomaly, const Text& why, const Text& gist = {}) {
    findings_.add([&] { return prove(anomaly, {&read}, why, {.gist = gist}); });
  };
  if (!unfit_.empty()) return found(Anomaly::kImpossibleBalance, "In it, " + std::exchange(unfit_, {}) + ".");
  if (!accounts.empty().empty())
    return found(Anomaly::kAccountWithoutBalance, fmt::format("Account {} has no balance.", accounts.empty()));
  // The accounts may lie on different nodes.
  if (input_.history.test.nodes.size() > 1 && input_.promises.store.has_settle_time() &&
      input_.lost_disks.excuse_since(input_.operations.all().front(), read.end())) {
    ++late_reads_;
  } else if (!total_) {
    total_ = accounts.total();
    first_ = &read;
  } else if (accounts.total() != *total_ && first_ == nullptr) {
    found(
        Anomaly::kWrongTotal,
        Text("The total of all accounts was {} at first, and transfers do not change it, yet {A} shows a total of {}.",
             *total_, accounts.total()),
        Text("{} read{} returned balances that add up to {}, but the bank holds {}.", owner_of(read), through(read),
             accounts.total(), *total_));
  } else if (accounts.total() != *total_) {
    findings_.add([&] {
      return prove(
          Anomaly::kWrongTotal, {first_, &read},
          Text("Transfers do not change the total, yet it is {} in {A} and {} in {B}.", *total_, accounts.total()),
          {.gist = Text("The balances add up to {} in {} read, but to {} in {}.", *total_, owner_of(*first_),
                        accounts.total(), owner_of(read))});
    });
  } else if (const Map& shown = read.result().map(); !accounts_.empty() && !shown.empty()) {
    if (std::none_of(shown.begin(), shown.end(), [this](const auto& each) { return accounts_.contains(each.first); }))
      found(Anomaly::kUnexpectedAccount,
            "It shows none of the accounts that occur in the first read or in any transfer.");
  }
  if (accounts.negative().empty() || input_.options.negative_balances) return;
  ++overdrawn_;
  found(Anomaly::kNegativeBalance, fmt::format("Account {} has a negative balance.", accounts.negative()));
}

void Banks::summarize() {
  result_.evidence = {{"transfers acknowledged", transfers_}, {"reads", reads_}, {"reads compared", compared_}};
  result_.conclude({"reads after a transfer", std::max<int64_t>(0, compared_ - late_reads_)});
  result_.leave_out(Gap::kReadsAfterWipe, late_reads_);
  result_.leave_out(Gap::kReadsWithoutAccounts, empty_reads_);
  if (input_.promises.store.is_external()) result_.leave_out(Gap::kOpenTransfers, open_);
  if (input_.promises.guarantees.linearizable()) result_.leave_out(Gap::kFreshnessOfBank, reads_);
  result_.summary = compared_ == 0 ? "the history has no two reads with a transfer between them"
                    : findings_.count() == 0
                        ? fmt::format("{} showed the same total", count(reads_, "read"))
                        : fmt::format("{} in {}", count(findings_.count(), "violation"), count(reads_, "read"));
  if (overdrawn_ > 0)
    result_.summary +=
        fmt::format("; {} with a negative balance (pass --negative-balances to allow that)", count(overdrawn_, "read"));
  findings_.move_into(result_);
}

}  // namespace

Result check_bank(const CheckerInput& input) { return Banks(input).check(); }

}  // namespace checkers
