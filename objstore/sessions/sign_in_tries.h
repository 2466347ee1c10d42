// SignInTries: how often somebody may give a wrong secret. After a few, each address waits, twice
// as long after every further one.
//
// Thread rule: any loop.
#pragma once

#include <chrono>
#include <string>

#include "common/async/key_mutex.h"
#include "objstore/sessions/board.h"

namespace strata::sessions {

class SignInTries {
 public:
  static constexpr int kFree = 5;  // wrong ones that cost no wait
  static constexpr std::chrono::seconds kWaitMax{300};
  static constexpr std::chrono::minutes kForgetAfter{30};
  // The addresses kept; beyond them, the one that failed longest ago is forgotten.
  static constexpr size_t kAddressesMax = 4096;

  // The board outlives this.
  explicit SignInTries(Board& board) : board_(board) {}

  // To be held during a try, so that tries at the same time do not pass as one.
  [[nodiscard]] auto turn_of(std::string_view address) noexcept { return turns_.lock(address); }
  // How long the address has to wait before its next try; 0: it may try now.
  [[nodiscard]] async::Task<Result<std::chrono::seconds>> wait_of(std::string address);
  [[nodiscard]] async::Task<Status> failed(std::string address);
  [[nodiscard]] async::Task<Status> succeeded(std::string address);

 private:
  [[nodiscard]] uint64_t failures_in(const std::optional<Record>& record) const;

  Board& board_;
  async::KeyMutex turns_;
};

}  // namespace strata::sessions
