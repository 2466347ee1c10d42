// InFlightRequest: tracks an exchange from its parsed head until it is reported to the observer.
//
// A client receives its response slightly before the server reports it. Code that must not miss a
// report uses this list to find the pending ones.
//
// Thread rule: each loop has its own list, and every call uses the current thread's.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/net/http/server.h"

namespace strata::http {

// An object outside the standard storage class that a request read or wrote.
struct StorageUse {
  std::string_view storage_class{};  // static; empty: the standard one
  uint64_t bytes_read = 0;
};

class InFlightRequest {
 public:
  // The exchange outlives this.
  explicit InFlightRequest(Exchange& exchange) noexcept;
  ~InFlightRequest();
  InFlightRequest(const InFlightRequest&) = delete;
  InFlightRequest& operator=(const InFlightRequest&) = delete;

  // The ids of the requests that match `wanted` and whose response has begun.
  [[nodiscard]] static std::vector<std::string> responding(bool (*wanted)(const Summary&));

  // Passes storage class usage to the observer. Both search the list only if there is usage to
  // report. A summary without an exchange, such as a batch part's, has none.
  static void record_storage(const Summary& summary, StorageUse use) noexcept;
  [[nodiscard]] static StorageUse storage_of(const Summary& summary) noexcept;

 private:
  [[nodiscard]] static InFlightRequest* find(const Summary& summary) noexcept;

  Exchange& exchange_;
  InFlightRequest* next_;
  InFlightRequest** link_;  // what points at this
  StorageUse storage_;
};

}  // namespace strata::http
