// RecentDeletions: the queues that were deleted in the last minute. They are in the store, so that
// peers and a restarted server know them too.
//
// Thread rule: any loop.
#pragma once

#include "common/runtime/async/key_mutex.h"
#include "common/runtime/io/clock.h"
#include "objstore/services/queues/named_rows.h"

namespace strata::queues {

// Whether SQS's wait of 60 s after a purge or a deletion still lasts.
[[nodiscard]] bool is_within_a_minute(const io::Clock& clock, int64_t then_ms);

class RecentDeletions {
 public:
  // Both outlive this.
  RecentDeletions(store::Store& store, const io::Clock& clock)
      : rows_(make_named_rows(store, RowKind::kDeletion)), clock_(clock) {}

  [[nodiscard]] async::Task<Status> add(std::string arn);
  [[nodiscard]] async::Task<Result<bool>> has(std::string arn);
  // Frees the rows of older deletions.
  [[nodiscard]] async::Task<Status> expire() { return remove(true); }
  [[nodiscard]] async::Task<Status> wipe() { return remove(false); }

 private:
  [[nodiscard]] bool is_recent(const std::string& value) const;
  [[nodiscard]] async::Task<Status> remove(bool keeps_recent);

  const std::unique_ptr<records::RecordStore> rows_;
  const io::Clock& clock_;
  async::KeyMutex removing_{1};  // so that a wipe loses no race against expire()
};

}  // namespace strata::queues
