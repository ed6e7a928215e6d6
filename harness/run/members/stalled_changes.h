// An audit (Environment::audits) of changes of members.
#pragma once

namespace harness {

struct RunContext;

// Records each join, leave or removal that never finished as a violation. Only for simulated nodes: real hosts may just
// be slow.
void report_stalled_changes(RunContext& run);

}  // namespace harness
