// States that pass by themselves, as clients meet them on AWS.
#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/cloud_instances.h"
#include "tests/unit/disks/cloud_fixture.h"

namespace strata::cloud {
namespace {

constexpr std::chrono::seconds kStateLength{10};

class CloudStates : public CloudDisks {
 protected:
  CloudStates() : CloudDisks(kStateLength) {}
  CloudVolume now(const std::string& id) { return volumes_.find(kOwner, id).value(); }
};

TEST_F(CloudStates, a_volume_is_created_attached_and_detached_in_time) {
  const std::string node = register_instance(snapshots_.deps(), kOwner, "node", {})->id;
  const std::string id = create("")->id;
  EXPECT_TRUE(now(id).creating);
  EXPECT_EQ(reason(volumes_.attach(kOwner, id, "/dev/sdf", node)), cloud::kIncorrectState);
  clock_.advance(kStateLength);
  EXPECT_FALSE(now(id).creating);
  EXPECT_EQ(volumes_.attach(kOwner, id, "/dev/sdf", node)->attachment->state,
            AttachmentState::kAttaching);
  clock_.advance(kStateLength);
  EXPECT_EQ(now(id).attachment->state, AttachmentState::kAttached);
  ASSERT_TRUE(volumes_.detach(kOwner, id).ok());
  EXPECT_EQ(now(id).attachment->state, AttachmentState::kDetaching);
  EXPECT_EQ(reason(volumes_.detach(kOwner, id)), cloud::kIncorrectState);
  EXPECT_EQ(reason(volumes_.attach(kOwner, id, "/dev/sdf", node)), cloud::kVolumeInUse);
  clock_.advance(kStateLength);
  EXPECT_FALSE(now(id).in_use());
}

TEST_F(CloudStates, a_change_is_modifying_then_optimizing_then_completed) {
  const std::string id = create("")->id;
  const auto grow = [&](uint64_t gib) {
    VolumeChange change;
    change.gib = gib;
    return volumes_.modify(kOwner, id, change);
  };
  const auto changed = grow(2);
  ASSERT_TRUE(changed.ok()) << changed.error().message;
  EXPECT_EQ(changed->modification, ModificationState::kModifying);
  EXPECT_EQ(changed->modified_percent, 0U);
  EXPECT_EQ(reason(grow(3)), cloud::kBeingModified);
  clock_.advance(kStateLength * 3 / 2);
  EXPECT_EQ(now(id).modification, ModificationState::kOptimizing);
  EXPECT_EQ(now(id).modified_percent, 75U);
  clock_.advance(kStateLength);
  EXPECT_EQ(now(id).modification, ModificationState::kCompleted);
  EXPECT_TRUE(grow(3).ok());
}

TEST_F(CloudStates, a_snapshot_that_is_complete_is_pending_for_a_while) {
  const auto volume = create("");
  const auto made = snapshots_.create(kOwner, volume->info, {.description = "", .tags = {}});
  ASSERT_TRUE(made.ok()) << made.error().message;
  while (!snapshots_.find(kOwner, made->id)->complete) std::this_thread::yield();
  EXPECT_EQ(snapshots_.find(kOwner, made->id)->state, SnapshotState::kPending);
  EXPECT_EQ(reason(snapshots_.open(kOwner, made->id)), cloud::kIncorrectState);
  clock_.advance(kStateLength / 2);
  EXPECT_EQ(snapshots_.find(kOwner, made->id)->percent, 50U);
  clock_.advance(kStateLength / 2);
  EXPECT_EQ(snapshots_.find(kOwner, made->id)->state, SnapshotState::kCompleted);
  EXPECT_TRUE(snapshots_.open(kOwner, made->id).ok());
}

}  // namespace
}  // namespace strata::cloud
