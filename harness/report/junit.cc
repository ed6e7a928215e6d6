#include "harness/report/junit.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "checkers/anomaly.h"
#include "harness/base/printable.h"
#include "harness/report/wording.h"

namespace harness {

using checkers::Value;

namespace {

// XML allows no control characters, and neither U+FFFE nor U+FFFF.
std::string xml_text(std::string_view raw) {
  std::string text = defused(raw), out;
  for (const std::string_view forbidden : {"\xEF\xBF\xBE", "\xEF\xBF\xBF"}) {
    for (size_t at = text.find(forbidden); at != std::string::npos; at = text.find(forbidden, at))
      text.replace(at, forbidden.size(), "�");
  }
  for (const char c : text) {
    const bool markup = c == '<' || c == '>' || c == '&' || c == '"';
    out += markup ? fmt::format("&#{};", static_cast<int>(c)) : std::string(1, c);
  }
  return out;
}

// A parser turns the line ends and tabs of an attribute into spaces, unless they are escaped.
std::string xml_attribute(std::string_view raw) {
  std::string out;
  for (const char c : xml_text(raw)) out += c == '\n' ? "&#10;" : c == '\t' ? "&#9;" : std::string(1, c);
  return out;
}

std::vector<JunitCase> with_unique_names(std::vector<JunitCase> cases) {
  std::set<std::string> taken;
  for (JunitCase& each : cases) {
    const std::string name = each.name;
    for (int number = 2; !taken.insert(xml_text(each.name)).second; ++number)
      each.name = fmt::format("{} ({})", name, number);
  }
  return cases;
}

std::vector<JunitCase> cases_of(const JunitSuite& suite) {
  if (!suite.cases.empty()) return suite.cases;
  if (suite.results.is_null()) return {{"run", "unknown", suite.error}};
  std::vector<JunitCase> cases;
  for (const Value& result : suite.results["results"].list()) {
    // CI servers follow a case by its name, so the released names stay.
    const std::string& checker = result["checker"].string();
    JunitCase each{checker == "siblings" ? shown_name(checker, suite.test) : checker, result["verdict"].string(),
                   result["summary"].string()};
    for (const Value& witness : result["witnesses"].list())
      each.proof += fmt::format("{}: {}\n\n", checkers::title_of_anomaly(witness["anomaly"].string()),
                                witness["explanation"].string());
    each.proof += result["advice"].string();
    cases.push_back(std::move(each));
  }
  const auto is_unknown = [](const JunitCase& each) { return each.verdict == "unknown"; };
  if (suite.results["verdict"].string() == "unknown" && std::none_of(cases.begin(), cases.end(), is_unknown))
    cases.push_back({"run", "unknown", "no verdict: the run was cut short, or no checker reached one"});
  for (const Value& line : suite.results["not_tested"].list())
    cases.push_back({"not tested", "reported", line.string()});
  return cases;
}

std::string case_xml(const JunitCase& each, const JunitSuite& suite) {
  const std::string& command = suite.results["run"]["command"].string();
  std::string text = each.summary;
  for (const std::string& part : {each.proof, command.empty() ? "" : "again: " + command}) {
    if (!part.empty()) text += "\n\n" + part.substr(0, part.find_last_not_of('\n') + 1);
  }
  const std::string_view element = each.verdict == "invalid"   ? "failure"
                                   : each.verdict == "unknown" ? "error"
                                                               : "skipped";
  const std::string body = each.verdict == "valid" ? fmt::format("<system-out>{}</system-out>", xml_text(each.summary))
                                                   : fmt::format("<{0} message=\"{1}\">{2}</{0}>", element,
                                                                 xml_attribute(each.summary), xml_text(text));
  return fmt::format("    <testcase classname=\"{}\" name=\"{}\">{}</testcase>\n", xml_text(suite.name),
                     xml_text(each.name), body);
}

std::string suite_xml(const JunitSuite& suite) {
  const std::vector<JunitCase> cases = with_unique_names(cases_of(suite));
  const auto count = [&cases](std::string_view verdict) {
    return std::count_if(cases.begin(), cases.end(), [verdict](const auto& each) { return each.verdict == verdict; });
  };
  std::string xml =
      fmt::format("  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"{}\">\n",
                  xml_text(suite.name), cases.size(), count("invalid"), count("unknown"), count("reported"));
  for (const JunitCase& each : cases) xml += case_xml(each, suite);
  return xml + "  </testsuite>\n";
}

}  // namespace

std::string junit_xml(const std::vector<JunitSuite>& suites) {
  std::string xml(kJunitBeginning);
  for (const JunitSuite& suite : suites) xml += suite_xml(suite);
  return xml + "</testsuites>\n";
}

}  // namespace harness
