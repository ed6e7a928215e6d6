#include "workloads/workload.h"

#include <algorithm>

#include "workloads/common.h"

namespace workloads {

const WorkloadInfo* find_workload(std::string_view name) {
  const std::vector<WorkloadInfo>& all = all_workloads();
  const auto found = std::find_if(all.begin(), all.end(), [name](const WorkloadInfo& w) { return w.name == name; });
  return found == all.end() ? nullptr : &*found;
}

std::optional<Operation::Kind> kind_of(std::string_view workload) {
  const WorkloadInfo* info = find_workload(workload);
  return info == nullptr ? std::nullopt : std::optional(info->data);
}

Operation::Kind data_of(std::string_view workload) { return kind_of(workload).value_or(Operation::Kind::kCustom); }

std::unique_ptr<Workload> make_workload(std::string_view name, const Load& load) {
  const WorkloadInfo* info = find_workload(name);
  return info == nullptr ? nullptr : info->make(load);
}

std::string session_of(int64_t process) { return "s" + std::to_string(process); }

Operation read_of(Operation::Kind kind, const std::string& key, bool final) {
  Operation read;
  read.kind = kind;
  read.f = "read";
  read.key = key;
  read.final = final;
  return read;
}

}  // namespace workloads
