// An optional interface of a store: reads everything that one replica holds, to check whether replicas converge.
#pragma once

#include <string>

#include "checkers/history.h"
#include "harness/systems/reply.h"
#include "workloads/workload.h"

namespace harness {

class DumpReader;

class Dumps {
 public:
  virtual ~Dumps() = default;
  // Whether nodes answer dumps in workloads of this kind.
  virtual bool covers(workloads::Operation::Kind /*data*/) const { return true; }
  // The request for one page of a dump. The first page has the cursor "0".
  virtual Request page_request(const std::string& cursor) const = 0;
  // Adds the page to `dump`. Returns the cursor of the next page, or "0" after the last one.
  virtual Parsed<std::string> read_page(const Reply& reply, DumpReader& reader, checkers::Dump& dump) const = 0;
};

}  // namespace harness
