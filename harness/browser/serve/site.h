// `harness serve`: the runs of a store in a browser.
#pragma once

#include "harness/browser/http/server.h"
#include "harness/browser/serve/runs.h"

namespace harness {

// The pages and files of these runs; they must outlive the server.
void add_runs(http::Server& server, Runs& runs, const std::string& store);

}  // namespace harness
