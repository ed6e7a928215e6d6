#include "harness/search/fuzz/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <sstream>
#include <string_view>
#include <tuple>

#include "harness/base/printable.h"
#include "harness/base/signals.h"
#include "harness/search/fuzz/children.h"
#include "harness/search/fuzz/finding.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/session/artifacts.h"
#include "harness/session/store.h"
#include "harness/settings/run_flags.h"

namespace harness {

namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr milliseconds kPollInterval{100};
constexpr milliseconds kSaveInterval{5'000};

std::vector<std::string> split(const std::string& text, char separator) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, separator);) parts.push_back(part);
  return parts;
}

// A worker process reports to its parent in lines with tab-separated fields:
//
//   begin SEED
//   differs SEED TEXT     a second run of the seed differed from the first
//   unknown SEED TEXT     the run gave too little evidence to check some guarantee
//   tested SEED WORKLOAD CHECKER                the run could have refuted this guarantee
//   lacking SEED WORKLOAD CHECKER TEXT TEXT     it could not; the promise, and the checker's summary
//   crashed SEED TEXT     a node of a user's program ended by itself; the text has the end of its log
//   untested SEED TEXT    something that the checkers left out
//   reached SEED TEXT     a combination (combinations.h)
//   removes SEED PATH     a protected path (session/protection.h); also: changes SEED PATH
//   done SEED VIRTUAL_NANOSECONDS [CHECKER=ANOMALY …]
//   error SEED TEXT       the harness failed
//   refused SEED TEXT     the nodes cannot be simulated
//   interrupted SEED      a signal asked the worker to stop, and the seed is not finished
//
// Within a TEXT, kNewline stands for a line break.
constexpr char kField = '\t', kNewline = '\v';

std::string in_one_field(std::string text) {
  std::replace(text.begin(), text.end(), kField, ' ');
  std::replace(text.begin(), text.end(), '\n', kNewline);
  return text;
}

std::string text_in(std::string field) {
  std::replace(field.begin(), field.end(), kNewline, '\n');
  return field;
}

// Runs a user's program again with the same seed, and describes how the two runs differ. Returns "" if they do not.
// Only two kinds of seed are rerun: failing seeds, because shrinking needs a repeatable failure, and the first seed, to
// warn early about a nondeterministic program.
std::string difference_in(const Played& played, const RunSettings& settings, const System& system, bool first) {
  if (played.said.empty() || (played.failures.empty() && !first)) return "";
  return first_difference(settings, system, played.said, after_real_time(std::chrono::hours(1)));
}

// As in Maelstrom, a program passes if it sends nothing that a partition could drop. The search says so: "not tested".
bool lacks_evidence(const checkers::Result& result, const RunSettings& settings) {
  const bool may_be_unhurt =
      !settings.cluster.program.empty() && settings.nemeses == std::vector<std::string>{"partition"};
  return result.verdict == checkers::Verdict::kUnknown && !(may_be_unhurt && result.checker == "faults");
}

// Returns why the verdict is unknown, or "" if the verdict is valid or invalid.
std::string lacking_evidence(const checkers::Judgement& judgement, const RunSettings& settings) {
  if (judgement.verdict != checkers::Verdict::kUnknown) return "";
  for (const checkers::Result& result : judgement.results) {
    if (lacks_evidence(result, settings)) return result.checker + ": " + result.summary;
  }
  const bool unhurt =
      std::ranges::count(judgement.results, checkers::Verdict::kUnknown, &checkers::Result::verdict) > 0;
  return unhurt ? "" : "nothing was judged";
}

// The kinds of what was not tested, without the examples and units of this one run.
std::set<std::string> left_out_of(const checkers::Judgement& judgement) {
  std::set<std::string> kinds;
  for (const checkers::Result& result : judgement.results) {
    for (const auto& [what, count] : result.left_out)
      kinds.insert(what.substr(0, std::min({what.find(';'), what.find(" ("), what.find(", such as")})));
  }
  for (const std::string& nemesis : judgement.nemeses_left_out) kinds.insert("nemesis " + nemesis);
  return kinds;
}

