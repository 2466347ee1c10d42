// The threads of run_chunk_workers, and the claim renewal while they run.
#include "blockdev/volume/snapshot/chunk_workers.h"

#include <algorithm>
#include <atomic>

#include "blockdev/volume/snapshot/blocking_io.h"
#include "blockdev/volume/snapshot/repository/claims.h"
#include "common/runtime/worker/job_queue.h"

namespace strata::snapshot {

Status run_chunk_workers(size_t count, const std::function<Result<ChunkWork>()>& make_work,
                         const std::function<Status()>& renew, size_t threads) {
  if (count == 0) return {};
  std::atomic<size_t> next{0};
  std::atomic<bool> failed{false};
  Status outcome;  // written by the thread that sets `failed`
  const auto report = [&](const Status& done) {
    if (!done.ok() && !failed.exchange(true)) outcome = done;
  };
  const auto take_items = [&]() -> Status {
    TRY_ASSIGN(const ChunkWork work, make_work());
    TRY_ASSIGN(ChunkBuffer buffer, ChunkBuffer::create());
    for (size_t item = next++; item < count && !failed; item = next++) {
      TRY(work(item, buffer.bytes()));
    }
    return {};
  };
  worker::JobQueue renewals("renewing claims");
  TRY(renewals.every(repository::kClaimRenewal, [&] { report(renew()); }));
  worker::JobQueue copies("copying chunks", threads);
  for (size_t i = 0; i < std::min(threads, count); ++i) {
    TRY(copies.post([&] { report(take_items()); }));
  }
  copies.stop();
  renewals.stop();
  return outcome;
}

}  // namespace strata::snapshot
