// The table of all workloads, in the order in which `harness list workloads` shows them.
#include "workloads/workload.h"

namespace workloads {

WorkloadInfo cart();
WorkloadInfo counter();
WorkloadInfo registers();
WorkloadInfo register_delete();
WorkloadInfo set();
WorkloadInfo broadcast();
WorkloadInfo g_set();
WorkloadInfo g_counter();
WorkloadInfo pn_counter();
WorkloadInfo retried_counter();
WorkloadInfo lin_kv();
WorkloadInfo quorum_kv();
WorkloadInfo election();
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
WorkloadInfo logs();
WorkloadInfo watch();
WorkloadInfo custom();

const std::vector<WorkloadInfo>& all_workloads() {
  static const std::vector<WorkloadInfo> all = {
      cart(),
      counter(),
      registers(),
      register_delete(),
      set(),
      broadcast(),
      // Maelstrom's workloads.
      g_set(),
      g_counter(),
      pn_counter(),
      lin_kv(),
      // More workloads for Maelstrom's nodes, for properties that Maelstrom does not test.
      retried_counter(),
      quorum_kv(),
      election(),
      echo(),
      unique_ids(),
      // Workloads for coordination services.
      lock(),
      queue(),
      // Workloads for stores with transactions. txn_list_append and txn_rw_register are Maelstrom's names for append
      // and txn_register.
      append(),
      txn_register(),
      txn_list_append(),
      txn_rw_register(),
      bank(),
      // Workloads that only Maelstrom's nodes can run.
      kafka(),
      // Workloads for streams and brokers.
      logs(),
      watch(),
      // For stores with an interface of their own.
      custom(),
  };
  return all;
}

}  // namespace workloads
