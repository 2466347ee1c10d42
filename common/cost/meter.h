// Meter: the requests since a mark, added up by bucket and operation.
//
// Thread rule: any thread.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/cost/price_class.h"
#include "common/front/journal.h"
#include "common/io/clock.h"

namespace strata::cost {

// Of the row that has what is beyond the bounds. No bucket is called so.
inline constexpr std::string_view kOtherBuckets = "(others)";
inline constexpr size_t kNamedBucketsMax = 1000;

// Requests that are billed alike. The views are of static storage.
struct Tally {
  std::string_view api;
  std::string_view operation;
  std::string_view storage_class;  // empty: the standard one
  Manner manner = Manner::kGet;
  std::array<uint64_t, kOutcomes> requests{};  // by Outcome
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;
  uint64_t bytes_served = 0;     // of bytes_out: for requests that were done
  uint64_t bytes_retrieved = 0;  // of objects outside the standard class
};

struct Reading {
  io::WallTime since{};
  io::WallTime now{};
  // "": requests that name no bucket. Several tallies may be of one operation.
  std::map<std::string, std::vector<Tally>, std::less<>> buckets;
};

class Meter final : public front::Journal::Listener {
 public:
  // Listens to the journal from now on. Both outlive this.
  Meter(front::Journal& journal, const io::Clock& clock);
  Meter(const Meter&) = delete;
  Meter& operator=(const Meter&) = delete;

  void count(const http::ExchangeRecord& record) noexcept override;

  // Both settle the journal first, so they block for a moment.
  [[nodiscard]] Reading read() const;
  // Counts anew from now.
  void mark();

 private:
  [[nodiscard]] Tally& tally_for(std::string_view bucket, const Tally& kind, bool done)
      REQUIRES(mutex_);

  const front::Journal& journal_;
  const io::Clock& clock_;
  mutable Mutex mutex_;
  Reading counted_ GUARDED_BY(mutex_);
  size_t tallies_ GUARDED_BY(mutex_) = 0;
  // Of the request before, which mostly names the same; null: none.
  decltype(Reading::buckets)::value_type* last_bucket_ GUARDED_BY(mutex_) = nullptr;
};

}  // namespace strata::cost
