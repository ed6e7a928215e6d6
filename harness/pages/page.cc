#include "harness/pages/page.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/beast/core/detail/base64.hpp>

namespace harness::web {

namespace {

// The content security policy. A page may load nothing from outside, whatever the page's data holds, and may talk only
// to the server that sent the page.
constexpr std::string_view kPolicy =
    "default-src 'none'; script-src 'unsafe-inline' data:; style-src 'unsafe-inline'; img-src data: 'self'; "
    "connect-src data: 'self'";

constexpr std::string_view kDataTag = R"(<script type="application/json" id="data">)";

std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '<' || c == '&') {
      out += c == '<' ? "&lt;" : "&amp;";
    } else {
      out += c;
    }
  }
  return out;
}

const Asset* find(std::string_view name) {
  const auto& all = assets();
  const auto found = std::find_if(all.begin(), all.end(), [&](const Asset& asset) { return asset.name == name; });
  return found == all.end() ? nullptr : &*found;
}

// Adds `module` and, recursively, its imports. An import is a line that begins with `import ` or `} from `.
void collect(std::string_view module, std::vector<std::string_view>& modules) {
  const Asset* asset = find(std::string(module) + ".js");
  if (asset == nullptr || std::find(modules.begin(), modules.end(), module) != modules.end()) return;
  modules.push_back(module);
  for (std::string_view rest = asset->text; !rest.empty();) {
    const size_t end = std::min(rest.find('\n'), rest.size() - 1);
    const std::string_view line = rest.substr(0, end);
    rest.remove_prefix(end + 1);
    const bool ends_import = line.starts_with("import ") || line.starts_with("} from ");
    const size_t open = line.find('"');
    if (!ends_import || open == std::string_view::npos) continue;
    collect(line.substr(open + 1, line.rfind('"') - open - 1), modules);
  }
}

}  // namespace

std::string base64(std::string_view bytes) {
  namespace beast = boost::beast::detail::base64;
  std::string out(beast::encoded_size(bytes.size()), '\0');
  beast::encode(out.data(), bytes.data(), bytes.size());
  return out;
}

std::string_view data_in(std::string_view page) {
  const size_t tag = page.find(kDataTag);
  if (tag == std::string_view::npos) return "";
  page.remove_prefix(tag + kDataTag.size());
  return page.substr(0, page.find('<'));
}

std::string page(std::string_view title, std::string_view module, std::string_view json) {
  std::vector<std::string_view> modules;
  collect(module, modules);
  std::string html = fmt::format(
      "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
      "<meta http-equiv=\"Content-Security-Policy\" content=\"{}\">\n<title>{}</title>\n<style>\n{}",
      kPolicy, escaped(title), find("style.css")->text);
  for (const std::string_view name : modules) {
    if (const Asset* style = find(std::string(name) + ".css")) html += style->text;
  }
  html += "</style>\n";
  html += "<script type=\"importmap\">{\"imports\":{";
  const char* separator = "";
  for (const std::string_view name : modules) {
    const Asset& asset = *find(std::string(name) + ".js");
    // The sourceURL gives the module a name in the browser's error messages.
    const std::string named = fmt::format("{}\n//# sourceURL={}\n", asset.text, asset.name);
    html += fmt::format("{}\"{}\":\"data:text/javascript;base64,{}\"", separator, name, base64(named));
    separator = ",";
  }
  html += "}}</script>\n<main></main>\n";
  html += kDataTag;
  html.reserve(html.size() + json.size() + json.size() / 64 + 200);
  for (size_t bracket = 0; (bracket = json.find('<')) != std::string_view::npos; json.remove_prefix(bracket + 1))
    html.append(json, 0, bracket) += "\\u003c";  // "</script>" in a string would end the element
  html += json;
  html += fmt::format("</script>\n<script type=\"module\">import \"{}\";</script>\n</html>\n", module);
  return html;
}

}  // namespace harness::web
