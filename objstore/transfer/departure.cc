// Reads, writes and broadcasts the cutover marker.
#include "objstore/transfer/departure.h"

#include <utility>

#include "common/base/log.h"

namespace strata::transfer {
namespace {

// The payload is the migration's destination; an empty one only asks peers to reread the marker.
constexpr const char* kMoveTopic = "move";

}  // namespace

Departure::~Departure() {
  if (replica::Gateways* const others = ground_.store.gateways()) {
    others->answer(kMoveTopic, nullptr);
  }
}

Status Departure::open() {
  // Subscribe first, so that a marker written after the read is not missed.
  if (replica::Gateways* const others = ground_.store.gateways()) {
    others->answer(kMoveTopic, [this](std::string text) { return hear(std::move(text)); });
  }
  Status read = refresh(true);
  // Without replication the marker may be on a missing drive; the other drives still serve.
  const bool away = !read.ok() && read.error().reason == replica::kReasonTooFewDrives;
  return away && ground_.store.gateways() == nullptr ? Status() : read;
}

std::optional<Leaving> Departure::now() const {
  const MutexLock lock(mutex_);
  return mark_;
}

Status Departure::refresh(bool always) {
  return always || stale_ ? ground_.loops.run(follow()) : Status();
}

void Departure::take_up(uint64_t reading, std::optional<Leaving> mark) {
  const MutexLock lock(mutex_);
  if (reading < taken_up_) return;
  taken_up_ = reading;
  mark_ = std::move(mark);
  ground_.store.refuse_changes(mark_.has_value());
  ground_.refuse(mark_.has_value());
}

async::Task<Status> Departure::follow() {
  const uint64_t reading = ++readings_;
  stale_ = false;
  Result<std::optional<Leaving>> mark = co_await read_leaving(ground_.store);
  if (!mark.ok()) {
    stale_ = true;
    co_return mark.error();
  }
  take_up(reading, std::move(*mark));
  co_return Status();
}

async::Task<void> Departure::hear(std::string text) {
  const Status read = co_await follow();
  if (text.empty()) co_return;
  if (!read.ok()) take_up(++readings_, Leaving{.to = std::move(text)});
  std::function<Status()> settle = ground_.settle;
  const Status settled = co_await ground_.pool.run(std::move(settle));
  if (!settled.ok()) log::error("move.not_settled", {{"error", settled.error().to_string()}});
}

Result<std::optional<Leaving>> Departure::change(const std::optional<Leaving>& before,
                                                 std::optional<Leaving> next) {
  const MutexLock one_change(changing_);
  Error raced(Code::kConflict, "the move was cancelled or ended meanwhile");
  if (now() != before) return raced;
  const Status written = ground_.loops.run(write_leaving(ground_.store, before, std::move(next)));
  // A commit that failed may have happened.
  TRY(refresh(true));
  if (written.ok()) return now();
  return written.error().reason == replica::kReasonRaced ? raced : written.error();
}

Status Departure::settle() {
  const std::optional<Leaving> mark = now();
  if (replica::Gateways* const others = ground_.store.gateways()) {
    TRY(ground_.loops.run(others->call(kMoveTopic, mark ? mark->to : std::string())));
  }
  return mark ? ground_.settle() : Status();
}

}  // namespace strata::transfer
