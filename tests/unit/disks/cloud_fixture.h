// Volumes, snapshots and instances as the clouds' APIs see them, over a catalogue in a temporary
// folder, with a clock that the test sets.
#pragma once

#include <gtest/gtest.h>

#include "blockdev/api/resources/cloud_volumes.h"
#include "common/runtime/worker/scheduler.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/manual_clock.h"
#include "tests/support/snapshot_fixture.h"

namespace strata::cloud {

inline constexpr const char* kOwner = "000000000001";
inline constexpr const char* kTeam = "000000000002";

class CloudDisks : public ::testing::Test, protected testing::SnapshotFixture {
 protected:
  explicit CloudDisks(std::chrono::milliseconds state_delay = {})
      : crew_(files_, folder_ / "workers", clock_),
        uploads_({files_, clock_, folder_ / "uploads", service()}),
        snapshots_({catalog(), service(), uploads_, crew_, files_, clock_, random_,
                    folder_ / "data", "0123456789abcdef", kOwner, exports::VolumeService(catalog()),
                    ServerCallbacks(), *instances_,
                    [this](const std::string&) { on_disconnect_(); }, state_delay}),
        volumes_(snapshots_.deps(), snapshots_) {
    EXPECT_TRUE(uploads_.start().ok());
  }
  Result<CloudVolume> create(const std::string& token, uint64_t gib = 1,
                             const std::string& account = kOwner) {
    CloudVolumeSpec wish;
    wish.type.gib = gib;
    wish.token = token;
    wish.request = std::to_string(gib);
    return volumes_.create(account, wish);
  }
  template <typename T>
  static std::string reason(const Result<T>& result) {
    return result.ok() ? "" : std::string(result.error().reason);
  }

  std::function<void()> on_disconnect_ = [] {};
  testing::TempFolder folder_;
  io::PosixFileSystem files_;
  io::ManualClock clock_;
  SystemRandom random_;
  io::MemoryFileSystem disk_;  // of the list of instances
  std::unique_ptr<exports::Instances> instances_ =
      exports::Instances::open(disk_, "/", clock_, random_).value();
  worker::Scheduler crew_;
  snapshot::SnapshotUploads uploads_;
  CloudSnapshots snapshots_;
  CloudVolumes volumes_;
};

}  // namespace strata::cloud
