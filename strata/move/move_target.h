// The place that a move goes to, opened for it alone: another store, and a place for volumes.
//
// Thread rule: by one thread at a time, outside event loops.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "blockdev/transfer/volume_transfer.h"
#include "objstore/transfer/transfer.h"
#include "strata/base/data_folder.h"
#include "strata/move/move_worker.h"

namespace strata::roof {

// Which volumes the server of the new place finds where they are.
[[nodiscard]] transfer::Staying volumes_staying(const std::string& to, const ServeOptions& options);

class MoveWorker::Target {
 public:
  // Opens the store, and changes nothing in it. The ground outlives this.
  [[nodiscard]] static Result<std::unique_ptr<Target>> open(const std::string& to,
                                                            const Ground& ground);
  Target(std::string to, const Ground& ground) : to_(std::move(to)), ground_(ground) {}

  // Before the first step. kConflict if something else is there already.
  [[nodiscard]] Status claim();
  // A piece of a pass over the rows, and then the volumes. True at its end.
  [[nodiscard]] Result<bool> step();
  void begin_again();
  // The last pass has found nothing to do.
  [[nodiscard]] bool alike() const;
  // Sets the counts; gives the bytes that were read.
  uint64_t count(MoveStatus& status) const;

  // When all is copied: the master keys, and the volumes of this data folder.
  [[nodiscard]] Status hand_over();
  [[nodiscard]] Status open_to_servers();
  // No server starts there any more. False if one has.
  [[nodiscard]] Result<bool> take_back();

 private:
  [[nodiscard]] Status open_cluster();
  [[nodiscard]] Status open_drives();
  [[nodiscard]] Status open_volumes();

  const std::string to_;
  const Ground& ground_;
  std::unique_ptr<DataFolder> data_folder_;  // of drives, unless it is this server's own
  std::unique_ptr<replica::Store> store_;
  std::unique_ptr<transfer::VolumePlace> place_;
  std::optional<transfer::Transfer> rows_;
  std::optional<transfer::VolumeTransfer> volumes_;
  bool at_volumes_ = false;
};

}  // namespace strata::roof