// The work of one worker process: every `settings.jobs`th seed from `first` on.
void search_seeds(const CampaignSettings& settings, const System& system, uint64_t first, const ParentPipe& parent) {
  const auto step = static_cast<uint64_t>(settings.jobs), runs = static_cast<uint64_t>(settings.runs);
  for (uint64_t seed = first; runs == 0 || seed - settings.first_seed < runs; seed += step) {
    const auto report = [&](std::string_view kind, const std::string& rest) {
      parent.write_line(fmt::format("{1}{0}{2}{0}{3}", kField, kind, seed, rest));
    };
    report("begin", "");
    const RunSettings drawn = draw_swarm(settings.frame, system, seed);
    const auto played = play(drawn, system);
    const std::string difference = played ? difference_in(*played, drawn, system, seed == settings.first_seed) : "";
    if (Signals::interrupted()) return report("interrupted", "");
    if (!played)
      return report(played.error().needs_real_time ? "refused" : "error", in_one_field(played.error().message));
    if (!difference.empty()) report("differs", in_one_field(difference));
    if (const std::string lack = lacking_evidence(played->judgement, drawn); !lack.empty())
      report("unknown", in_one_field(lack));
    for (const checkers::Result* result : results_that_count(played->history.test, played->judgement)) {
      const std::string guarantee = drawn.workload + kField + result->checker;
      if (lacks_evidence(*result, drawn)) {
        const bool has_row =
            std::ranges::count(played->history.test.promises, result->checker, &checkers::Promise::checker) > 0;
        report("lacking", guarantee + kField + in_one_field(has_row ? result->promise : "") + kField +
                              in_one_field(result->summary + ". Next step: " + result->advice));
      } else if (result->verdict != checkers::Verdict::kUnknown) {
        report("tested", guarantee);
      }
    }
    for (const std::string& what : left_out_of(played->judgement)) report("untested", in_one_field(what));
    for (const auto& [path, removed] : played->protected_paths)
      report(removed ? "removes" : "changes", on_one_line(in_one_field(path)));
    if (system.dumps_everything()) {
      for (const std::string& each : combinations_in(played->history, played->background)) report("reached", each);
    }
    std::string results = std::to_string(played->virtual_time.count());
    for (const FailureClass& failure : played->failures) {
      results += fmt::format("{}{}={}", kField, failure.checker, failure.anomaly);
      if (failure.checker == "crashes" && !system.dumps_everything())
        report("crashed", in_one_field(first_witness(failure, played->judgement).explanation));
    }
    report("done", results);
  }
}

// The parent's side of the search: starts the workers and collects what they report.
class SeedSearch {
 public:
  SeedSearch(const CampaignSettings& settings, const System& system, const CampaignProgress& progress)
      : settings_(settings), system_(system), progress_(progress) {}

  CampaignState run() {
    for (int i = 0; i < settings_.jobs; ++i) start_job(settings_.first_seed + static_cast<uint64_t>(i));
    while (children_.any_running() && !must_stop()) {
      for (const Children::Event& event : children_.poll(kPollInterval)) handle(event);
      state_.search_time = Clock::now() - began_;
      if (settings_.first_only && !state_.found.empty() && !lower_seed_is_unfinished()) break;
      if (progress_) progress_(state_, nullptr);
      if (Clock::now() - saved_ >= kSaveInterval) save();
    }
    children_.kill_all();
    save();
    return std::move(state_);
  }

 private:
  struct Job {
    uint64_t seed = 0;  // the seed that the worker runs now, or will run next
    bool playing = false;
    std::string earlier_crash = {};  // if the worker runs `seed` again to confirm a crash: how the first one ended
  };

  // Returns true if a seed below the lowest failing seed is unfinished. The search must then go on, so that its result
  // does not depend on which worker is fastest.
  bool lower_seed_is_unfinished() const {
    return state_.found.front().first_seed - settings_.first_seed > static_cast<uint64_t>(state_.consecutive_seeds);
  }

