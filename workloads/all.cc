// The table of all workloads: where each is defined, and the order of lists.
#include "workloads/workload.h"

namespace workloads {

WorkloadInfo cart();
WorkloadInfo counter();
WorkloadInfo registers();
WorkloadInfo set();
WorkloadInfo broadcast();
WorkloadInfo g_set();
WorkloadInfo g_counter();
WorkloadInfo pn_counter();
WorkloadInfo retried_counter();
WorkloadInfo lin_kv();
WorkloadInfo quorum_kv();
WorkloadInfo echo();
WorkloadInfo unique_ids();
WorkloadInfo lock();
WorkloadInfo queue();
WorkloadInfo append();
WorkloadInfo txn_register();
WorkloadInfo txn_list_append();
WorkloadInfo txn_rw_register();
WorkloadInfo bank();
WorkloadInfo kafka();

const std::vector<WorkloadInfo>& all_workloads() {
  static const std::vector<WorkloadInfo> all = {
      cart(),
      counter(),
      registers(),
      set(),
      broadcast(),
      // As Maelstrom has them.
      g_set(),
      g_counter(),
      pn_counter(),
      lin_kv(),
      // The same, of what Maelstrom does not ask.
      retried_counter(),
      quorum_kv(),
      echo(),
      unique_ids(),
      // Of stores that clients coordinate by.
      lock(),
      queue(),
      // Of stores that take transactions; twice, as Maelstrom has them.
      append(),
      txn_register(),
      txn_list_append(),
      txn_rw_register(),
      bank(),
      // Of Maelstrom's nodes alone.
      kafka(),
  };
  return all;
}

}  // namespace workloads
