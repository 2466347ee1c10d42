// CollectQueue: the file format and the scheduling of passes.
#include "blockdev/volume/snapshot/collect_queue.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/volume/record_text.h"
#include "blockdev/volume/snapshot/tracking.h"
#include "common/base/log.h"

namespace strata::snapshot {
namespace {

constexpr uint64_t kQueueFileBytesMax = 4 * kMiB;

std::string queue_file(std::string_view lines) {
  const std::string text = fmt::format("strata-snapshot-gc 1\n{}", lines);
  return fmt::format("{}xxh3 {}\n", text, volume::checksum_text(text));
}

}  // namespace

CollectQueue::CollectQueue(io::FileSystem& files, std::string path)
    : files_(files), path_(std::move(path)) {
  if (!path_.empty()) load();
}

void CollectQueue::load() {
  const auto file = io::read_file(files_, path_, kQueueFileBytesMax);
  if (!file.ok() && file.error().code == Code::kNotFound) return;
  const std::string_view text = file.ok() ? as_text(*file) : std::string_view();
  std::string_view lines = text.substr(text.find('\n') + 1);
  lines = lines.substr(0, lines.rfind("xxh3 "));
  if (queue_file(lines) != text) {
    log::warning(
        "snapshot.gc_queue_unreadable",
        {{"path", path_}, {"advice", "run `strata snapshot gc --from` for each repository"}});
    return;
  }
  const MutexLock lock(mutex_);
  saved_ = lines;
  while (const auto location = volume::take_value(lines, "place")) {
    Pass& pass = entries_[std::string(*location)].pass;
    pass.requests = 1;
    pass.after_restart = true;
    while (lines.starts_with("release ")) {
      const auto id = volume::take_value(lines, "release");
      if (!id) return;
      pass.released.emplace(*id);
    }
  }
}

void CollectQueue::save() {
  std::erase_if(entries_, [](const auto& one) {
    return one.second.users.empty() && one.second.pass.requests == 0;
  });
  std::string lines;
  for (const auto& [location, entry] : entries_) {
    // The server's own repository is collected at every start anyway.
    if (location == kOwnLocation && entry.pass.released.empty()) continue;
    lines += fmt::format("place {}\n", location);
    for (const std::string& id : entry.pass.released) lines += fmt::format("release {}\n", id);
  }
  if (path_.empty() || lines == saved_) return;
  const Status written = io::write_file_atomic(files_, path_, as_bytes(queue_file(lines)));
  if (written.ok()) {
    saved_ = std::move(lines);
  } else {
    log::warning("snapshot.gc_queue_not_saved", {{"error", written.error().message}});
  }
}

void CollectQueue::begin_use(const std::string& location, const std::string& id) {
  const MutexLock lock(mutex_);
  entries_[location].users.insert(id);
  save();
}

void CollectQueue::end_use(const std::string& location, const std::string& id) {
  const MutexLock lock(mutex_);
  entries_[location].users.erase(id);
  save();
}

void CollectQueue::release(const std::string& volume_id) {
  const MutexLock lock(mutex_);
  for (auto& [location, entry] : entries_) {
    if (entry.users.erase(volume_id) == 0) continue;
    entry.pass.released.insert(volume_id);
    ++entry.pass.requests;
    entry.due = {};
  }
  save();
}

void CollectQueue::request(const std::string& location) {
  const MutexLock lock(mutex_);
  Entry& entry = entries_[location];
  ++entry.pass.requests;
  entry.due = {};
  save();
}

void CollectQueue::forget_own() {
  const MutexLock lock(mutex_);
  // Only a remote location has a query string.
  std::erase_if(entries_, [](const auto& one) { return one.first.find('?') == std::string::npos; });
  save();
}

CollectQueue::Pass CollectQueue::pending(const std::string& location) {
  const MutexLock lock(mutex_);
  const auto found = entries_.find(location);
  Pass out = found == entries_.end() ? Pass{} : found->second.pass;
  out.location = location;
  return out;
}

std::optional<CollectQueue::Pass> CollectQueue::next(SteadyTime now) {
  const MutexLock lock(mutex_);
  std::optional<Pass> out;
  SteadyTime earliest = now;
  for (const auto& [location, entry] : entries_) {
    if (entry.pass.requests == 0 || entry.due > earliest) continue;
    earliest = entry.due;
    out = entry.pass;
    out->location = location;
  }
  return out;
}

void CollectQueue::finish(const Pass& pass) {
  const MutexLock lock(mutex_);
  Entry& entry = entries_[pass.location];
  entry.pass.requests -= std::min(pass.requests, entry.pass.requests);
  entry.pass.after_restart = false;
  entry.pass.failures = 0;
  for (const std::string& id : pass.released) entry.pass.released.erase(id);
  save();
}

void CollectQueue::postpone(const Pass& pass, SteadyTime until) {
  const MutexLock lock(mutex_);
  Entry& entry = entries_[pass.location];
  entry.pass.failures = pass.failures;
  entry.due = until;
}

}  // namespace strata::snapshot
