#include <fmt/format.h>

#include <algorithm>

#include "checkers/explain.h"
#include "checkers/findings/stored.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/options.h"
#include "harness/cli/results.h"
#include "harness/cli/run_argument.h"
#include "harness/cli/spellings.h"
#include "harness/pages/page.h"
#include "harness/report/story/subject.h"
#include "harness/report/terminal.h"
#include "harness/session/check_flags.h"
#include "harness/session/results/store.h"
#include "harness/session/run.h"

namespace harness {

namespace {

constexpr const char* kStoryExamples = R"(Examples
  harness story
      explain the first violation of the newest run or fuzz failure
  harness story --witness 2
      explain the second violation
  harness story store/latest --key cart:17 --item milk
      show all that happened to one item
  harness story --op 1204
      show what happened to the write at index 1204 of the history
  harness story --html story.html
      also draw the story on an HTML page

A story always shows what the clients saw. For the built-in store, it also shows
what each node stored. For Maelstrom nodes, it also shows their messages and
states, and the page steps through them.
)";

struct StoryFlags {
  std::string run;
  std::string key;
  std::string item;
  std::string checker;
  std::optional<int64_t> operation;
  std::optional<int64_t> witness;
  std::optional<std::string> html;
  std::optional<size_t> lines;
  bool all = false;
  bool json = false;
};

std::string some_keys(const checkers::Operations& operations) {
  constexpr size_t kNamed = 8;
  std::vector<std::string> keys;
  for (const checkers::KeyOperations& of_key : operations.by_key()) {
    if (keys.size() < kNamed) keys.emplace_back(of_key.key);
  }
  if (keys.empty()) return "this run has no keys";
  return "the keys are " + checkers::join(keys) + (operations.by_key().size() > kNamed ? ", …" : "");
}

std::expected<Subject, std::string> subject_of(const StoryFlags& flags, const checkers::Judgement& judgement,
                                               const Background& background) {
  const checkers::Operations& operations = background.operations;
  if (flags.operation) {
    for (const checkers::Operation& operation : operations.all()) {
      const bool ends = operation.completion != nullptr && operation.completion->index == *flags.operation;
      if (operation.invocation->index == *flags.operation || ends)
        return Subject{operation.key(), "", {*flags.operation}};
    }
    return std::unexpected(fmt::format("--op {}: no operation begins or ends with that event", *flags.operation));
  }
  if (!flags.key.empty() || !flags.item.empty()) {
    const auto& keys = operations.by_key();
    const bool known =
        std::any_of(keys.begin(), keys.end(), [&](const auto& of_key) { return of_key.key == flags.key; });
    if (known) return Subject{flags.key, flags.item};
    return std::unexpected(
        flags.key.empty() ? fmt::format("--item {}: name its key too, with --key", flags.item)
                          : fmt::format("--key {}: no operation uses this key; {}", flags.key, some_keys(operations)));
  }
  std::vector<Subject> subjects = subjects_of(judgement, background.run);
  std::erase_if(subjects,
                [&flags](const Subject& each) { return !flags.checker.empty() && each.checker != flags.checker; });
  if (subjects.empty() && !flags.checker.empty())
    return std::unexpected(fmt::format("--checker {}: no checker of that name found a violation", flags.checker));
  if (subjects.empty() && operations.all().empty())
    return std::unexpected(
        std::string("this run has no operations for a story to follow: see its verdict with harness check"));
  if (subjects.empty())
    return std::unexpected("nothing went wrong with any key: name one with --key; " + some_keys(operations));
  const int64_t number = flags.witness.value_or(1);
  if (number < 1 || number > static_cast<int64_t>(subjects.size())) {
    return std::unexpected(fmt::format("--witness {}: there are 1 to {}", number, subjects.size()));
  }
  return subjects[static_cast<size_t>(number - 1)];
}

int show_story(const Story& story, const StoryFlags& flags) {
  if (flags.html) {
    if (std::error_code ignored; std::filesystem::equivalent(*flags.html, flags.run, ignored))
      return complain(kBadArguments, fmt::format("--html {} would overwrite the history", *flags.html));
    checkers::Value value = to_value(story);
    value.set("stepper", story.stepper);
    const std::string page = web::page("The story of " + story.title, "story_page", checkers::to_json(value));
    if (auto written = write_file(*flags.html, page); !written) return complain(kBadArguments, written.error());
  }
  Terminal terminal(stdout);
  if (flags.json) print_json(to_value(story));
  if (!flags.json) print_story(terminal, story, flags.lines.value_or(SIZE_MAX));
  return 0;
}

int story_command(StoryFlags flags) {
  const auto run = run_meant_by(flags.run);
  if (!run) return complain(kBadArguments, run.error());
  flags.run = *run;
  const Signals signals;
  Workers workers(0);
  auto source = read_source({flags.run}, workers, {});
  if (!source) return complain(kBadArguments, source.error().message);
  const checkers::Value results = recorded_results(flags.run);
  checkers::Judgement judgement = checkers::stored_judgement(results);
  checkers::History history;
  if (results.is_null()) {
    checkers::CheckOptions how;
    lend_machine(how, workers);
    auto judged = checkers::judge_file(std::move(source->packed), *source, how, checkers::Keep::kAll);
    judgement = std::move(judged.judgement);
    history = std::move(judged.history);
  } else {
    history = unpack(std::move(source->packed));
  }
  const Background background(history, judgement, stored_run(flags.run));
  auto subject = subject_of(flags, judgement, background);
  if (!subject) return complain(kBadArguments, subject.error());
  subject->unfolded = flags.all;
  const auto lives = read_lives(flags.run, stored_keys(background, subject->key), background.run.zero);
  if (!lives) return complain(kBadArguments, lives.error());
  const Story story = tell(background, *subject, lives->empty() ? nullptr : &*lives);
  if (const int code = show_story(story, flags); code != 0) return code;
  const bool looks_inside = std::ranges::contains(story.moments, Moment::Kind::kState, &Moment::kind);
  if (!looks_inside && !subject->is_of_a_period() && lives->empty() && background.messages.empty() &&
      background.states.empty() && !history.test.workload.empty()) {
    Terminal(flags.json ? stderr : stdout)
        .print_line("\n  This is what the clients saw. The harness cannot see inside this store's nodes.");
  }
  return 0;
}

}  // namespace

CarryOut add_story(CLI::App& app) {
  auto flags = std::make_shared<StoryFlags>();
  StoryFlags& f = *flags;
  app.footer(kStoryExamples);
  app.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  add_value(app, "RUN", "", f.run,
            "a results folder of harness run or fuzz, or a history (default: the newest in store/)")
      ->check(why_no_name);
  add_value(app, "--key", "KEY", f.key, "show all that happened to this key");
  add_value(app, "--item", "ITEM", f.item, "with --key: show only this item of a cart or set");
  add_value(app, "--op", "EVENT", f.operation, "show what happened to one write, given by its index in the history");
  add_value(app, "--witness", "NUMBER", f.witness,
            "which violation to explain: 1 is the first, 2 the second, and so on (default: 1)");
  add_value(app, "--checker", "NAME", f.checker, "explain a violation that this checker found")
      ->transform(checker_named);
  app.add_flag("--all", f.all, "show up to 200 rows for a violation instead of 25");
  add_count(app, "--lines", f.lines, 1, 10'000,
            "leave out the least important rows until the text fits in this many lines");
  add_value(app, "--html", "FILE", f.html, "also write an HTML page with a diagram");
  app.add_flag("--json", f.json, "print the story as JSON");
  return [flags] { return story_command(*flags); };
}

}  // namespace harness
