// Which faults a store promises to survive. `--nemesis all` and searches leave out the others, unless they are named.
#pragma once

#include "harness/settings/settings.h"

namespace harness {

// True if the nemesis would excuse the loss of every write before it, and so hide what the other nemeses find.
bool destroys_too_much(const nemesis::Nemesis& nemesis, const RunSettings& settings);

// The reason that RunSettings::nemeses_left_out gives for such a nemesis.
inline constexpr const char* kNotSurvived = "the store does not promise to survive it";

}  // namespace harness
