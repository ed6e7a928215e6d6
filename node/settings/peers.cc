#include "node/settings/peers.h"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

#include "node/base/joined.h"

namespace node {

namespace {

// Parses a weight such as "1.5" into percent. Returns 0 if the text is not a valid weight.
int parse_weight(const std::string& text) {
  char* end = nullptr;
  const double times = std::strtod(text.c_str(), &end);
  const bool plain = !text.empty() && text.find_first_not_of("0123456789.") == std::string::npos && *end == '\0';
  return plain && times <= 100 ? static_cast<int>(times * 100 + 0.5) : 0;
}

std::expected<Peer, std::string> parse_peer(const std::string& text) {
  const size_t equals = text.find('=');
  if (equals == std::string::npos) return std::unexpected("--peers: '" + text + "' is not name=ip:port");
  const size_t star = std::min(text.find('*', equals), text.size());
  const int weight = star == text.size() ? 100 : parse_weight(text.substr(star + 1));
  if (weight == 0) return std::unexpected("--peers: the weight in '" + text + "' is not 0.01 to 100");
  return Peer{text.substr(0, equals), text.substr(equals + 1, star - equals - 1), weight};
}

}  // namespace

std::string to_text(const Peer& peer) {
  std::string text = peer.name + "=" + peer.address;
  if (peer.weight == 100) return text;
  text += "*" + std::to_string(peer.weight / 100);
  if (const int rest = peer.weight % 100; rest != 0) text += (rest < 10 ? ".0" : ".") + std::to_string(rest);
  return text;
}

Form peers_form() {
  Form form{.kind = Form::Kind::kList};
  form.show = [](const Options& options) {
    std::vector<std::string> texts;
    for (const Peer& peer : options.peers) texts.push_back(to_text(peer));
    return joined(texts);
  };
  form.take = [](Options& options, const std::vector<std::string>& given) -> std::expected<void, std::string> {
    options.peers.clear();
    for (const std::string& text : given) {
      std::expected<Peer, std::string> peer = parse_peer(text);
      if (!peer) return std::unexpected(std::move(peer.error()));
      options.peers.push_back(std::move(*peer));
    }
    return {};
  };
  return form;
}

}  // namespace node