  bool must_stop() const {
    const bool late = settings_.time.count() > 0 && Clock::now() - began_ >= settings_.time;
    const bool confirming = std::ranges::any_of(jobs_, [](const Job& job) { return !job.earlier_crash.empty(); });
    return (late && !confirming) || Signals::interrupted() || state_.interrupted || !state_.error.empty();
  }

  void save() {
    saved_ = Clock::now();
    if (!settings_.save) return;
    if (auto saved = settings_.save(state_); !saved && state_.error.empty()) state_.error = saved.error();
  }

  void start_job(uint64_t seed, const std::string& earlier_crash = "") {
    children_.start([&](const ParentPipe& parent) { search_seeds(settings_, system_, seed, parent); });
    jobs_.push_back({seed, false, earlier_crash});
  }

  void handle(const Children::Event& event) {
    Job& job = jobs_.at(event.worker);
    if (event.ended) return worker_exited(std::exchange(job, {}), event.signal);
    const std::vector<std::string> fields = split(event.line, kField);
    if (fields.size() < 2) return;
    const std::string& kind = fields[0];
    const std::string text = fields.size() > 2 ? text_in(fields[2]) : "";
    job.seed = std::stoull(fields[1]);
    job.playing = kind != "done" && kind != "error" && kind != "refused" && kind != "interrupted";
    if (kind == "differs") {
      if (state_.difference.empty()) state_.difference = fmt::format("seed {}: {}", job.seed, text);
    } else if (kind == "unknown") {
      if (state_.unknown_seeds.empty()) state_.why_unknown = fmt::format("seed {}, {}", job.seed, text);
      state_.unknown_seeds.add(job.seed);
    } else if (kind == "tested") {
      ++state_.evidence[{fields.at(2), fields.at(3)}].tested;
    } else if (kind == "lacking") {
      GuaranteeEvidence lack{0, {}, text_in(fields.at(4)), fields.size() > 5 ? text_in(fields[5]) : ""};
      lack.untested.add(job.seed);
      state_.evidence[{fields.at(2), fields.at(3)}].add_untested(lack);
    } else if (kind == "crashed") {
      if (state_.crash.empty() || job.seed < crashed_seed_)
        std::tie(state_.crash, crashed_seed_) = std::tie(text, job.seed);
    } else if (kind == "untested") {
      ++state_.not_tested[text];
    } else if (kind == "reached") {
      ++state_.reached[text];
    } else if (kind == "removes" || kind == "changes") {
      ++(kind == "removes" ? state_.protected_from_removal : state_.protected_from_change)[text];
    } else if (kind == "interrupted") {
      state_.interrupted = true;
    } else if (kind == "error" || kind == "refused") {
      state_.refused = kind == "refused";
      state_.error = fmt::format("seed {}: {}", job.seed, text);
    } else if (kind == "done") {
      if (!job.earlier_crash.empty()) return lose_worker(job.earlier_crash, job.seed);
      seed_done(job.seed, fields);
    }
  }

  void seed_done(uint64_t seed, const std::vector<std::string>& fields) {
    constexpr size_t kFirstClass = 3;
    count_seed(seed, fields.size() > kFirstClass);
    state_.virtual_time += std::chrono::nanoseconds(std::stoll(fields.at(2)));
    for (size_t i = kFirstClass; i < fields.size(); ++i) {
      const size_t equals = fields[i].find('=');
      count_failure({fields[i].substr(0, equals), fields[i].substr(equals + 1)}, seed, i - kFirstClass, "");
    }
  }

