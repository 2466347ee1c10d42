// A RocksDB Env that skips the one-second backoff after a failed background job. Only a merge that
// ran out of space is retried here, and the backoff would delay closing the index.
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <rocksdb/env.h>

#include <memory>
#include <utility>

#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {

class NoBackoffEnv final : public rocksdb::EnvWrapper {
 public:
  explicit NoBackoffEnv(std::unique_ptr<rocksdb::Env> env) : EnvWrapper(std::move(env)) {
    file_system_ = target()->GetFileSystem();
  }
  [[nodiscard]] const char* Name() const override { return "strata.WithoutRestAfterFailure"; }
  void SleepForMicroseconds(int microseconds) override {
    if (!std::exchange(thread_failed_for_good, false) && !thread_flushes)
      target()->SleepForMicroseconds(microseconds);
  }
};

}  // namespace strata::drive
