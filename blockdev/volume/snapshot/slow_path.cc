// SlowPath: the thread that marks and opens chunks for held writes, and freezes snapshots.
#include "blockdev/volume/snapshot/slow_path.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "blockdev/volume/snapshot/tracked_queue.h"
#include "common/base/check.h"
#include "common/base/log.h"
#include "common/base/thread.h"

namespace strata::snapshot {
namespace {

// The parts of the ranges whose bits equal `is_set`.
std::vector<ChunkRange> parts_where(const std::vector<ChunkRange>& ranges, const Bitmap& bits,
                                    bool is_set) {
  std::vector<ChunkRange> out;
  for (ChunkRange rest : ranges) {
    while (const auto first = bits.find(rest, is_set)) {
      rest.first = bits.find({*first, rest.end}, !is_set).value_or(rest.end);
      out.push_back({*first, rest.first});
    }
  }
  return out;
}

}  // namespace

SlowPath::SlowPath(TrackedDevice& device, TrackedDevice::Parts& parts)
    : device_(device),
      state_(std::move(parts.state)),
      fetcher_(parts.fetcher),
      reencryptor_(std::move(parts.reencryptor)),
      name_(parts.name),
      copies_(*parts.files, parts.preserved_path, SlabPool::kSlabsMax, parts.memory) {}

SlowPath::~SlowPath() {
  {
    UniqueLock lock(mutex_);
    wake_.wait(lock, [this]() REQUIRES(mutex_) { return fetches_in_flight_ == 0; });
    stopping_ = true;
  }
  wake_.notify_all();
  if (worker_.joinable()) worker_.join();
}

Status SlowPath::start() {
  const bool plain = !state_->tracks() && state_->origin() == nullptr;
  if (plain) return {};
  device_.all_open_.store(false, std::memory_order_release);
  if (const repository::Manifest* origin = state_->origin(); origin != nullptr) {
    CHECK(fetcher_ != nullptr, "a volume that is restored lazily needs a fetcher");
    device_.present_->set_range({0, Bitmap::kBits});
    for (const repository::ManifestEntry& entry : origin->chunks) {
      if (state_->hydrated(entry.index)) continue;
      device_.present_->clear(entry.index);
      // A damaged bitmap page marks all its chunks as changed, but absent ones must stay closed.
      device_.open_->clear(entry.index);
      absent_.fetch_add(1);
    }
    origin_chunks_ = origin->chunks.size();
    device_.hydrating_.store(true, std::memory_order_release);
  }
  return start_worker();
}

Status SlowPath::start_worker() {
  const MutexLock lock(mutex_);
  if (started_) return {};
  std::promise<Status> promise;
  std::future<Status> opened = promise.get_future();
  TRY_ASSIGN(worker_, start_thread("the snapshots of a volume",
                                   [this, promise = std::move(promise)]() mutable {
                                     work(std::move(promise));
                                   }));
  Status ready = opened.get();
  started_ = ready.ok();
  if (!started_) worker_.join();
  return ready;
}

void SlowPath::demand(device::IoRequest& request, uint64_t length, bool write) noexcept {
  post_demand({.request = &request,
               .range = chunks_touched(request.offset, length),
               .length = length,
               .write = write});
}

void SlowPath::post_demand(Demand demand) {
  {
    const MutexLock lock(mutex_);
    demands_.push_back(demand);
  }
  wake_.notify_all();
}

device::IoRequest* SlowPath::take_granted(QueueState& queue_state) noexcept {
  const MutexLock lock(mutex_);
  return std::exchange(queue_state.granted, nullptr);
}

void SlowPath::writes_ended() noexcept {
  // Under the mutex, so the wake-up is not lost between the check of the counts and the wait.
  const MutexLock lock(mutex_);
  wake_.notify_all();
}

void SlowPath::grant(const Demand& demand, const Status& status) noexcept {
  if (demand.waiter != nullptr) {
    demand.waiter->set_value(status);
    return;
  }
  const MutexLock lock(mutex_);
  device::IoRequest& request = *demand.request;
  QueueState& queue_state = *static_cast<QueueState*>(request.state.context);
  request.state.attempts = 0;
  if (!status.ok()) {
    request.state.attempts = demand.write && status.error().code == Code::kNoSpace ? ENOSPC : EIO;
  }
  request.state.next_queued = std::exchange(queue_state.granted, &request);
  // Only the first request in the list signals: the queue takes the list after the signal.
  if (request.state.next_queued != nullptr) return;
  const uint64_t one = 1;
  // The counter stays far below its maximum: the owner reads it back to zero.
  (void)!::write(queue_state.signal.get(), &one, sizeof one);
}

Status SlowPath::run(std::function<Status()> command) {
  TRY(start_worker());
  std::promise<Status> promise;
  std::future<Status> future = promise.get_future();
  {
    const MutexLock lock(mutex_);
    commands_.emplace_back([&promise, &command] { promise.set_value(command()); });
  }
  wake_.notify_all();
  return future.get();
}

void SlowPath::work(std::promise<Status> opened) {
  auto image = BlockingIo::open(*device_.image_);
  if (!image.ok()) return opened.set_value(std::move(image).error());
  // Bind the checker only now: if this thread fails to start up, another one is tried.
  thread_.check();
  image_ = std::move(image).value();
  opened.set_value({});
  for (;;) {
    std::vector<Demand> demands;
    std::deque<std::function<void()>> commands;
    std::vector<Fetched> fetched;
    {
      UniqueLock lock(mutex_);
      wake_.wait(lock, [this]() REQUIRES(mutex_) {
        return stopping_ || !demands_.empty() || !commands_.empty() || !fetched_.empty();
      });
      demands.swap(demands_);
      commands.swap(commands_);
      fetched.swap(fetched_);
      if (stopping_ && demands.empty() && commands.empty() && fetched.empty()) break;
    }
    for (const auto& command : commands) command();
    const bool came = !fetched.empty();
    for (Fetched& one : fetched) take_fetched(std::move(one));
    if (came) {
      demands.insert(demands.begin(), waiting_.begin(), waiting_.end());
      waiting_.clear();
    }
    serve(std::move(demands));
  }
  // If this fails, the chunks are merely fetched again.
  (void)persist_fetched();
  image_.reset();
}

void SlowPath::serve(std::vector<Demand> demands) {
  std::vector<Demand> writes;
  for (const Demand& demand : demands) {
    if (device_.hydrating() && !device_.present_->all(demand.range)) {
      start_fetches(demand.range);
      waiting_.push_back(demand);
    } else if (demand.write) {
      writes.push_back(demand);
    } else {
      grant(demand, {});
    }
  }
  if (!writes.empty()) open_for(writes);
}

void SlowPath::open_for(const std::vector<Demand>& writes) {
  const Status marked = persist_marks(writes);
  if (marked.ok()) return grant_writes(writes);
  log::error("snapshot.open_failed", {{"volume", name_}, {"error", marked.error().message}});
  for (const Demand& demand : writes) grant(demand, marked);
}

// Each mark costs a flush that its writer waits for. If many chunks of a region were written since
// the last instant, the rest probably will be, and marking them together costs one flush. At worst
// the next snapshot reads them needlessly.
ChunkRange SlowPath::widen_to_region(ChunkRange range) const {
  const uint64_t first = range.first / kRegionChunks * kRegionChunks;
  const ChunkRange all{
      first, std::min(first + kRegionChunks, repository::chunks_of(device_.geometry().size_bytes))};
  // Chunks that are not fetched yet must not be marked as changed.
  if (device_.hydrating() || range.end > all.end) return range;
  return device_.marked_->count(all) < kRegionMarkedMin ? range : all;
}

Status SlowPath::persist_marks(const std::vector<Demand>& writes) {
  std::vector<ChunkRange> ranges;
  ranges.reserve(writes.size());
  for (const Demand& demand : writes) ranges.push_back(widen_to_region(demand.range));
  // A chunk that is written to must never be fetched again, whatever happens.
  const bool fresh =
      std::any_of(unpersisted_.begin(), unpersisted_.end(), [&](const ChunkRange& one) {
        return std::any_of(ranges.begin(), ranges.end(), [&](const ChunkRange& range) {
          return one.first < range.end && range.first < one.end;
        });
      });
  if (fresh) TRY(persist_fetched());
  if (state_->tracks()) TRY(state_->mark(ranges));
  for (const ChunkRange& range : ranges) device_.marked_->set_range(range);
  return {};
}

// First grants, as a batch, the writes that need only a few blocks kept; then, one by one, those
// that need whole chunks. A small write can proceed once its chunk is marked and, if its queue had
// no buffer, its blocks are kept.
void SlowPath::grant_writes(const std::vector<Demand>& writes) {
  std::vector<CopySet::BlockRun> runs;
  std::vector<const Demand*> small;
  std::vector<const Demand*> large;
  for (const Demand& demand : writes) {
    const CopySet::Plan plan = copies_.plan(demand.request->offset, demand.length);
    switch (plan.keep) {
      case CopySet::Keep::kNothing:
        device_.open_->set_range(demand.range);
        grant(demand, {});
        break;
      case CopySet::Keep::kBlocks:
        if (plan.run.count > 0) runs.push_back(plan.run);
        small.push_back(&demand);
        break;
      case CopySet::Keep::kChunk:
        large.push_back(&demand);
        break;
    }
  }
  copies_.keep_blocks(runs, *image_);
  for (const Demand* demand : small) grant(*demand, {});
  for (const Demand* demand : large) {
    copies_.preserve(demand->range, *image_);
    device_.open_->set_range(demand->range);
    grant(*demand, {});
  }
}

Status SlowPath::begin_snapshot(bool whole, ConsistencyGroup* common) {
  return run([this, whole, common]() -> Status {
    thread_.check();
    TRY(state_->prepare_snapshot());
    Status frozen = freeze(whole, common);
    if (!frozen.ok()) (void)state_->abandon_snapshot();
    return frozen;
  });
}

bool SlowPath::drained() {
  const MutexLock lock(device_.queue_states_mutex_);
  return std::all_of(device_.queue_states_.begin(), device_.queue_states_.end(),
                     [](const QueueState* queue_state) {
                       return queue_state->writing.load(std::memory_order_seq_cst) == 0;
                     });
}

Status SlowPath::freeze(bool whole, ConsistencyGroup* common) {
  device_.writes_paused_.store(true, std::memory_order_seq_cst);
  bool quiet = false;
  {
    UniqueLock lock(mutex_);
    quiet = wake_.wait_for(lock, kDrainTimeout, [this] { return drained(); });
  }
  Status begun;
  if (quiet && common != nullptr &&
      !common->quiesced.arrive_and_wait(Deadline::after(kGroupBarrierTimeout))) {
    begun = Error(Code::kTimeout, "the volumes could not be held still together; try again");
  } else if (quiet) {
    state_->switch_generation();
    begun = copies_.begin(whole ? nullptr : state_->frozen(), device_.geometry().size_bytes);
    close_all();
  } else {
    begun = Error(Code::kTimeout, fmt::format("the writes of the volume did not end within {} s; "
                                              "is its disk all right?",
                                              kDrainTimeout.count()));
  }
  device_.writes_paused_.store(false, std::memory_order_seq_cst);
  return begun;
}

void SlowPath::close_all() noexcept {
  device_.open_->clear_all();
  device_.marked_->clear_all();
  device_.all_open_.store(false, std::memory_order_seq_cst);
}

Status SlowPath::finish_snapshot(SnapshotReference base) {
  return run([this, &base]() -> Status {
    copies_.end();
    return state_->finish_snapshot(std::move(base));
  });
}

Status SlowPath::abandon_snapshot() {
  return run([this]() -> Status {
    copies_.end();
    Status abandoned = state_->abandon_snapshot();
    // Chunks that are still closed are opened when they are written to.
    if (!state_->tracks() && !device_.hydrating()) {
      device_.all_open_.store(true, std::memory_order_release);
    }
    return abandoned;
  });
}

Tracking SlowPath::tracking() {
  Tracking out;
  (void)run([this, &out] {
    out = state_->tracking();
    return Status();
  });
  return out;
}

Status SlowPath::mark_changed(const std::vector<uint32_t>& indexes) {
  if (indexes.empty()) return {};
  std::vector<ChunkRange> ranges;
  ranges.reserve(indexes.size());
  for (const uint64_t chunk : indexes) ranges.push_back({chunk, chunk + 1});
  return run([this, &ranges] { return state_->mark(ranges); });
}

std::vector<uint64_t> SlowPath::absent_and_marked() {
  std::vector<uint64_t> out;
  (void)run([this, &out] {
    for (auto chunk = next_absent(0); chunk; chunk = next_absent(*chunk + 1)) {
      if (state_->tracks() && state_->marks().test(*chunk)) out.push_back(*chunk);
    }
    return Status();
  });
  return out;
}

Result<SlowPath::Unchanged> SlowPath::unchanged(ChunkRange range) {
  Unchanged out;
  const auto collect = [this, range, &out] {
    if (!state_->tracking().base || !state_->tracks()) return Status();
    out.base_id = state_->tracking().base->id;
    out.present = parts_where({range}, state_->marks(), false);
    // During a snapshot, the earlier changes are in the frozen generation.
    if (frozen() != nullptr) out.present = parts_where(out.present, *frozen(), false);
    if (device_.hydrating()) {
      out.absent = parts_where(out.present, *device_.present_, false);
      out.present = parts_where(out.present, *device_.present_, true);
    }
    return Status();
  };
  TRY(run(collect));
  return out;
}

}  // namespace strata::snapshot
