#include "tests/node/model/plan.h"

#include <ostream>

#include "tests/generators.h"

namespace node::model {

namespace {

namespace gen = rc::gen;
using Arguments = Form::Arguments;

template <typename T>
rc::Gen<T> below(T end) {
  return generators::in_range<T>(0, end);
}

rc::Gen<Text> texts() {
  using Kind = Text::Kind;
  return gen::build<Text>(gen::set(&Text::kind, gen::weightedElement<Kind>({{400, Kind::kWord},
                                                                            {30, Kind::kNumber},
                                                                            {30, Kind::kProtocol},
                                                                            {20, Kind::kZeros},
                                                                            {20, Kind::kIntegers},
                                                                            {10, Kind::kStoredFile},
                                                                            {10, Kind::kSnapshot},
                                                                            {2, Kind::kLargest},
                                                                            {2, Kind::kTooLarge}})),
                          gen::set(&Text::variant, below(3)));
}

// A write with an ID in MODE lin has a fixed coordinator. A write of another type right behind it may reach a home that
// does not have it yet, and then rightly gets no -WRONGTYPE (commands.md, What a write guarantees). So keys of that
// type get no other writes, and other keys get no such ID.
std::vector<const Form*> forms_for(Type type, bool of_any_type) {
  std::vector<const Form*> found;
  for (const Form& form : forms()) {
    const bool is_usual = form.type == type || (form.type == Type::kNone && (type != Type::kLinear || !form.writes));
    if (is_usual || (of_any_type && (type != Type::kLinear || !form.writes))) found.push_back(&form);
  }
  return found;
}

rc::Gen<Call> calls(const std::vector<Plan::Key>& keys) {
  return gen::exec([keys] {
    Call call;
    call.key = *below(keys.size());
    const Type type = keys[call.key].type;
    call.form = *gen::elementOf(forms_for(type, *below(10) == 9));
    call.text = *texts();
    for (const std::string& option : call.form->options) {
      if (*below(2) == 1 && (call.form->type != Type::kLinear || type == Type::kLinear)) call.options.insert(option);
    }
    if (*below(3) == 2) {
      for (const char* option : {"R", "W", "MODE", "TIMEOUT", "TABLE"}) {
        if (*below(2) == 1) call.options.insert(option);
      }
    }
    call.choice = *below<size_t>(240);
    // The node treats pipelines differently from 16, 128 and 1,024 requests on, and a key may have 100 siblings.
    const bool is_small = call.text.kind == Text::Kind::kWord;
    const int most = call.form->writes && call.form->type != Type::kCounter && type != Type::kLinear ? 130 : 1100;
    if (is_small) call.times = *gen::weightedElement<int>({{4000, 1}, {200, 2}, {40, 20}, {3, 130}, {1, most}});
    return call;
  });
}

rc::Gen<Step> steps(const std::vector<Plan::Key>& keys) {
  using Kind = Step::Kind;
  return gen::exec([keys] {
    Step step;
    step.kind = *gen::weightedElement<Kind>({{40, Kind::kPipeline},
                                             {3, Kind::kHangUp},
                                             {2, Kind::kTwoSets},
                                             {3, Kind::kKill},
                                             {3, Kind::kOldImage},
                                             {3, Kind::kRestart},
                                             {1, Kind::kRestartAll},
                                             {5, Kind::kSnapshot},
                                             {2, Kind::kRestore},
                                             {2, Kind::kRebuild}});
    step.node = *below(60);
    const bool has_calls = step.kind == Kind::kPipeline || step.kind == Kind::kHangUp || step.kind == Kind::kOldImage ||
                           step.kind == Kind::kRebuild;
    if (has_calls) step.calls = *gen::resize(14, gen::container<std::vector<Call>>(calls(keys)));
    return step;
  });
}

}  // namespace

const std::vector<Form>& forms() {
  constexpr bool kReads = false, kWrites = true, kInRedis = true;
  static const std::vector<Form> kForms = {
      {"GET", Type::kPlain, kReads, Arguments::kNone, {}, kInRedis},
      {"SET", Type::kPlain, kWrites, Arguments::kValue, {}, kInRedis},
      {"VGET", Type::kPlain, kReads},
      {"VPUT", Type::kPlain, kWrites, Arguments::kValue, {"CTX"}},
      {"VDEL", Type::kPlain, kWrites, Arguments::kNone, {"CTX"}},
      {"CART.ADD", Type::kCart, kWrites, Arguments::kItemAndQuantity, {"ID"}},
      {"CART.REMOVE", Type::kCart, kWrites, Arguments::kItem, {"CTX", "ID"}},
      {"CART.GET", Type::kCart, kReads},
      {"SADD", Type::kSet, kWrites, Arguments::kItem, {"ID"}, kInRedis},
      {"SREM", Type::kSet, kWrites, Arguments::kItem, {"CTX", "ID"}, kInRedis},
      {"SMEMBERS", Type::kSet, kReads, Arguments::kNone, {"WITHTAGS"}, kInRedis},
      {"SCARD", Type::kSet, kReads, Arguments::kNone, {}, kInRedis},
      {"SISMEMBER", Type::kSet, kReads, Arguments::kItem, {}, kInRedis},
      {"COUNTER.INCR", Type::kCounter, kWrites, Arguments::kAmount, {"ID"}},
      {"COUNTER.GET", Type::kCounter, kReads},
      {"GET", Type::kCounter, kReads, Arguments::kNone, {}, kInRedis},
      {"INCR", Type::kCounter, kWrites, Arguments::kNone, {}, kInRedis},
      {"DECR", Type::kCounter, kWrites, Arguments::kNone, {}, kInRedis},
      {"INCRBY", Type::kCounter, kWrites, Arguments::kAmount, {}, kInRedis},
      {"DECRBY", Type::kCounter, kWrites, Arguments::kAmount, {}, kInRedis},
      {"GET", Type::kLinear, kReads, Arguments::kNone, {}, kInRedis},
      {"SET", Type::kLinear, kWrites, Arguments::kValue, {"ID"}, kInRedis},
      {"DEL", Type::kLinear, kWrites, Arguments::kNone, {"ID"}, kInRedis},
      {"DEL", Type::kNone, kWrites, Arguments::kNone, {}, kInRedis},
      {"EXISTS", Type::kNone, kReads, Arguments::kNone, {}, kInRedis},
      {"RESTORE", Type::kNone, kWrites, Arguments::kRecord, {"AT"}},
      {"ECHO", Type::kNone, kReads, Arguments::kNone, {}, kInRedis},  // concerns no key, so it waits for all before it
  };
  return kForms;
}

rc::Gen<Plan> plans() {
  return gen::exec([] {
    Plan plan;
    const auto key = gen::build<Plan::Key>(
        gen::set(&Plan::Key::type, gen::element(Type::kPlain, Type::kCart, Type::kSet, Type::kCounter, Type::kLinear)),
        gen::set(&Plan::Key::name, texts()));
    plan.keys = *gen::noShrink(gen::container<std::vector<Plan::Key>>(1 + *gen::noShrink(below<size_t>(3)), key));
    plan.seed = *gen::noShrink(below<uint64_t>(1'000'000));
    plan.steps = *gen::resize(12, gen::container<std::vector<Step>>(steps(plan.keys)));
    return plan;
  });
}

void showValue(const Plan& plan, std::ostream& out) { out << plan.steps.size() << " steps"; }

}  // namespace node::model
