// RecentResponses: gives a request that is repeated with its x-goog-gcs-idempotency-token the
// response to its first success. Held in memory, for a bounded time and size.
//
// Thread rule: any event loop.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>

#include "common/base/mutex.h"
#include "common/runtime/async/key_mutex.h"
#include "objstore/api/gcs/call/operation.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

class RecentResponses {
 public:
  // Runs `handler`, whose success is a JSON document, unless the same caller has just done so with
  // the same token and URL. The call outlives the task.
  [[nodiscard]] gateway::ResponseTask run_once(const Call& call, OperationHandler handler);

 private:
  struct Entry {
    std::string document{};
    object::WallTime expires{};
  };
  using Entries = std::map<std::string, Entry>;

  [[nodiscard]] std::optional<std::string> find(const std::string& id, object::WallTime now);
  void add(const std::string& id, Entry entry);
  void drop_oldest() REQUIRES(mutex_);

  async::KeyMutex running_;  // a repeat waits for an attempt that is still under way
  Mutex mutex_;
  Entries entries_ GUARDED_BY(mutex_);
  std::deque<Entries::iterator> by_age_ GUARDED_BY(mutex_);
  size_t bytes_ GUARDED_BY(mutex_) = 0;
};

}  // namespace strata::gcs
