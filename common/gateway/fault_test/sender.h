// Senders: finds the copy of the workload that is at the other end of a connection.
//
// Thread rule: any thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>

#include "common/base/mutex.h"

namespace strata::fault_test {

class Senders {
 public:
  // The $FAULT_COPY of the process that has connected to `socket`, or of its nearest ancestor that
  // has one. Nothing for a process of another user or machine, or one that has hung up. The first
  // call for a connection reads /proc, which takes milliseconds.
  [[nodiscard]] std::optional<uint64_t> copy_at(int socket);

 private:
  Mutex mutex_;
  std::map<ino_t, std::optional<uint64_t>> by_socket_ GUARDED_BY(mutex_);
};

}  // namespace strata::fault_test
