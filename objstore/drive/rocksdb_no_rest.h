// RocksDB's thread rests for a second after a job has failed, before it would try again. Here only
// a merge that found no room is tried again, and closing the index would wait for that rest.
//
// Only .cc files of this room include it: RocksDB stays behind the room's wall.
#pragma once

#include <rocksdb/env.h>

#include <memory>
#include <utility>

#include "objstore/drive/rocksdb_env.h"

namespace strata::drive {

class WithoutRestAfterFailure final : public rocksdb::EnvWrapper {
 public:
  explicit WithoutRestAfterFailure(std::unique_ptr<rocksdb::Env> env) : EnvWrapper(std::move(env)) {
    file_system_ = target()->GetFileSystem();
  }
  [[nodiscard]] const char* Name() const override { return "strata.WithoutRestAfterFailure"; }
  void SleepForMicroseconds(int microseconds) override {
    if (!std::exchange(thread_failed_for_good, false) && !thread_flushes)
      target()->SleepForMicroseconds(microseconds);
  }
};

}  // namespace strata::drive
