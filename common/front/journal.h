// Journal: the last requests to the clouds' APIs, for tests and for people who look at them.
//
// Holds no secrets: no query, no signature, no token. Its memory is taken once, so a request
// allocates nothing; the oldest records make room for new ones.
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

#include "common/async/event_loop.h"
#include "common/base/bytes.h"
#include "common/base/mutex.h"
#include "common/http/server.h"

namespace strata::front {

// What a record has besides its texts. The views are of static storage.
struct RecordFacts {
  uint64_t id = 0;      // 1 for the server's first
  int64_t time_ms = 0;  // when it was answered, since 1970
  std::string_view api;
  std::string_view operation;
  std::string_view error;
  int status = 0;  // 0: no answer was sent
  int64_t elapsed_us = 0;
  int64_t held_us = 0;
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;
};

struct JournalRecord : RecordFacts {
  std::string request_id;
  std::string method;
  std::string access_key;  // as the request claims; empty: none
  std::string caller;      // as its signature proved; empty: nobody
  std::string peer;
  std::string rule;
  std::string path;    // still encoded; its first 200 bytes
  std::string bucket;  // or disk, or snapshot
  std::string key;
};

struct JournalPage {
  std::vector<JournalRecord> records;  // oldest first
  uint64_t lost = 0;     // records before these that were asked for and had made room already
  uint64_t last_id = 0;  // the `after` of the next page
};

class Journal {
 public:
  static constexpr size_t kRecordsMax = 16'384;
  // Enough for 10,000 records with keys of 300 bytes.
  static constexpr size_t kTextBytes = 6 * kMiB;
  static constexpr size_t kMemoryBytes = 9 * kMiB;  // all in all

  // Sees every request that is recorded, on its loop, so it misses none. Must be quick.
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
  // The loops on which requests are answered; they run whenever settle() is called.
  void watch(std::vector<async::EventLoop*> loops) { loops_ = std::move(loops); }

  // Leaves out what controls or watches the server.
  void add(const http::ExchangeRecord& record) noexcept;

  // Blocks until the requests whose clients may have their answers are recorded. One whose answer
  // is still being sent costs it a fifth of a second. Does nothing on an event loop.
  void settle() const;
  // At most `most` records with a higher id.
  [[nodiscard]] JournalPage after(uint64_t id, size_t most) const;
  [[nodiscard]] uint64_t last_id() const noexcept { return last_.load(std::memory_order_relaxed); }
  // Settles, and forgets all records; they do not count as lost. Ids go on.
  void clear();

 private:
  static constexpr size_t kTexts = 8;
  struct Slot {
    RecordFacts facts;
    uint64_t text_at = 0;  // counts on where the ring begins again
    std::array<uint16_t, kTexts> sizes{};
  };
  [[nodiscard]] JournalRecord unpack(const Slot& slot) const REQUIRES(mutex_);

  Listener* listener_ = nullptr;
  std::vector<async::EventLoop*> loops_;
  mutable Mutex mutex_;
  std::vector<Slot> slots_ GUARDED_BY(mutex_);  // number N is at (N - 1) % kRecordsMax
  std::unique_ptr<char[]> text_ GUARDED_BY(mutex_);
  uint64_t text_end_ GUARDED_BY(mutex_) = 0;
  std::atomic<uint64_t> last_{0};            // changed under mutex_
  uint64_t gone_ GUARDED_BY(mutex_) = 0;     // records up to this one are not kept
  uint64_t cleared_ GUARDED_BY(mutex_) = 0;  // and up to this one nobody misses them
};

// Who a request says that it comes from, in whichever place; a view of the head.
[[nodiscard]] std::string_view claimed_access_key(const http::RequestHead& head) noexcept;

}  // namespace strata::front
