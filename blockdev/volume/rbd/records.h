// Records: the metadata of a pool's volumes, stored as omap rows of one RADOS object.
//
//   volume.ID   "image IMAGE-ID\n", then the text of docs/internals/volume-format.md
//   name.NAME   ID: no two volumes have one name, whichever servers make them
//   writer.ID   "ADDRESS CLIENT HOST [LIVENESS-TOKEN]": the server that writes to it, or did last
//   users.ID    the servers that have it open (users.h)
//   removed.ID  IMAGE-ID: the volume is gone, and its image is still to be removed
//
// Every change is one operation of the cluster's on all the rows that it needs, and is refused if a
// peer came first.
//
// Thread rule: from any thread; every call waits for the cluster.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/volume/cluster_volumes.h"
#include "blockdev/volume/rbd/connection.h"
#include "blockdev/volume/rbd/users.h"

namespace strata::rbd {

inline constexpr const char* kRecordsObject = "strata.volumes";

struct WriterRecord {
  std::string address;  // as locks name it
  uint64_t client = 0;  // Cluster::number() under which its server responds to probes
  std::string host;
  std::string liveness_token = {};  // the text of a ceph::LivenessToken, or its kEnded
};

class Records {
 public:
  using Rows = std::map<std::string, std::string>;

  explicit Records(std::shared_ptr<Connection> connection) : connection_(std::move(connection)) {}
  // Makes the object if it is missing.
  [[nodiscard]] Status open();

  struct List {
    std::map<std::string, std::string> removed;  // ids of volumes, by the ids of their images
    std::vector<volume::ClusterVolume> volumes;
    std::map<std::string, WriterRecord> writers;  // by the volume's id
    std::map<std::string, Users> users;           // the same
  };
  // Unreadable rows are logged and skipped.
  [[nodiscard]] Result<List> list();
  // Only the volume whose id begins with these digits.
  [[nodiscard]] Result<List> find(const std::string& volume_id);
  // Empty if no volume has the name.
  [[nodiscard]] Result<std::string> id_of(const std::string& name);
  [[nodiscard]] Result<bool> has(const std::string& volume_id);
  // kAlreadyExists if the name or the id is taken.
  [[nodiscard]] Status add(const volume::ClusterVolume& volume);
  // kConflict if the record is not what `volume` says.
  [[nodiscard]] Status change(const volume::ClusterVolume& volume, const volume::Metadata& now);
  // Like change(), and also kConflict if the volume's users have changed.
  [[nodiscard]] Status remove(const volume::ClusterVolume& volume);
  // kNotFound if the volume is gone. `edit` runs again after a peer's concurrent write.
  [[nodiscard]] Status change_users(const std::string& volume_id,
                                    const std::function<void(Users& users)>& edit);

  // Call once the image of a removed volume is deleted.
  [[nodiscard]] Status forget(const std::string& volume_id);

  [[nodiscard]] Result<std::optional<WriterRecord>> writer(const std::string& volume_id);
  [[nodiscard]] Status set_writer(const std::string& volume_id, const WriterRecord& writer);
  // Records, for peers on other hosts, that the writer's process has exited. No effect if the
  // writer has changed.
  void record_exit(const std::string& volume_id, const WriterRecord& writer);
  [[nodiscard]] Status clear_writer(const std::string& volume_id);

 private:
  // expected: the values that rows must have; "" for an absent row. -ECANCELED on a mismatch.
  [[nodiscard]] int write(const Rows& expected, const Rows& set,
                          const std::vector<std::string>& removed);
  [[nodiscard]] Result<Rows> read(const std::string& prefix, bool first_only = false);
  [[nodiscard]] static List parse(const Rows& rows);

  const std::shared_ptr<Connection> connection_;
};

}  // namespace strata::rbd
