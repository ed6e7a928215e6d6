// Understands one operation of a key-value store, in the forms that docs/guides/models.md lists.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "checkers/base/spelling.h"
#include "checkers/value.h"
#include "checkers/verdict.h"

namespace checkers {

struct KeyValueCall {
  KeyValueVerb verb = KeyValueVerb::kGet;
  Value key = {};
  Value value = {};                     // what it writes or appends, or what a get returned
  Value expected = {};                  // of a cas
  std::optional<int64_t> version = {};  // which a put expects, or a get returned
  bool unknown = false;                 // its outcome
  bool refused = false;                 // its condition did not hold; of a delete: there was nothing
  bool no_key = false;                  // it was refused because the key is absent
  bool maybe = false;                   // it has returned, but does not say whether it was refused
  Value answer = {};                    // what it returned beyond that
  std::optional<Value> held = {};       // what the key held, if a refusal says so
};

// Sets `expected` and `value` from the input of a cas. Returns false if it has another form.
bool read_cas(const Value& input, KeyValueCall& call);

// True for {"value": …, "version": 3}.
bool has_version(const Value& value);

// `operation` is as a StepModel gets it. The error names the part that would be ignored.
std::expected<KeyValueCall, Obstacle> key_value_call(const Value& operation, bool with_versions);

}  // namespace checkers
