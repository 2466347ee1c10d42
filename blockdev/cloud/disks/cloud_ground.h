// What volumes and snapshots of the clouds' APIs stand on.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "blockdev/cloud/disks/cloud_note.h"
#include "blockdev/exports/instances.h"
#include "blockdev/exports/volume_service.h"
#include "blockdev/snapshot/service.h"
#include "blockdev/snapshot/uploads.h"
#include "blockdev/volume/catalog.h"
#include "common/base/random.h"
#include "common/io/clock.h"
#include "common/io/file_system.h"
#include "common/worker/crew.h"

namespace strata::cloud {

// Where the snapshots are.
[[nodiscard]] inline std::string own_place_name() {
  return std::string(snapshot::kOwnPlace);
}

// What the server does for them outside the block half. From any thread that may block.
struct CloudHelp {
  // The name of the master key that an id, alias or ARN means, which is there afterwards.
  std::function<Result<std::string>(const std::string& key)> master_key{};
  // Makes a volume a block device of this host, and tells its path; link: its name in
  // /dev/disk/by-id. And takes that back.
  std::function<Result<std::string>(const std::string& volume, const std::string& link,
                                    bool read_only)>
      attach{};
  std::function<Status(const std::string& volume, const std::string& link)> detach{};
};

// All that is referred to outlives who has this.
struct CloudGround {
  volume::Catalog& catalog;
  snapshot::SnapshotService& snapshots;
  snapshot::SnapshotUploads& uploads;
  worker::Crew& crew;
  io::FileSystem& files;
  const io::Clock& clock;
  RandomSource& random;  // safe from any thread
  std::string data;      // the server's folder
  std::string host;      // the server's id
  std::string owner;     // account of the server's own keys
  exports::VolumeService volumes;
  CloudHelp help;
  // Other machines, and the volumes that are kept for them.
  exports::Instances& instances;
  // Closes the NBD connections to the volume of that name, without waiting for that.
  std::function<void(const std::string& volume)> disconnect;

  // How long states that pass by themselves are shown, as "creating": what they announce is done
  // already, but clients meet them on AWS. 0: never. Nothing waits for them, they follow from the
  // time.
  std::chrono::milliseconds state_delay{0};

  // The servers that share volumes and snapshots with this one.
  [[nodiscard]] worker::Peers& peers() const noexcept { return snapshots.peers(); }
  // Percent of such a state that is past, when it began then; 100: all.
  [[nodiscard]] unsigned percent_past(int64_t began_ms) const;
  [[nodiscard]] bool is_passing(int64_t began_ms) const { return percent_past(began_ms) < 100; }
  // The instance that is this host. The server's id has 16 digits, an instance's 17.
  [[nodiscard]] std::string host_instance() const { return "i-0" + host; }
  // The account of what has this note, or none.
  [[nodiscard]] const std::string& owner_of(const CloudNote& note) const noexcept {
    return note.owner.empty() ? owner : note.owner;
  }
  [[nodiscard]] int64_t now_ms() const { return clock.wall_now().time_since_epoch().count(); }
  // 32 hexadecimal digits.
  [[nodiscard]] std::string random_id() const;
  // A worker begins now; one that is paused is so because somebody wants it.
  void hurry(const char* worker) const;
};

}  // namespace strata::cloud
