// CurrentContext: the TLS context for new sessions, which can be replaced while sessions run.
//
// Thread rule: any thread.
#pragma once

#include <memory>
#include <utility>

#include "common/base/mutex.h"
#include "common/net/tls/context.h"

namespace strata::tls {

class CurrentContext {
 public:
  explicit CurrentContext(std::shared_ptr<const Context> context) : context_(std::move(context)) {}

  [[nodiscard]] std::shared_ptr<const Context> get() const {
    const MutexLock lock(mutex_);
    return context_;
  }
  // Existing sessions keep their old context.
  void set(std::shared_ptr<const Context> context) {
    const MutexLock lock(mutex_);
    context_.swap(context);
  }

 private:
  mutable Mutex mutex_;
  std::shared_ptr<const Context> context_ GUARDED_BY(mutex_);  // never null
};

}  // namespace strata::tls
