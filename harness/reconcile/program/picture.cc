#include "harness/reconcile/program/picture.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/base/printable.h"
#include "harness/reconcile/replay/story.h"

namespace harness::reconcile {

namespace {

// The colours are those of harness/browser/pages/style.css.
constexpr std::string_view kPictureStyle = R"(<style>
svg { --paper: #fff; --ink: #1b1f24; --faint: #59636e; --line: #d1d7de; --accent: #0b5fcc; --bad: #c62828;
  background: var(--paper); fill: var(--ink); font: 13px ui-monospace, "DejaVu Sans Mono", Consolas, monospace }
@media (prefers-color-scheme: dark) {
  svg { --paper: #15181c; --ink: #e6e9ed; --faint: #a0a9b3; --line: #3b434c; --accent: #71aeff; --bad: #ff7b72 } }
text { white-space: pre } .head { font-weight: bold } .faint { fill: var(--faint) } .bad { fill: var(--bad) }
.lane { stroke: var(--line); stroke-width: 3 } marker { fill: var(--accent) }
.state, .delta { fill: none; stroke: var(--accent); stroke-width: 1.5; marker-end: url(#tip) }
.delta { stroke-dasharray: 5 3 } .other { fill: var(--paper); stroke: var(--ink) }
.wrong { stroke: var(--bad); stroke-width: 3.5 }
</style>
<marker id="tip" refX="11" refY="3" markerWidth="7" markerHeight="6" orient="auto"><path d="M0 0L7 3L0 6z"/></marker>
)";

std::string in_xml(std::string_view character) {
  if (character == "\xEF\xBF\xBE" || character == "\xEF\xBF\xBF") return "?";  // XML forbids these two
  const bool is_markup = character == "<" || character == ">" || character == "&";
  return is_markup ? fmt::format("&#{};", int{character[0]}) : std::string(character);
}

class Picture {
 public:
  Picture(const Rules& rules, const Outcome& outcome) : steps_(steps_to_print(outcome)) {
    lanes_[0];
    for (const TakenStep& taken : steps_) lanes_[taken.step.replica] = lanes_[taken.step.other] = 0;
    for (auto& [replica, x] : lanes_) x = std::exchange(text_x_, text_x_ + kLaneWidth);
    const int spare_x = text_x_;  // for a state that no replica holds, such as merge(r1, r2)
    if (outcome.failed_at_end) text_x_ += kLaneWidth / 2;
    write("head", rules.kind + ": a failing history");
    for (const TakenStep& taken : steps_) draw(taken);
    y_ += kLineHeight;
    lanes_end_ = y_;
    const Point wrong{outcome.failed_at_end || steps_.empty() ? spare_x : points_.back().x, y_};
    for (const int step : outcome.failure->origins) {
      if (outcome.failed_at_end && step > 0) arrow("state", point_of(step), wrong);
    }
    shapes_ += fmt::format("<path class=\"wrong\" d=\"M{} {}m-7 -7l14 14m0 -14l-14 14\"/>\n",
                           steps_.empty() ? kMargin : wrong.x, wrong.y);
    write("bad head", outcome.failure->text);
    y_ += kLineHeight;
    write("faint", "● update   ○ other step   solid arrow: state   dashed arrow: delta   ✕ failure");
  }

  std::string svg() const {
    std::string lanes;
    for (const auto& [replica, x] : lanes_) {
      lanes += fmt::format(R"(<text class="head" text-anchor="middle" x="{0}" y="{1}">r{2}</text>)"
                           R"(<path class="lane" d="M{0} {3}V{4}"/>)",
                           x, kMargin + 4, replica + 1, kMargin + 12, lanes_end_);
    }
    return fmt::format("<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{}\" height=\"{}\">\n{}{}\n{}{}</svg>\n",
                       text_x_ + kColumns * kColumnWidth + kMargin, y_ + kLineHeight, kPictureStyle, lanes, arrows_,
                       shapes_);
  }

 private:
  static constexpr int kMargin = 36, kLaneWidth = 72, kLineHeight = 17, kColumns = 92, kColumnWidth = 8;
  struct Point {
    int x, y;
  };

  Point point_of(int step) const { return points_.at(static_cast<size_t>(step - 1)); }

  void draw(const TakenStep& taken) {
    const Step& step = taken.step;
    y_ += kLineHeight;
    const Point here = points_.emplace_back(Point{lanes_[step.replica], y_});
    if (step.what == Step::Do::kDeliver) arrow("delta", point_of(step.source), here);
    if (step.receives_state())
      arrow("state", step.source > 0 ? point_of(step.source) : Point{lanes_[step.other], y_ - kLineHeight}, here);
    shapes_ += fmt::format("<circle class=\"{}\" cx=\"{}\" cy=\"{}\" r=\"5\"/>\n", step.updates() ? "update" : "other",
                           here.x, here.y);
    write("step", fmt::format("{:<3} {}", fmt::format("{}.", step.number), taken.text));
    if (!taken.shows.empty()) write("faint", "    shows " + taken.shows);
  }

  // An arrow from a replica to itself is bent, or the replica's line would hide it.
  void arrow(const char* style, Point from, Point to) {
    arrows_ += fmt::format("<path class=\"{}\" d=\"M{} {}Q{} {} {} {}\"/>\n", style, from.x, from.y,
                           from.x == to.x ? to.x - kMargin : (from.x + to.x) / 2, (from.y + to.y) / 2, to.x, to.y);
  }

  // SVG does not wrap text. A line ends at a space near the right edge, or else at the edge.
  void write(const char* style, const std::string& text) {
    constexpr int kLongWord = 14;
    const std::string safe = defused(text) + "\n";
    std::string line;
    int columns = 0;
    for (const std::string_view character : characters_of(safe)) {
      if (character != "\n") line += in_xml(character);
      columns += character.size() > 2 ? 2 : 1;
      if (character != "\n" && columns < kColumns - (character == " " ? kLongWord : 0)) continue;
      shapes_ += fmt::format("<text class=\"{}\" x=\"{}\" y=\"{}\">{}</text>\n", style, text_x_, y_ + 4, line);
      y_ += kLineHeight;
      line.clear();
      columns = 0;
    }
  }

  const std::span<const TakenStep> steps_;
  std::map<int, int> lanes_;   // the x of each replica that takes part
  std::vector<Point> points_;  // of the steps
  int text_x_ = kMargin, y_ = kMargin, lanes_end_ = 0;
  std::string arrows_, shapes_;
};

}  // namespace

std::string picture_of(const Rules& rules, const Outcome& outcome) { return Picture(rules, outcome).svg(); }

}  // namespace harness::reconcile
