// RunOnce: runs a job, such as first-start initialization, on one of a store's servers on behalf of
// all. A metadata record holds the last completed edition of the job. A failure to write it, as on
// a full disk, is only logged.
//
// Thread rule: not on an event loop.
#pragma once

#include <functional>
#include <string>

#include "common/runtime/async/loop_threads.h"
#include "objstore/object/object_store.h"

namespace strata::object {

struct RunOnce {
  ObjectStore& objects;
  async::LoopThreads& loops;
  std::string name;  // of the metadata record and the lease
  std::string edition;

  // Calls `work` while no other server does, and records the edition if it succeeds. Its argument:
  // the store is shared, and this edition is already recorded. kBusy: another server takes too
  // long.
  [[nodiscard]] Status run(const std::function<Status(bool done_before)>& work) const;
  // For work known to be done: records the edition unless one is already recorded.
  void record_if_missing() const;
};

}  // namespace strata::object