  // Handles the exit of a worker. The nodes of the built-in store run inside it, so an exit in the middle of a seed may
  // be their crash: an assertion failed, or a student's plug-in called exit(). It is if the seed ends a second worker
  // in the same way. That seed then counts as a failure, and a new worker continues with the seeds after it.
  void worker_exited(const Job& job, int signal) {
    if (Signals::interrupted() || (!job.playing && signal == 0)) return;
    const FailureClass crash{"crashes", signal == 0 ? "exit" : signal_name(signal)};
    const bool differs = !job.earlier_crash.empty() && job.earlier_crash != crash.anomaly;
    if (!job.playing || !system_.dumps_everything() || signal == SIGKILL || differs)
      return lose_worker(crash.anomaly, job.seed);
    if (job.earlier_crash.empty() && std::ranges::count(state_.found, crash, &FoundClass::failure) == 0)
      return start_job(job.seed, crash.anomaly);
    count_seed(job.seed, true);
    count_failure(crash, job.seed, 0, "the seed crashes the process that runs it");
    start_job(job.seed + static_cast<uint64_t>(settings_.jobs));
  }

  void lose_worker(const std::string& how, uint64_t seed) {
    state_.error = fmt::format(
        "a worker of the search was ended by {} at seed {}. That is no finding about the store. {}", how, seed,
        how == signal_name(SIGKILL)
            ? "If the kernel was short of memory, search again with fewer --jobs"
            : "Unless something else sent that signal, it is a bug of the harness or a plug-in");
  }

  void count_seed(uint64_t seed, bool failed) {
    ++state_.seeds;
    if (failed) ++state_.failed_seeds;
    finished_.add(seed - settings_.first_seed);
    const auto [first, last] = *finished_.ranges().begin();
    if (first == 0) state_.consecutive_seeds = static_cast<int64_t>(last + 1);
  }

  void count_failure(const FailureClass& failure, uint64_t seed, size_t rank, const std::string& problem) {
    FoundClass found{failure, {}, seed, rank, state_.seeds, std::nullopt, problem, {}};
    found.seeds.add(seed);
    add_found(state_.found, found);
  }

  const CampaignSettings& settings_;
  const System& system_;
  const CampaignProgress& progress_;
  const Clock::time_point began_ = Clock::now();
  Clock::time_point saved_ = began_;
  Children children_;
  std::vector<Job> jobs_;      // the job of each worker process, indexed by the worker's id
  SeedSet finished_;           // the finished seeds, stored as offsets from the first seed
  uint64_t crashed_seed_ = 0;  // the one that state_.crash tells of
  CampaignState state_;
};

// Runs in a child process, and shrinks one class of failure. Reports "shrunk NUMBERS… TEXT" with the text of each
// smaller schedule, and may end with "problem TEXT". Every schedule but the last is marked as interrupted, because it
// is what remains if this process is killed.
void shrink_and_report(const FoundClass& found, const CampaignSettings& settings, const System& system,
                       const ParentPipe& parent) {
  const auto report = [&parent](const Smallest& smallest, bool interrupted) {
    parent.write_line(fmt::format("shrunk{0}{1}{0}{2}{0}{3}{0}{4}{0}{5:d}{0}{6:d}{0}{7}", kField, smallest.lines_before,
                                  smallest.lines_after, smallest.runs, smallest.time.count(),
                                  smallest.unfinished || interrupted, interrupted,
                                  in_one_field(nemesis::to_text(smallest.schedule))));
  };
  const auto result =
      shrink_run(draw_swarm(settings.frame, system, found.first_seed), system, found.failure, settings.shrink_time,
                 found.folder, [&](const Smallest& so_far) { report(so_far, true); });
  if (result) return report(result->smallest, result->smallest.interrupted);
  if (!Signals::interrupted()) parent.write_line(fmt::format("problem{}{}", kField, in_one_field(result.error())));
}

// A program that does not repeat itself cannot be shrunk. Keeps a whole run instead, if one of a few fails again.
void keep_unshrunk(const FoundClass& found, const CampaignSettings& settings, const System& system) {
  constexpr int kTries = 3;
  for (int i = 0; i < kTries && !found.folder.empty(); ++i) {
    const auto played =
        play_and_keep(draw_swarm(settings.frame, system, found.first_seed), system, found.failure, found.folder);
    if (played && std::count(played->failures.begin(), played->failures.end(), found.failure) > 0) return;
    std::error_code ignored;
    std::filesystem::remove_all(found.folder, ignored);
  }
}

