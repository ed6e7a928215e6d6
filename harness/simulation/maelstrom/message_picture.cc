#include "harness/simulation/maelstrom/message_picture.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/explain.h"
#include "checkers/formats/syntax/json.h"

namespace harness::maelstrom {
namespace {

constexpr size_t kColumnWidth = 170, kRowHeight = 14, kTopMargin = 40;
// After the picture is full, this many more events are scanned for arrivals. A message that has not arrived by then is
// drawn as lost.
constexpr size_t kMostPassedOver = 20'000;

std::string as_xml(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '<' || c == '>' || c == '&') {
      escaped += fmt::format("&#{};", static_cast<int>(c));
    } else {
      escaped += static_cast<unsigned char>(c) < ' ' ? ' ' : c;
    }
  }
  return escaped;
}

// The label of a message: its type, followed by its values if they are short, as in "sold 3".
std::string label_of(const checkers::Value& body) {
  constexpr size_t kLongest = 24;
  const std::string type = checkers::excerpt(body["type"].string());
  std::string label = type;
  for (const auto& [name, value] : body.map()) {
    if (name != "type" && name != "msg_id" && name != "in_reply_to") label += " " + checkers::to_json(value);
  }
  return label.size() <= kLongest ? label : type;
}

size_t x_of_line(size_t line) { return line * kColumnWidth + kColumnWidth / 2; }
size_t y_of_row(size_t row) { return kTopMargin + row * kRowHeight; }

}  // namespace

size_t MessagePicture::line_of(const std::string& name) {
  const std::string shown = name.starts_with('c') && name != "clock" ? "clients" : name;
  const auto known = std::find(lines_.begin(), lines_.end(), shown);
  if (known != lines_.end()) return static_cast<size_t>(known - lines_.begin());
  lines_.push_back(shown);
  return lines_.size() - 1;
}

// Adds a send or a receive. The arrow of a message to or from a client or a service is horizontal, because only the
// node's end of such a message is logged.
void MessagePicture::add(std::string_view type, std::string_view line) {
  const bool full = arrows_.size() >= kMostMessages;
  if (full && ++passed_over_ > kMostPassedOver) return;
  const checkers::Value message = checkers::parse_json(line).value_or(checkers::Value());
  if (message.is_null()) return;
  // Messages to and from the service `clock` are left out, because timers would crowd the picture.
  if (message["src"].string() == "clock" || message["dest"].string() == "clock") return;
  const int64_t id = message["id"].integer();
  if (const auto sent = arrows_.find(id); sent != arrows_.end()) {
    if (!sent->second.received) sent->second.received = rows_++;
  } else if (!full) {
    Arrow& arrow = arrows_[id];
    arrow.from = line_of(message["src"].string());
    arrow.to = line_of(message["dest"].string());
    arrow.sent = rows_++;
    if (type == "receive" || arrow.to >= nodes_) arrow.received = arrow.sent;
    arrow.label = label_of(message["body"]);
    arrow.body = checkers::excerpt(checkers::to_json(message["body"]));
  }
}

std::string MessagePicture::svg() const {
  const size_t bottom = y_of_row(rows_);
  std::string svg = fmt::format(
      "<svg xmlns='http://www.w3.org/2000/svg' width='{}' height='{}' font-family='sans-serif' font-size='11' "
      "text-anchor='middle' style='background:white'>\n<marker id='tip' markerWidth='8' markerHeight='8' refX='8' "
      "refY='4' "
      "orient='auto'><path d='M0 1L8 4L0 7z'/></marker>\n",
      lines_.size() * kColumnWidth, bottom);
  for (size_t line = 0; line < lines_.size(); ++line) {
    svg += fmt::format("<text x='{0}' y='16' font-size='14'>{1}</text><path d='M{0} 22V{2}' stroke='#ccc'/>\n",
                       x_of_line(line), as_xml(lines_[line]), bottom);
  }
  for (const auto& [id, arrow] : arrows_) {
    const size_t from = x_of_line(arrow.from), to = x_of_line(arrow.to), top = y_of_row(arrow.sent);
    const char* colour = arrow.label.starts_with("error") || !arrow.received ? "#c00"
                         : std::max(arrow.from, arrow.to) < nodes_           ? "#000"
                                                                             : "#36c";
    const size_t end_x = arrow.received ? to : (from + to) / 2, end_y = y_of_row(arrow.received.value_or(arrow.sent));
    const size_t label_x = to > from ? from + kColumnWidth / 4 : from - kColumnWidth / 4;
    svg += fmt::format(
        "<g><title>{}</title><path d='M{} {}L{} {}' stroke='{}' {}/><text x='{}' y='{}' fill='{}'>{}</text></g>\n",
        as_xml(arrow.body), from, top, end_x, end_y, colour,
        arrow.received ? "marker-end='url(#tip)'" : "stroke-dasharray='3'", label_x, top - 2, colour,
        as_xml(arrow.label));
  }
  return svg + "</svg>\n";
}

}  // namespace harness::maelstrom
