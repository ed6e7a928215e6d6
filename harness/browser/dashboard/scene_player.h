// Carries out the steps of a scene on a live cluster, one for each call of next().
//
// A line runs only when the nodes have noticed all earlier faults, so the result does not depend on how fast the
// teacher is. What the page shows comes from the nodes, and only the captions from the scene.
#pragma once

#include <functional>
#include <string>

#include "harness/browser/dashboard/key_watch.h"
#include "harness/browser/dashboard/scene.h"
#include "harness/browser/dashboard/watch.h"
#include "harness/run/injection/faults.h"

namespace harness {

class ScenePlayer {
 public:
  // Sends a request through a node, and later passes on Inspector::answer().
  using Send = std::function<void(const std::string& node, const Inspector::Order& order,
                                  std::function<void(const checkers::Value&)> done)>;
  struct Stage {
    Loop& loop;
    Faults& faults;
    const Watch& watch;
    KeyWatch& key_watch;
    std::vector<std::string> nodes;
    Send send;
  };

  // Checks that the scene names only `nodes`, and prepares the hosts for its faults. Call it before the nodes start.
  static std::expected<void, std::string> prepare(const Scene& scene, const std::vector<std::string>& nodes,
                                                  Hosts& hosts);
  ScenePlayer(Scene scene, Stage stage);  // begins the first step

  const Scene& scene() const { return scene_; }
  // Begins the step after `shown`. Does nothing unless `shown` is the current step and has ended, so that a second page
  // or a key that bounces skips none. Returns whether it has begun one.
  bool next(size_t shown);
  void advance();                    // call it regularly while the nodes are polled
  checkers::Value snapshot() const;  // harness/pages/scene.js describes it

 private:
  static constexpr std::chrono::seconds kMaxWait{20};

  void begin_line(size_t line);
  void ask(const Scene::Ask& request);
  bool faults_are_noticed() const;
  // Returns whether the wait is over. If that is only because of kMaxWait, the page gets `problem`.
  bool has_waited_for(bool condition, std::string_view problem);

  const Scene scene_;
  const Stage stage_;
  size_t step_ = 0, line_ = 0;
  enum class State { kSettling, kAsking, kAwaiting, kEnded } state_ = State::kSettling;
  SteadyClock::time_point deadline_;  // of the current wait; zero until advance() has begun it
  std::string context_;               // of the last get, for the puts after it
  checkers::List requests_;           // of this step, with their answers
  std::string problem_;               // of this step
  size_t known_failures_ = 0;         // how many of Faults::failures() earlier steps had
};

}  // namespace harness
