// IgnoredList: the parameters that successful requests had since the start, without effect. Each
// is logged once for each operation.
//
// Thread rule: any thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/codec/json_fields.h"
#include "common/base/mutex.h"
#include "common/net/http/server.h"

namespace strata::gateway {

struct IgnoredParameter {
  std::string api;
  std::string operation;
  std::string parameter;
  std::string reason;
  uint64_t requests = 0;
  JSON_FIELDS(IgnoredParameter, api, operation, parameter, reason, requests)
};

struct IgnoredParameters {
  std::vector<IgnoredParameter> ignored;  // sorted
  uint64_t left_out = 0;                  // times that a parameter found the list full
  JSON_FIELDS(IgnoredParameters, ignored, left_out)
};

class IgnoredList {
 public:
  // Clients can make up names at will, and one such client must not hide another's.
  static constexpr size_t kOfAnOperationMax = 32;
  static constexpr size_t kEntriesMax = 1024;

  void add(const http::Summary& summary, std::string_view request_id);
  [[nodiscard]] IgnoredParameters all() const;

 private:
  using ApiAndOperation = std::pair<std::string_view, std::string_view>;
  struct Entry {
    std::string_view reason;
    uint64_t requests = 0;
  };
  // True if the parameter is new to the list.
  bool count(ApiAndOperation operation, std::string_view parameter, std::string_view reason);

  mutable Mutex mutex_;
  std::map<ApiAndOperation, std::map<std::string, Entry, std::less<>>> entries_ GUARDED_BY(mutex_);
  size_t size_ GUARDED_BY(mutex_) = 0;
  uint64_t left_out_ GUARDED_BY(mutex_) = 0;
};

}  // namespace strata::gateway
