// RecentRequests: the last requests that a server answered, for people who look at what goes on.
//
// Holds no secrets: no query, no signature. Bounded, and made once: a request allocates nothing.
#pragma once

#include <array>
#include <cstdint>
#include <mutex>
#include <string_view>
#include <vector>

#include "common/http/server.h"

namespace strata::front {

// A text of at most N bytes; what is longer is cut.
template <size_t N>
class ShortText {
 public:
  void set(std::string_view text) noexcept { size_ = text.copy(bytes_.data(), N); }
  [[nodiscard]] std::string_view view() const noexcept { return {bytes_.data(), size_}; }

 private:
  size_t size_ = 0;
  std::array<char, N> bytes_{};
};

struct RecentRequest {
  uint64_t id = 0;      // 1 for the server's first
  int64_t time_ms = 0;  // when it was answered, since 1970
  std::string_view api;
  std::string_view operation;
  std::string_view error;
  int status = 0;
  int64_t elapsed_us = 0;
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;
  ShortText<8> method;
  ShortText<32> access_key;  // as the request claims; empty: none
  ShortText<96> caller;      // as its signature proved; empty: nobody
  ShortText<200> path;       // still encoded
};

// Thread rule: any thread.
class RecentRequests {
 public:
  static constexpr size_t kKept = 512;

  void add(const http::ExchangeRecord& record) noexcept;
  // Those with a higher id, oldest first.
  [[nodiscard]] std::vector<RecentRequest> after(uint64_t id) const;

 private:
  mutable std::mutex mutex_;
  uint64_t last_ = 0;                    // guarded by mutex_, as is:
  std::vector<RecentRequest> requests_;  // number N is at N % kKept
};

// Who a request says that it comes from, in whichever place; a view of the head.
[[nodiscard]] std::string_view claimed_access_key(const http::RequestHead& head) noexcept;

}  // namespace strata::front
