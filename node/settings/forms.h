// Helpers that build a setting's Form (its syntax and accessors, see setting.h) from a pointer to its field in Options.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "node/base/joined.h"
#include "node/settings/setting.h"

namespace node::forms {

using Texts = std::vector<std::string>;
using Verdict = std::expected<void, std::string>;

template <typename T>
const T& at(const Options& options, T Options::*field) {
  return options.*field;
}
template <typename T>
const T& at(const Options& options, T Process::*field) {
  return options.process.*field;
}
template <typename T>
T& at(Options& options, T Options::*field) {
  return options.*field;
}
template <typename T>
T& at(Options& options, T Process::*field) {
  return options.process.*field;
}

template <typename Owner>
Form text(std::string Owner::*field) {
  return {.show = [=](const Options& o) { return at(o, field); },
          .take = [=](Options& o, const Texts& given) -> Verdict {
            at(o, field) = given.front();
            return {};
          }};
}

inline Form list(Texts Options::*field) {
  return {.kind = Form::Kind::kList,
          .show = [=](const Options& o) { return joined(o.*field); },
          .take = [=](Options& o, const Texts& given) -> Verdict {
            o.*field = given;
            return {};
          }};
}

template <std::unsigned_integral T, typename Owner>
Form long_number(T Owner::*field) {
  return {.kind = Form::Kind::kLongNumber,
          .show = [=](const Options& o) { return std::to_string(at(o, field)); },
          .take = [=](Options& o, const Texts& given) -> Verdict {
            at(o, field) = std::strtoull(given.front().c_str(), nullptr, 10);
            return {};
          }};
}

// Builds the form of an integer setting. The field holds the setting's value times `unit`: for example, the setting is
// in MiB and the field in bytes.
template <std::integral T>
Form number(T Options::*field, int64_t least, int64_t most = INT32_MAX, int64_t unit = 1) {
  return {.kind = Form::Kind::kNumber,
          .least = least,
          .most = most,
          .show = [=](const Options& o) { return std::to_string(static_cast<int64_t>(o.*field) / unit); },
          .take = [=](Options& o, const Texts& given) -> Verdict {
            o.*field = static_cast<T>(std::strtoll(given.front().c_str(), nullptr, 10) * unit);
            return {};
          }};
}

// Builds the Form of a duration setting, which is given in milliseconds and must be at least 1.
inline Form time(Duration Options::*field) {
  using std::chrono::milliseconds;
  return {.kind = Form::Kind::kNumber,
          .least = 1,
          .show = [=](const Options& o) { return std::to_string(o.*field / milliseconds(1)); },
          .take = [=](Options& o, const Texts& given) -> Verdict {
            o.*field = milliseconds(std::strtoll(given.front().c_str(), nullptr, 10));
            return {};
          }};
}

template <typename T>
Form one_of(T Options::*field, const std::vector<std::pair<std::string, T>>& names) {
  Form form{.kind = Form::Kind::kWord};
  for (const auto& [name, value] : names) form.words.push_back(name);
  form.show = [=](const Options& o) -> std::string {
    const auto same = [&](const auto& named) { return named.second == o.*field; };
    const auto found = std::find_if(names.begin(), names.end(), same);
    return found == names.end() ? "" : found->first;
  };
  form.take = [=](Options& o, const Texts& given) -> Verdict {
    const auto same = [&](const auto& named) { return named.first == given.front(); };
    o.*field = std::find_if(names.begin(), names.end(), same)->second;
    return {};
  };
  return form;
}
inline Form on_off(bool Options::*field) { return one_of<bool>(field, {{"on", true}, {"off", false}}); }

template <typename Owner>
Form flag(bool Owner::*field) {
  return {.kind = Form::Kind::kSwitch,
          .show = [=](const Options& o) { return std::string(at(o, field) ? "on" : "off"); },
          .take = [=](Options& o, const Texts& given) -> Verdict {
            at(o, field) = given.front() == "true";
            return {};
          }};
}

}  // namespace node::forms