// Shrinking runs in a child process, because a candidate schedule may crash the process that runs it.
void shrink_class(FoundClass& found, const CampaignSettings& settings, const System& system, bool repeatable,
                  const std::function<void()>& show_progress) {
  if (!settings.directory.empty()) found.folder = settings.directory / to_folder(found.failure);
  Children children;
  children.start([&](const ParentPipe& parent) {
    if (!repeatable) return keep_unshrunk(found, settings, system);
    shrink_and_report(found, settings, system, parent);
  });
  for (bool last = false; children.any_running() && !last;) {
    last = Signals::interrupted();  // read what the child has reported until then
    for (const Children::Event& event : children.poll(kPollInterval)) {
      const std::vector<std::string> fields = split(event.line, kField);
      if (event.ended) {
        if (event.signal != 0) found.problem = "the process that shrank it was ended by " + signal_name(event.signal);
      } else if (fields[0] == "shrunk") {
        const ShrinkCounts counts{std::stoull(fields.at(1)), std::stoull(fields.at(2)),
                                  std::stoi(fields.at(3)),   std::chrono::nanoseconds(std::stoll(fields.at(4))),
                                  fields.at(5) == "1",       fields.at(6) == "1"};
        found.smallest = Smallest{counts, nemesis::parse_schedule(text_in(fields.at(7))).value_or(nemesis::Schedule{})};
      } else if (fields[0] == "problem" && fields.size() > 1) {
        found.problem = text_in(fields[1]);
      }
    }
    show_progress();
  }
  children.kill_all();
  // The child may have been ended while it wrote the files of its last run.
  if (found.smallest && found.smallest->interrupted && !found.folder.empty()) {
    if (auto kept = keep_schedule(found.smallest->schedule, found.folder); !kept) found.problem = kept.error();
  }
  if (std::error_code ignored; !std::filesystem::exists(found.folder, ignored)) found.folder.clear();
}

}  // namespace

std::vector<nemesis::OperationEvent> lines_of_events(const std::vector<int64_t>& events,
                                                     const checkers::History& history,
                                                     const nemesis::Schedule& schedule) {
  std::vector<nemesis::OperationEvent> lines;
  std::map<int64_t, size_t> begun;  // for each process, the index of its latest operation in the schedule
  size_t next = 0;
  for (const checkers::Event& event : history.events) {
    if (event.process == checkers::kNemesisProcess) continue;
    if (event.type == checkers::EventType::kInvoke) {
      begun.erase(event.process);
      if (event.fields["final"].boolean()) continue;  // final reads are part of every run, and are not in the schedule
      begun[event.process] = next++;
    }
    const auto line = begun.find(event.process);
    if (line == begun.end() || line->second >= schedule.operations.size()) continue;
    if (std::find(events.begin(), events.end(), event.index) != events.end()) {
      lines.push_back(schedule.operations[line->second]);
    }
  }
  return lines;
}

void add_found(std::vector<FoundClass>& all, const FoundClass& found) {
  const auto before = [](const FoundClass& a, const FoundClass& b) {
    return std::tie(a.first_seed, a.rank) < std::tie(b.first_seed, b.rank);
  };
  const auto known =
      std::find_if(all.begin(), all.end(), [&](const FoundClass& each) { return each.failure == found.failure; });
  if (known == all.end()) {
    all.push_back(found);
  } else {
    known->seeds.add(found.seeds);
    if (before(found, *known)) std::tie(known->first_seed, known->rank) = std::tie(found.first_seed, found.rank);
  }
  std::stable_sort(all.begin(), all.end(), before);
}

CampaignState run_campaign(const CampaignSettings& settings, const System& system, const CampaignProgress& progress) {
  CampaignState state = SeedSearch(settings, system, progress).run();
  if (settings.first_class_only && !state.found.empty()) state.found.resize(1);
  shrink_found(state, settings, system, progress);
  return state;
}

