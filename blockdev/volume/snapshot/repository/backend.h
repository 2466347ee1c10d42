// RepositoryBackend: the bucket-like object storage under a snapshot repository. There are
// implementations for this program's object server, for other S3 endpoints, and in memory for
// tests.
//
// Thread rule: any thread. Every call may block, up to the backend's own timeouts.
#pragma once

#include <cstdint>
#include <cstring>
#include <functional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::repository {

struct BackendObject {
  std::string key;
  uint64_t size_bytes = 0;
  int64_t modified_ms = 0;  // wall time, by the clock of the backend
  std::string etag = {};    // changes with the content; empty: not reported

  // Whether it is still the object that an earlier listing showed.
  friend bool operator==(const BackendObject&, const BackendObject&) = default;
};

// Keys that one list() gives at most.
inline constexpr size_t kListedKeysMax = 1000;

class RepositoryBackend {
 public:
  virtual ~RepositoryBackend() = default;
  // Stores an object atomically; it is durable and visible on return. if_absent: atomically fails
  // with kAlreadyExists if the key exists, but may succeed if the content is identical.
  [[nodiscard]] virtual Status put(const std::string& key, Bytes bytes, bool if_absent) = 0;
  // kNotFound only if the backend itself says that there is no such object; kTooLarge past
  // bytes_max.
  [[nodiscard]] virtual Result<ByteVector> get(const std::string& key, uint64_t bytes_max) = 0;
  // Like get(), into the caller's buffer. Returns the length; kTooLarge if it does not fit.
  [[nodiscard]] virtual Result<size_t> get_into(const std::string& key, MutableBytes into) {
    TRY_ASSIGN(const ByteVector bytes, get(key, into.size()));
    if (!bytes.empty()) std::memcpy(into.data(), bytes.data(), bytes.size());
    return bytes.size();
  }
  [[nodiscard]] virtual Result<bool> exists(const std::string& key) = 0;
  // Keys that begin with the prefix and come after `after`, in byte order, at most kListedKeysMax.
  // Empty at the end.
  [[nodiscard]] virtual Result<std::vector<BackendObject>> list(const std::string& prefix,
                                                                const std::string& after) = 0;
  // All pages of list(). kTooLarge past `most` objects.
  [[nodiscard]] Result<std::vector<BackendObject>> list_all(const std::string& prefix,
                                                            size_t most = 400'000) {
    std::vector<BackendObject> out;
    for (;;) {
      TRY_ASSIGN(const auto page, list(prefix, out.empty() ? std::string() : out.back().key));
      if (page.empty()) return out;
      if (out.size() + page.size() > most) {
        return Error(Code::kTooLarge, name() + " holds more than " + std::to_string(most) +
                                          " objects under " + prefix + "; delete some");
      }
      out.insert(out.end(), page.begin(), page.end());
    }
  }
  // Succeeds if the object does not exist.
  [[nodiscard]] virtual Status remove(const std::string& key) = 0;
  // Replaces a small object with the result of `edit` (before: null if absent), by
  // compare-and-swap. `edit` runs again after a concurrent write; if it fails, nothing changes.
  // Only the server's own backend supports this.
  using Edit = std::function<Result<std::string>(const ByteVector* before)>;
  [[nodiscard]] virtual Status update(const std::string& /*key*/, uint64_t /*bytes_max*/,
                                      const Edit& /*edit*/) {
    return Error(Code::kUnsupported, name() + " has no compare-and-swap");
  }
  // For people: "s3://bucket/prefix".
  [[nodiscard]] virtual std::string name() const = 0;
  // For shutdown: calls still work, but no longer wait for an unresponsive backend.
  virtual void stop() {}
  // Closes connections that are not in use. Called now and then.
  virtual void close_idle() {}
  // When the backend last learned that some objects are damaged, without knowing which: wall time
  // by this server's clock. 0: never.
  [[nodiscard]] virtual int64_t damage_seen_ms() { return 0; }
};

}  // namespace strata::repository
