// Waits for the reserve files of new drives, which grow in the background.
#pragma once

#include <thread>

#include "objstore/store/local/drive/reserve_file.h"
#include "tests/support/replica_fixture.h"

namespace strata::tests {

// Call it before filling the disk, or deletes may have no room.
[[nodiscard]] inline bool gets_reserves(const ReplicaFixture& fixture) {
  const Deadline end = Deadline::after(std::chrono::seconds(60));
  const store::local::ReplicaSetOptions options = fixture.options();
  for (const auto& [files, folder] : options.drives) {
    const std::string path = io::join_path(folder, drive::kReserveFileName);
    while (files->info(path).value().allocated_bytes < fixture.reserve_file_bytes) {
      if (end.passed(std::chrono::steady_clock::now())) return false;
      std::this_thread::yield();
    }
  }
  return true;
}

}  // namespace strata::tests
