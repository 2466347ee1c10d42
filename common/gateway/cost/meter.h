// Meter: counts billable requests by bucket and operation since the last mark().
//
// Thread rule: any thread.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/gateway/cost/outcome.h"
#include "common/gateway/journal.h"
#include "common/gateway/operation.h"
#include "common/runtime/io/clock.h"

namespace strata::cost {

// The row that collects all buckets beyond the limits. Not a valid bucket name.
inline constexpr std::string_view kOtherBuckets = "(others)";
inline constexpr size_t kNamedBucketsMax = 1000;

// Requests that are billed alike. The views have static storage.
struct Tally {
  std::string_view api;
  std::string_view operation;
  std::string_view storage_class;  // empty: the standard one
  gateway::PriceClass price = gateway::PriceClass::kFree;
  std::array<uint64_t, kOutcomes> requests{};  // by Outcome
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;
  uint64_t bytes_served = 0;     // the part of bytes_out sent for successful requests
  uint64_t bytes_retrieved = 0;  // of objects outside the standard class
};

struct Reading {
  io::WallTime since{};
  io::WallTime now{};
  // The key "" holds requests that name no bucket. An operation may have several tallies.
  std::map<std::string, std::vector<Tally>, std::less<>> buckets;
};

class Meter final : public gateway::Journal::Listener {
 public:
  // Registers as the journal's listener. The journal and the clock outlive this.
  Meter(gateway::Journal& journal, const io::Clock& clock);
  Meter(const Meter&) = delete;
  Meter& operator=(const Meter&) = delete;

  void count(const http::ExchangeRecord& record) noexcept override;

  // read() and mark() call Journal::settle() first, so they block briefly.
  [[nodiscard]] Reading read() const;
  // Resets the counters.
  void mark();

 private:
  [[nodiscard]] Tally& tally_for(std::string_view bucket, const Tally& kind, bool done)
      REQUIRES(mutex_);

  const gateway::Journal& journal_;
  const io::Clock& clock_;
  mutable Mutex mutex_;
  Reading counted_ GUARDED_BY(mutex_);
  size_t tallies_ GUARDED_BY(mutex_) = 0;
  // Caches the previous request's bucket, since the next request usually names it too. May be null.
  decltype(Reading::buckets)::value_type* last_bucket_ GUARDED_BY(mutex_) = nullptr;
};

}  // namespace strata::cost
