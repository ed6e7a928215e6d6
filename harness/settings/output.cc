#include "harness/settings/subjects.h"

namespace harness {

std::vector<RunFlag> output_flags() {
  return {
      rows::unwritten({.name = "store",
                       .argument = "DIR",
                       .group = kOutputFlags,
                       .help = "the name of the results folder",
                       .usual = "store"},
                      &RunSettings::store),
      rows::unwritten({"json", "", kOutputFlags, "print the results as JSON; other output goes to stderr"},
                      &RunSettings::json),
      rows::unwritten({"trace", "FILE", kOutputFlags, "with --sim: log every event to FILE, to compare two runs"},
                      &RunSettings::trace),
      rows::unwritten({"keep-running", "", kOutputFlags, "leave the cluster up after the verdict, until ctrl-C"},
                      &RunSettings::keep_running),
      rows::unwritten({.name = "dashboard",
                       .argument = "[IP:PORT]",
                       .group = kOutputFlags,
                       .help = "watch the run live in a browser (at 127.0.0.1:8420, or the next free port)"},
                      &RunSettings::dashboard),
      rows::unwritten({.name = "verbose",
                       .group = kOutputFlags,
                       .help = "also print the guarantees that were checked, counts of what each checker examined, "
                               "latencies, every fault, and the nodes' command lines",
                       .alias = "-v"},
                      &RunSettings::verbose),
  };
}

}  // namespace harness
