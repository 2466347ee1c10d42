// RbdVolumes: the maintenance thread. It handles notifications, reconnects, detects dead peers,
// measures usage and removes images.
#include <algorithm>

#include "blockdev/volume/rbd/volumes.h"
#include "common/base/log.h"

namespace strata::rbd {
namespace {

// Polling interval.
constexpr std::chrono::seconds kMaintenanceInterval{5};
// The interval while a peer is silent: only continuously observed silence counts.
constexpr std::chrono::seconds kSilentPeerInterval{1};
// A round lists all volumes, so it is followed by this pause for each. Changes made meanwhile share
// the next round. Evictions wait for it too, so it lasts kSilentPeerInterval at most.
constexpr std::chrono::microseconds kPausePerVolume{400};
// Interval and batch size for measuring the space usage of volumes.
constexpr std::chrono::seconds kMeasure{30};
constexpr size_t kMeasuredAtOnce = 16;

// Returns whether the image is gone.
bool remove_image(const std::shared_ptr<Connection>& connection, const std::string& id,
                  std::string name, const std::string& volume_id) {
  const RbdFunctions& api = connection->api();
  const std::string hidden = std::string(kRemovedImage) + volume_id;
  // A half-removed image cannot be opened by name, and has no snapshots.
  if (const auto image = Image::open_by_name(connection, name); image.ok()) {
    const auto found = (*image)->id();
    if (!found.ok() || *found != id) return false;
    const auto kept = (*image)->snapshots();
    for (const auto& one : kept.ok() ? *kept : std::vector<volume::ClusterSnapshot>()) {
      (void)(*image)->remove_snapshot(one.name);
    }
    // librbd removes by name, so first rename the image to a name that no new volume takes. A pool
    // that is too full for the rename refuses new volumes too.
    const int renamed =
        name == hidden ? 0 : api.rename(connection->handle(), name.c_str(), hidden.c_str());
    if (renamed < 0 && renamed != -ENOSPC && renamed != -EDQUOT) return false;
    if (renamed >= 0) name = hidden;
  } else if (image.error().code != Code::kNotFound) {
    return false;
  }
  return api.remove(connection->handle(), name.c_str()) >= 0;
}

}  // namespace

void RbdVolumes::run() {
  own_thread_.check();
  auto measured = std::chrono::steady_clock::now() - kMeasure;
  auto last_poll = std::chrono::steady_clock::now();
  UniqueLock lock(mutex_);
  while (!ends_) {
    const bool must_announce = std::exchange(announce_, false);
    const bool news = std::exchange(news_, false);
    lock.unlock();
    renew_session();
    const Session at = session();
    // Notify the local subscriber first.
    {
      const MutexLock calling(calling_);
      if (changed_) changed_();
    }
    if (must_announce) at.notifier->announce();
    if (std::chrono::steady_clock::now() - last_poll >= kMaintenanceInterval) {
      last_poll = std::chrono::steady_clock::now();
      (void)at.connection->check_space();
    }
    disk_connections_.set_drives_full(at.connection->drives_full());
    Duration pause{};
    if (auto known = at.records->list(); known.ok()) {
      pause = kPausePerVolume * std::ssize(known->volumes);
      remove_images(at, *known);
      detect_dead_peers(at, *known);
      const auto now = std::chrono::steady_clock::now();
      if (news || must_announce || now - measured >= kMeasure) {
        measured = now;
        measure_some(at, std::move(known->volumes));
      }
    }
    disk_connections_.close_spare();
    const bool in_doubt = failure_detector_.in_doubt(std::chrono::steady_clock::now());
    const Duration interval = in_doubt ? kSilentPeerInterval : kMaintenanceInterval;
    pause = std::min<Duration>(pause, kSilentPeerInterval);
    lock.lock();
    wanted_.wait_for(lock, pause, [this]() REQUIRES(mutex_) { return ends_; });
    wanted_.wait_for(lock, interval - pause,
                     [this]() REQUIRES(mutex_) { return ends_ || news_ || announce_; });
  }
}

void RbdVolumes::renew_session() {
  Session now = session();
  if (!now.connection->lost() && !now.notifier->broken()) return;
  if (now.connection->lost()) {
    log::error("ceph.fenced",
               {{"pool", pool_},
                {"note", "this gateway was cut off from the cluster, and connects again"}});
    auto made = connect(nullptr);
    if (!made.ok()) {
      return log::warning("ceph.not_connected", {{"error", made.error().to_string()}});
    }
    now = std::move(made).value();
  } else {
    // Keep the connection: peers identify the writer of a volume by its number.
    auto notifier = PeerNotifier::open(now.connection, [this] { on_news(); });
    if (!notifier.ok()) {
      return log::warning("ceph.not_watching", {{"error", notifier.error().to_string()}});
    }
    now.notifier = std::move(notifier).value();
  }
  failure_detector_.reconnected(std::chrono::steady_clock::now());
  // The old session is destroyed after the unlock: it waits for callbacks that take the mutex.
  const MutexLock lock(mutex_);
  std::swap(session_, now);
}

// Peers that have volumes open and do not respond count as dead.
void RbdVolumes::detect_dead_peers(const Session& at, const Records::List& known) {
  const uint64_t own = at.connection->pool().cluster().number();
  std::set<uint64_t> others;
  for (const auto& [id, writer] : known.writers) {
    if (writer.client != own) others.insert(writer.client);
    const bool ended =
        at.connection->pool().cluster().liveness_token().has_ended(writer.liveness_token);
    if (ended && writer.liveness_token != ceph::LivenessToken::kEnded)
      at.records->record_exit(id, writer);
  }
  for (const auto& [id, users] : known.users) {
    for (const Users::Server& one : users.servers) {
      if (one.client != own) others.insert(one.client);
    }
  }
  if (!others.empty()) {
    const auto liveness = probe(others);
    if (!liveness.ok()) return;
    std::erase_if(others,
                  [&](uint64_t client) { return liveness->at(client) == Liveness::kAlive; });
  }
  const MutexLock lock(mutex_);
  dead_ = std::move(others);
}

Result<std::map<uint64_t, Liveness>> RbdVolumes::probe(const std::set<uint64_t>& clients) {
  if (stopping_.load()) return Error(Code::kClosed, "the server stops");
  const SteadyTime asked = std::chrono::steady_clock::now();
  const Result<std::set<uint64_t>> living = session().notifier->live_clients();
  const SteadyTime now = std::chrono::steady_clock::now();
  if (!living.ok()) {
    failure_detector_.probe_lost();
    return living.error();
  }
  std::map<uint64_t, Liveness> liveness;
  for (const uint64_t client : clients) {
    if (living->contains(client)) {
      failure_detector_.answered(client, now);
      liveness[client] = Liveness::kAlive;
    } else {
      liveness[client] =
          failure_detector_.missed(client, asked, now) ? Liveness::kOverdue : Liveness::kSilent;
    }
  }
  return liveness;
}

Peers RbdVolumes::peers() {
  const auto probe_one = [this](uint64_t client) -> Result<Liveness> {
    const auto liveness = probe({client});
    if (liveness.ok()) return liveness->at(client);
    // Nothing is known yet.
    if (liveness.error().code == Code::kTimeout) return Liveness::kSilent;
    return liveness.error();
  };
  return {session().connection->pool().cluster().number(), probe_one, failure_detector_};
}

void RbdVolumes::measure_some(const Session& at, std::vector<volume::ClusterVolume> volumes) {
  std::sort(volumes.begin(), volumes.end(),
            [](const auto& a, const auto& b) { return a.metadata.id < b.metadata.id; });
  const auto next = std::find_if(
      volumes.begin(), volumes.end(),
      [this](const auto& one) REQUIRES(own_thread_) { return one.metadata.id > last_measured_; });
  std::rotate(volumes.begin(), next, volumes.end());
  volumes.resize(std::min(volumes.size(), kMeasuredAtOnce));
  for (const volume::ClusterVolume& volume : volumes) {
    last_measured_ = volume.metadata.id;
    const auto image = Image::open_to_read(at.connection, volume.image);
    {
      const MutexLock lock(mutex_);
      if (image.ok()) {
        missing_.erase(volume.metadata.id);
      } else if (image.error().code == Code::kNotFound) {
        missing_.insert(volume.metadata.id);
      }
    }
    if (!image.ok()) continue;
    const auto data = (*image)->changes("", 0, volume.metadata.size_bytes, false);
    if (!data.ok()) continue;
    uint64_t bytes = 0;
    for (const volume::ByteRange& range : *data) bytes += range.length;
    const MutexLock lock(mutex_);
    allocated_[volume.metadata.id] = bytes;
  }
}

// The server that removed a volume removes its image. Peers step in if that takes long.
void RbdVolumes::remove_images(const Session& at, const Records::List& known) {
  const auto now = std::chrono::steady_clock::now();
  if (known.removed.empty()) removals_since_ = now;
  {
    const MutexLock lock(mutex_);
    if (!std::exchange(removed_, false) && now - removals_since_ < kMeasure) return;
  }
  removals_since_ = now;
  const RbdFunctions& api = at.connection->api();
  size_t count = 256;
  std::vector<rbd_image_spec_t> images(count);
  int result = api.list2(at.connection->handle(), images.data(), &count);
  if (result == -ERANGE) {
    images.resize(count);
    result = api.list2(at.connection->handle(), images.data(), &count);
  }
  if (result < 0) return at.connection->record_result(result);
  std::map<std::string, std::string> gone = known.removed;
  bool again = false;
  for (size_t i = 0; i < count; ++i) {
    const std::string name = images[i].name;
    const auto row = known.removed.find(images[i].id);
    // Older servers only rename the image.
    if (row == known.removed.end() && !name.starts_with(kRemovedImage)) continue;
    const std::string volume_id =
        row == known.removed.end() ? name.substr(kRemovedImage.size()) : row->second;
    const auto needed = at.records->has(volume_id);
    if (needed.ok() && (*needed || remove_image(at.connection, images[i].id, name, volume_id)))
      continue;
    gone.erase(images[i].id);
    again = true;
  }
  for (const auto& [image, volume_id] : gone) (void)at.records->forget(volume_id);
  api.image_spec_list_cleanup(images.data(), count);
  const MutexLock lock(mutex_);
  removed_ = removed_ || again;
}

}  // namespace strata::rbd
