// The place that a move goes to: another store, and a place for volumes.
#pragma once

#include <string>

#include "blockdev/transfer/volume_transfer.h"
#include "objstore/object/store_keys.h"
#include "objstore/transfer/move_worker.h"
#include "strata/options/options.h"

namespace strata::roof {

inline constexpr std::string_view kCephPlace = "ceph:";

// Of the server; all of it outlives the targets.
struct MoveGround {
  const ServeOptions& options;
  replica::Store& store;
  object::StoreKeys& keys;
  volume::Catalog& catalog;
  async::LoopThreads& loops;
  async::BlockingPool& pool;
  io::FileSystem& files;
  const io::Clock& clock;
  RandomSource& random;
  MemoryAccount& memory;
};

// Which volumes the server of the new place finds where they are.
[[nodiscard]] transfer::Staying volumes_staying(const std::string& to, const ServeOptions& options);

// As transfer::MoveWorker::Ground has them.
[[nodiscard]] transfer::MoveWorker::Opened open_move_target(const MoveGround& ground,
                                                            const std::string& to);
[[nodiscard]] transfer::MoveWorker::Opened reopen_move_target(const MoveGround& ground,
                                                              const std::string& to);

}  // namespace strata::roof
