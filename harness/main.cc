#include <new>

#include "harness/cli/command.h"
#include "harness/session/run.h"

int main(int argc, char** argv) {
  const auto began = harness::SteadyClock::now();
  try {
    return harness::harness_main(argc, argv, began);
  } catch (const std::bad_alloc&) {
    return harness::complain(harness::kHarnessFailed, "there is too little memory");
  }
}
