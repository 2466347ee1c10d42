// Reads, writes and broadcasts the cutover marker.
#include "objstore/services/migration/cutover_fence.h"

#include <utility>

#include "common/base/log.h"

namespace strata::migration {
namespace {

// The payload is the migration's destination; an empty one only asks peers to reread the marker.
constexpr const char* kMoveTopic = "move";

}  // namespace

CutoverFence::~CutoverFence() {
  deps_.store.peers().subscribe(kMoveTopic, nullptr);
}

Status CutoverFence::open() {
  // Subscribe first, so that a marker written after the read is not missed.
  deps_.store.peers().subscribe(kMoveTopic,
                                [this](std::string text) { return on_broadcast(std::move(text)); });
  Status read = refresh(true);
  // Without replication the marker may be on a missing drive; the other drives still serve.
  const bool away = !read.ok() && read.error().reason == store::kReasonTooFewDrives;
  return away && deps_.store.coordinator() == nullptr ? Status() : read;
}

std::optional<CutoverMarker> CutoverFence::now() const {
  const MutexLock lock(mutex_);
  return mark_;
}

Status CutoverFence::refresh(bool always) {
  return always || stale_ ? deps_.loops.run(follow()) : Status();
}

void CutoverFence::apply_marker(uint64_t reading, std::optional<CutoverMarker> mark) {
  const MutexLock lock(mutex_);
  if (reading < last_applied_) return;
  last_applied_ = reading;
  mark_ = std::move(mark);
  deps_.store.refuse_changes(mark_.has_value());
  deps_.refuse(mark_.has_value());
}

async::Task<Status> CutoverFence::follow() {
  const uint64_t reading = ++readings_;
  stale_ = false;
  Result<std::optional<CutoverMarker>> mark = co_await read_cutover_marker(deps_.store);
  if (!mark.ok()) {
    stale_ = true;
    co_return mark.error();
  }
  apply_marker(reading, std::move(*mark));
  co_return Status();
}

async::Task<void> CutoverFence::on_broadcast(std::string text) {
  const Status read = co_await follow();
  if (text.empty()) co_return;
  if (!read.ok()) apply_marker(++readings_, CutoverMarker{.to = std::move(text)});
  std::function<Status()> settle = deps_.settle;
  const Status settled = co_await deps_.pool.run(std::move(settle));
  if (!settled.ok()) log::error("move.not_settled", {{"error", settled.error().to_string()}});
}

Result<std::optional<CutoverMarker>> CutoverFence::change(
    const std::optional<CutoverMarker>& before, std::optional<CutoverMarker> next) {
  const MutexLock one_change(changing_);
  Error raced(Code::kConflict, "the move was cancelled or ended meanwhile");
  if (now() != before) return raced;
  const Status written =
      deps_.loops.run(write_cutover_marker(deps_.store, before, std::move(next)));
  // A commit that failed may have happened.
  TRY(refresh(true));
  if (written.ok()) return now();
  return written.error().reason == store::kReasonRaced ? raced : written.error();
}

Status CutoverFence::settle() {
  const std::optional<CutoverMarker> mark = now();
  TRY(deps_.loops.run(deps_.store.peers().call(kMoveTopic, mark ? mark->to : std::string())));
  return mark ? deps_.settle() : Status();
}

}  // namespace strata::migration
