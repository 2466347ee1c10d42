// VhostExports: manages the volumes served to virtual machines, with one vhost-user server each.
// They are recorded in the data folder, so that a restarted server serves waiting machines again.
//
// The list is DATA/vhost-user.json, replaced as a whole:
//
//   {"version": 1, "exports": [{"volume": "db", "socket": "/run/db.sock", "queues": 1,
//                               "read_only": false, "token": "0123..."}]}
//
// The token names the export as the volume's writer: one machine writes, and other writers are
// refused. A list of a newer version is not touched.
//
// Thread rule: opened, started and stopped by one thread; all else from any thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "blockdev/export/vhost_user/server.h"
#include "blockdev/volume/catalog.h"
#include "common/base/codec/json_fields.h"
#include "common/base/metrics/metrics.h"
#include "common/base/mutex.h"
#include "common/base/random.h"
#include "common/runtime/io/file_system.h"

namespace strata::exports {

inline constexpr size_t kVhostExportsMax = 256;

struct VhostExport {
  std::string volume = {};
  std::string socket = {};                         // an absolute path
  uint32_t queues = vhost_user::kServerQueuesMax;  // that the machine may have
  bool read_only = false;
  std::string token = {};
  // Runtime status; not stored.
  bool connected = false;
  std::string problem = {};  // why it is not served
  JSON_FIELDS(VhostExport, required(volume), required(socket), required(queues),
              required(read_only), required(token))
};

class VhostExports {
 public:
  // The dependencies must outlive this.
  struct Deps {
    io::FileSystem& files;
    volume::Catalog& catalog;
    device::ExportTable& exports;
    metrics::Registry& registry;
    RandomSource& random;
    MemoryAccount* memory = nullptr;  // or null
  };
  // Reads the list. One that is damaged is quarantined (common/runtime/io/quarantine.h).
  [[nodiscard]] static Result<std::unique_ptr<VhostExports>> open(const Deps& deps,
                                                                  const std::string& data);
  ~VhostExports();
  VhostExports(const VhostExports&) = delete;
  VhostExports& operator=(const VhostExports&) = delete;

  // Serves what is on the list. One that cannot be served is logged, and stays on the list.
  void start();
  void stop(Deadline deadline);

  // Starts serving the volume at the socket. Repeating an existing export changes nothing;
  // kConflict if the socket serves something else or the volume has a writing export already.
  [[nodiscard]] Result<VhostExport> add(VhostExport wanted);
  // Ends all exports of the volume, or the one at the socket. kNotFound if there is none; kConflict
  // while a machine is connected, unless `in_use` is set.
  [[nodiscard]] Status remove(const std::string& volume, const std::string& socket, bool in_use);
  [[nodiscard]] std::vector<VhostExport> list() const;
  [[nodiscard]] bool has(const std::string& volume) const;
  // Tells the virtual machine that the volume was resized.
  void refresh(const std::string& volume);

 private:
  struct Entry {
    VhostExport settings;
    std::unique_ptr<vhost_user::Server> server;
  };
  VhostExports(const Deps& deps, std::string path) : deps_(deps), path_(std::move(path)) {}
  [[nodiscard]] Status save() const REQUIRES(mutex_);
  [[nodiscard]] Status serve(Entry& entry) const REQUIRES(mutex_);

  const Deps deps_;
  const std::string path_;
  mutable Mutex mutex_;
  std::vector<Entry> entries_ GUARDED_BY(mutex_);
  bool stopped_ GUARDED_BY(mutex_) = false;
};

}  // namespace strata::exports
