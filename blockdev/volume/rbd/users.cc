// Encodes the users.ID row, and implements the methods of RbdVolumes that change it.
#include "blockdev/volume/rbd/users.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "blockdev/volume/rbd/volumes.h"
#include "blockdev/volume/rbd/writer_lock.h"
#include "common/base/log.h"

namespace strata::rbd {
namespace {

// An unresponsive server may only be slow, so it is dropped only when the row has this many users.
constexpr size_t kCrowdedRow = 16;

}  // namespace

std::string encode_users(const Users& users) {
  std::string out = fmt::format("{} {}\n", users.changes, users.evictions);
  for (const Users::Server& one : users.servers) {
    out += fmt::format("{} {}\n", one.client, one.host);
  }
  return out;
}

Users decode_users(const std::string& row) {
  Users out;
  std::istringstream in(row);
  in >> out.changes >> out.evictions;
  for (Users::Server one; in >> one.client && std::getline(in >> std::ws, one.host);) {
    out.servers.push_back(one);
  }
  return out;
}

Status RbdVolumes::enter_as_user(const Session& at, const std::string& volume_id, Image& image) {
  const uint64_t own = at.connection->pool().cluster().number();
  Status entered = at.records->change_users(volume_id, [&](Users& users) {
    if (users.servers.size() >= kCrowdedRow) {
      const MutexLock lock(mutex_);
      std::erase_if(users.servers,
                    [&](const auto& one) REQUIRES(mutex_) { return dead_.contains(one.client); });
    }
    users.servers.push_back({own, host_name()});
  });
  // A full pool must stay readable. A removal still sees from the image that it is open.
  if (!entered.ok()) return entered.error().code == Code::kNoSpace ? Status() : entered;
  image.after_close([records = at.records, connection = at.connection, volume_id, own] {
    if (connection->lost()) return;
    const Status left = records->change_users(volume_id, [&](Users& users) {
      const auto found = std::ranges::find(users.servers, own, &Users::Server::client);
      if (found != users.servers.end()) users.servers.erase(found);
    });
    if (left.ok() || left.error().code == Code::kNotFound) return;
    log::warning("volume.user_left", {{"id", volume_id}, {"error", left.error().message}});
  });
  return {};
}

Status RbdVolumes::claim(const volume::ClusterVolume& volume) {
  return session().records->change_users(volume.metadata.id, [](Users&) {});
}

Status RbdVolumes::evict(const volume::ClusterVolume& volume) {
  TRY(session().records->change_users(volume.metadata.id, [](Users& users) { ++users.evictions; }));
  announce();
  return {};
}

}  // namespace strata::rbd
