// CloudNotes: the notes of all volumes, or of all snapshots, as objects in the place where
// snapshots are kept: as durable as those, and the same for all servers that share the place.
//
// Thread rule: from any thread that may block.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "blockdev/cloud/disks/cloud_note.h"
#include "blockdev/snapshot/repository.h"

namespace strata::cloud {

class CloudNotes {
 public:
  using FindRepository = std::function<Result<snapshot::Repository*>()>;
  using All = std::map<std::string, std::shared_ptr<const CloudNote>, std::less<>>;

  // prefix: of their keys.
  CloudNotes(FindRepository repository, std::string prefix)
      : repository_(std::move(repository)), prefix_(std::move(prefix)) {}

  // By what they are kept under.
  [[nodiscard]] Result<All> all();
  // Null if there is none.
  [[nodiscard]] Result<std::shared_ptr<const CloudNote>> find(const std::string& name);
  // Durable when it returns.
  [[nodiscard]] Status put(const std::string& name, const CloudNote& note);
  // Changes one, or a new one that begins as `otherwise`. The change's error changes nothing.
  // It runs again if another server has changed the note meanwhile.
  [[nodiscard]] Status change(const std::string& name, const CloudNote& otherwise,
                              const std::function<Status(CloudNote& note)>& edit);
  [[nodiscard]] Status remove(const std::string& name);

 private:
  struct Known {
    chunks::PlacedObject listed;
    std::shared_ptr<const CloudNote> note;
  };
  [[nodiscard]] Result<std::shared_ptr<const CloudNote>> read(const std::string& name);

  const FindRepository repository_;
  const std::string prefix_;
  std::mutex changing_;
  std::mutex mutex_;
  using KnownNotes = std::map<std::string, Known, std::less<>>;
  // Spares reading again what a listing shows unchanged. Under mutex_.
  std::shared_ptr<const KnownNotes> known_ = std::make_shared<KnownNotes>();
};

}  // namespace strata::cloud