void shrink_found(CampaignState& state, const CampaignSettings& settings, const System& system,
                  const CampaignProgress& progress) {
  const bool wanted = settings.shrink_time.count() > 0 && !state.interrupted;
  for (FoundClass& found : state.found) {
    if (!wanted || !found.problem.empty() || Signals::interrupted()) continue;
    shrink_class(found, settings, system, state.difference.empty(), [&] {
      if (progress) progress(state, &found);
    });
  }
  state.interrupted = state.interrupted || Signals::interrupted();
}

tl::expected<ShrinkResult, std::string> shrink_run(const RunSettings& failing, const System& system,
                                                   const FailureClass& failure, Millis most_time,
                                                   const std::filesystem::path& directory,
                                                   const std::function<void(const Smallest&)>& progress) {
  auto first = play(failing, system);
  if (!first) return tl::unexpected(first.error().message);
  if (first->failures.empty()) return tl::unexpected(std::string("the run does not fail: there is nothing to shrink"));
  const auto fails = [&](const Played& played) {
    return std::find(played.failures.begin(), played.failures.end(), failure) != played.failures.end();
  };
  if (!fails(*first)) return tl::unexpected(fmt::format("the run does not fail as {}", to_text(failure)));

  const checkers::Witness witness = first_witness(failure, first->judgement);
  const nemesis::Schedule original = executed_schedule(failing, first->history, first->faults);
  const ShrinkOptions options{.most_time = most_time,
                              .suspect = witness.key,
                              .proof = lines_of_events(witness.events, first->history, original),
                              .usual = default_settings(system),
                              .keeps_convergence_limit = system.can(Capability::kBlackBox)};
  RunSettings settings = failing;
  settings.schedule = original;
  // Reset the settings for generating operations, because the schedule now lists every operation. Keep the number of
  // items per cart if each item is stored under its own key: a read needs that number to fetch all items.
  settings.keys = 0;
  settings.rate = options.usual.rate;
  settings.nemesis_interval = options.usual.nemesis_interval;
  settings.shape = {.items =
                        settings.cluster.cart_layout == workloads::CartLayout::kSegregated ? settings.shape.items : 0};
  settings.cluster.spares = spares_needed(settings);
  const StillFails still_fails = [&](const RunSettings& candidate) {
    if (!validate(candidate, system)) return false;
    const auto played = play(candidate, system, {.only = failure.checker});
    return played && fails(*played);
  };
  if (!still_fails(settings)) {
    return tl::unexpected(std::string("the schedule of the failing run does not fail when it is replayed"));
  }
  const auto with_short_header = [&system](const Shrunk& shrunk) {
    Smallest smallest{shrunk, *shrunk.settings.schedule};
    smallest.schedule.header = header_of(telling_flags(shrunk.settings, system));
    return smallest;
  };
  const auto keep = [&directory](const nemesis::Schedule& schedule) {
    return directory.empty() ? tl::expected<void, std::string>() : keep_schedule(schedule, directory);
  };
  auto kept = keep(original);
  if (kept && !directory.empty()) kept = write_file(directory / "original.txt", nemesis::to_text(original));
  if (!kept) return tl::unexpected(kept.error());
  const Shrunk shrunk = shrink(settings, still_fails, options, [&](const Shrunk& so_far) {
    const Smallest smallest = with_short_header(so_far);
    if (progress) progress(smallest);
    (void)keep(smallest.schedule);  // a lasting error shows at the end
  });

  ShrinkResult result{with_short_header(shrunk), ""};
  const auto small = play_and_keep(shrunk.settings, system, failure, directory);
  if (small) {
    result.explanation = first_witness(failure, small->judgement).explanation;
    if (!directory.empty()) kept = replace_file(directory / "schedule.txt", nemesis::to_text(result.smallest.schedule));
  } else if (Signals::interrupted()) {
    result.smallest.interrupted = result.smallest.unfinished = true;
    kept = keep(result.smallest.schedule);
  } else {
    return tl::unexpected(small.error());
  }
  if (!kept) return tl::unexpected(kept.error());
  return result;
}

}  // namespace harness
