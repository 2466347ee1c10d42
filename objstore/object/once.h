// Once: work that one of a store's servers does for all, such as the set-up at the first start.
// A note of the store names the edition of the work that was done last. If it cannot be written, as
// on a full disk, that is only logged.
//
// Thread rule: not on an event loop.
#pragma once

#include <functional>
#include <string>

#include "common/async/loop_threads.h"
#include "objstore/object/object_store.h"

namespace strata::object {

struct Once {
  ObjectStore& objects;
  async::LoopThreads& loops;
  std::string name;  // of the note and the lease
  std::string edition;

  // Calls `work` while no other server does, and notes the edition if it succeeds. Its argument:
  // the store is shared, and this edition is noted already. kBusy: another server takes too long.
  [[nodiscard]] Status run(const std::function<Status(bool done_before)>& work) const;
  // For work that is known to be done: notes it unless an edition is noted.
  void note_if_missing() const;
};

}  // namespace strata::object
