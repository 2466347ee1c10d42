// SignInThrottle: rate-limits failed console sign-ins by client address. After a few failures, the
// delay doubles with each further one.
//
// Thread rule: any loop.
#pragma once

#include <chrono>
#include <string>

#include "common/runtime/async/key_mutex.h"
#include "objstore/services/sessions/key_value_store.h"

namespace strata::sessions {

class SignInThrottle {
 public:
  static constexpr int kFree = 5;  // failures allowed without a delay
  static constexpr std::chrono::seconds kWaitMax{300};
  static constexpr std::chrono::minutes kForgetAfter{30};
  // The addresses kept; beyond them, the one that failed longest ago is forgotten.
  static constexpr size_t kAddressesMax = 4096;

  // The store outlives this.
  explicit SignInThrottle(KeyValueStore& kv_store) : kv_store_(kv_store) {}

  // Hold this during an attempt, so that concurrent attempts are each counted.
  [[nodiscard]] auto lock_address(std::string_view address) noexcept {
    return address_locks_.lock(address);
  }
  // How long the address has to wait before its next try; 0: it may try now.
  [[nodiscard]] async::Task<Result<std::chrono::seconds>> delay_for(std::string address);
  [[nodiscard]] async::Task<Status> failed(std::string address);
  [[nodiscard]] async::Task<Status> succeeded(std::string address);

 private:
  [[nodiscard]] uint64_t failures_in(const std::optional<Record>& record) const;

  KeyValueStore& kv_store_;
  async::KeyMutex address_locks_;
};

}  // namespace strata::sessions
