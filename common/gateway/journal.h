// Journal: a ring buffer of recent cloud API requests, for tests and tracing.
//
// It stores no secrets: no query, signature or token. Its memory is allocated once, so recording
// allocates nothing; new records overwrite the oldest.
//
// Thread rule: any thread, but listen() and watch() before the first request.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <tuple>
#include "common/base/bytes.h"
#include "common/base/codec/json_fields.h"
#include "common/base/mutex.h"
#include "common/gateway/ignored_list.h"
#include "common/net/http/server.h"
#include "common/runtime/async/event_loop.h"

namespace strata::gateway {

// The numbers of a record.
struct RecordInfo {
  uint64_t id = 0;      // 1 for the server's first
  int64_t time_ms = 0;  // Unix time of the response
  int status = 0;       // 0: no response was sent
  int64_t elapsed_us = 0;
  int64_t held_us = 0;
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;
};

struct JournalRecord : RecordInfo {
  std::string api;
  std::string operation;
  std::string error;
  std::string request_id;
  std::string method;
  std::string access_key;  // as the request claims; empty: none
  std::string caller;      // verified by the signature; empty: anonymous
  std::string peer;
  std::string rule;
  std::string path;    // still encoded; its first 200 bytes
  std::string bucket;  // or disk, or snapshot
  std::string key;
  std::vector<std::string> ignored;  // parameters, such as "query:startFrom"
  JSON_FIELDS(JournalRecord, id, time_ms, status, elapsed_us, held_us, bytes_in, bytes_out, api,
              operation, error, request_id, method, access_key, caller, peer, rule, path, bucket,
              key, omit_empty(ignored))
};

struct JournalPage {
  std::vector<JournalRecord> records;  // oldest first
  uint64_t lost = 0;                   // requested records that were already overwritten
  uint64_t last_id = 0;                // the `after` of the next page
};

class Journal {
 public:
  static constexpr size_t kRecordsMax = 16'384;
  // Enough for 10,000 records with keys of 300 bytes.
  static constexpr size_t kTextBytes = 6 * kMiB;
  static constexpr size_t kMemoryBytes = 9 * kMiB;  // all in all

  // Called for every recorded request, on the request's loop. Must be quick.
  class Listener {
   public:
    virtual void count(const http::ExchangeRecord& record) noexcept = 0;

   protected:
    ~Listener() = default;
  };

  Journal();
  ~Journal();
  Journal(const Journal&) = delete;
  Journal& operator=(const Journal&) = delete;

  // The listener outlives the last request.
  void listen(Listener& listener) noexcept { listener_ = &listener; }
  // Sets the loops that serve requests. They must be running whenever settle() is called.
  void watch(std::vector<async::EventLoop*> loops) { loops_ = std::move(loops); }

  // Skips control and monitoring requests.
  void add(const http::ExchangeRecord& record) noexcept;

  // Blocks until every request whose client may have its response is recorded. Waits up to 200 ms
  // for a response that is still being sent. Does nothing on an event loop.
  void settle() const;
  // At most `most` records with a higher id.
  [[nodiscard]] JournalPage after(uint64_t id, size_t most) const;
  [[nodiscard]] uint64_t last_id() const noexcept { return last_.load(std::memory_order_relaxed); }
  // Calls settle() and drops all records, without counting them as lost. Ids keep increasing.
  void clear();
  // Unlike the records, this list is never cleared.
  [[nodiscard]] const IgnoredList& ignored() const noexcept { return ignored_; }

 private:
  static constexpr size_t kTexts = 9;
  struct Slot {
    RecordInfo info;
    std::tuple<std::string_view, std::string_view, std::string_view> names;  // static storage
    uint64_t text_at = 0;  // logical offset; keeps growing when the ring wraps
    std::array<uint16_t, kTexts> sizes{};
  };
  [[nodiscard]] JournalRecord unpack(const Slot& slot) const REQUIRES(mutex_);

  Listener* listener_ = nullptr;
  std::vector<async::EventLoop*> loops_;
  IgnoredList ignored_;
  mutable Mutex mutex_;
  std::vector<Slot> slots_ GUARDED_BY(mutex_);  // number N is at (N - 1) % kRecordsMax
  std::unique_ptr<char[]> text_ GUARDED_BY(mutex_);
  uint64_t text_end_ GUARDED_BY(mutex_) = 0;
  std::atomic<uint64_t> last_{0};            // changed under mutex_
  uint64_t gone_ GUARDED_BY(mutex_) = 0;     // records up to this one are not kept
  uint64_t cleared_ GUARDED_BY(mutex_) = 0;  // records up to this one do not count as lost
};

// The unverified access key that a request names, in a header or the query. A view into `head`.
[[nodiscard]] std::string_view claimed_access_key(const http::RequestHead& head) noexcept;

}  // namespace strata::gateway
