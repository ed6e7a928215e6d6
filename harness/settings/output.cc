#include "harness/settings/subjects.h"

namespace harness {

std::vector<RunFlag> output_flags() {
  return {
      rows::unwritten(
          {.name = "store", .argument = "DIR", .group = kOutputFlags, .help = "folder for runs", .usual = "store"},
          &RunSettings::store),
      rows::unwritten({"json", "", kOutputFlags, "results on standard output, everything else on standard error"},
                      &RunSettings::json),
      rows::unwritten({"trace", "FILE", kOutputFlags, "with --sim: write a line for each event, to compare two runs"},
                      &RunSettings::trace),
      rows::unwritten({"keep-running", "", kOutputFlags, "leave the cluster up after the verdict, until ctrl-C"},
                      &RunSettings::keep_running),
      rows::unwritten({.name = "dashboard",
                       .argument = "[IP:PORT]",
                       .group = kOutputFlags,
                       .help = "show the run in a browser while it goes on (at 127.0.0.1:8420, or the next free port)"},
                      &RunSettings::dashboard),
      rows::unwritten({.name = "verbose",
                       .group = kOutputFlags,
                       .help = "also print promises, evidence, latencies, every fault, and the nodes' command lines",
                       .alias = "-v"},
                      &RunSettings::verbose),
  };
}

}  // namespace harness
