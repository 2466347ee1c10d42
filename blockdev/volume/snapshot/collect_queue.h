// CollectQueue: the repositories in which this server has garbage to collect, or would leave some
// if it crashed now. It is stored in a file (docs/internals/snapshot-format.md), so the work
// continues after a restart. Losing the file leaks space, but never loses data.
//
// Thread rule: from any thread; changes block on the file.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/runtime/io/file_system.h"

namespace strata::snapshot {

class CollectQueue {
 public:
  struct Pass {
    std::string location;
    uint64_t requests = 0;           // that this pass covers
    bool after_restart = false;      // claims of the previous process may be there
    std::set<std::string> released;  // ids of volumes whose claims are to be removed
    uint32_t failures = 0;           // of the passes before it, in a row
  };

  // Reads the file; every repository in it is due. An empty path: in memory only. `files` outlives
  // this.
  CollectQueue(io::FileSystem& files, std::string path);

  // The snapshot or restored volume of that id has a claim in the repository, until end_use or
  // release.
  void begin_use(const std::string& location, const std::string& id);
  void end_use(const std::string& location, const std::string& id);
  // Schedules the removal of the volume's claim. Does nothing if it uses no repository.
  void release(const std::string& volume_id);
  // A pass over the repository is due now.
  void request(const std::string& location);
  // Drops the entries of repositories in this server's own buckets, which have been removed.
  void forget_own();

  // What a pass over the repository would have to do now.
  [[nodiscard]] Pass pending(const std::string& location);
  // The pass that has been due for the longest time. It stays due until one of the two below.
  [[nodiscard]] std::optional<Pass> next(SteadyTime now);
  void finish(const Pass& pass);
  void postpone(const Pass& pass, SteadyTime until);

 private:
  struct Entry {
    Pass pass;
    std::set<std::string> users;
    SteadyTime due{};
  };
  void load();
  void save() REQUIRES(mutex_);

  io::FileSystem& files_;
  const std::string path_;
  Mutex mutex_;
  std::map<std::string, Entry> entries_ GUARDED_BY(mutex_);  // by location
  std::string saved_ GUARDED_BY(mutex_);                     // the lines in the file
};

}  // namespace strata::snapshot
