// Volumes and snapshots as the clouds' APIs see them, over a catalogue in a temporary folder.
#include <gtest/gtest.h>

#include "blockdev/api/ebs/ebs_tokens.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/resources/cloud_access.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/cloud_instances.h"
#include "blockdev/api/resources/cloud_launches.h"
#include "common/base/codec/text.h"
#include "tests/unit/disks/cloud_fixture.h"

namespace strata::cloud {
namespace {

TEST_F(CloudDisks, the_same_token_gives_the_same_volume) {
  const auto first = create("t");
  ASSERT_TRUE(first.ok()) << first.error().message;
  EXPECT_EQ(create("t")->id, first->id);
  EXPECT_EQ(reason(create("t", 2)), cloud::kIdempotencyMismatch);
  EXPECT_NE(create("")->id, create("")->id);
  ASSERT_TRUE(volumes_.remove(kOwner, first->id).ok());
  EXPECT_EQ(reason(volumes_.find(kOwner, first->id)), cloud::kNoVolume);
  EXPECT_NE(create("t")->id, first->id) << "a deleted volume does not come back";
}

TEST_F(CloudDisks, volumes_of_the_command_line_have_ids_that_stay) {
  ASSERT_TRUE(catalog().create("db", kMiB).ok());
  const std::string id = volumes_.list(kOwner)->front().id;
  EXPECT_TRUE(is_cloud_id(kVolumePrefix, id));
  ASSERT_TRUE(catalog().rename("db", "other").ok());
  const auto tag = [](CloudMetadata& metadata) {
    metadata.tags["a"] = "b";
    return Status();
  };
  ASSERT_TRUE(volumes_.edit(kOwner, id, tag).ok());
  const auto found = volumes_.find(kOwner, id);
  ASSERT_TRUE(found.ok());
  EXPECT_EQ(found->info.name, "other");
  EXPECT_EQ(found->metadata.tags.at("a"), "b");
}

TEST_F(CloudDisks, accounts_see_their_own) {
  const std::string id = create("", 1, kTeam)->id;
  EXPECT_EQ(reason(volumes_.find(kOwner, id)), cloud::kNoVolume);
  const auto volume = volumes_.find(kTeam, id);
  ASSERT_TRUE(volume.ok());
  const auto made = snapshots_.create(kTeam, volume->info, {.description = "d", .tags = {}});
  ASSERT_TRUE(made.ok()) << made.error().message;
  EXPECT_EQ(reason(snapshots_.find(kOwner, made->id)), cloud::kNoSnapshot);
  const auto share = [](CloudMetadata& metadata) {
    metadata.shared_with = {kOwner};
    return Status();
  };
  ASSERT_TRUE(snapshots_.edit(kTeam, made->id, share).ok());
  EXPECT_TRUE(snapshots_.find(kOwner, made->id).ok());
  EXPECT_EQ(reason(snapshots_.remove(kOwner, made->id)), cloud::kDenied);
}

TEST_F(CloudDisks, a_snapshot_is_pending_until_it_is_complete) {
  const auto volume = create("");
  const auto made = snapshots_.create(kOwner, volume->info, {.description = "", .tags = {}});
  ASSERT_TRUE(made.ok()) << made.error().message;
  while (snapshots_.find(kOwner, made->id)->state == SnapshotState::kPending) {
    std::this_thread::yield();
  }
  const auto done = snapshots_.find(kOwner, made->id);
  EXPECT_EQ(done->state, SnapshotState::kCompleted) << done->problem;
  EXPECT_EQ(done->volume, volume->id);
  const auto copy = snapshots_.copy(kOwner, made->id, {.description = "copy", .tags = {}});
  ASSERT_TRUE(copy.ok()) << copy.error().message;
  ASSERT_TRUE(snapshots_.remove(kOwner, made->id).ok());
  EXPECT_EQ(snapshots_.list(kOwner)->size(), 1U);
  EXPECT_EQ(place().count("notes/"), 1U) << "a note goes with its snapshot";
}

// The clock of the place stands still, and both notes are equally long.
TEST_F(CloudDisks, a_note_that_another_server_changed_in_the_same_millisecond_is_read_again) {
  snapshot::Repository shared("own", std::make_unique<repository::MemoryPlace>(clock_), "aa",
                              clock_);
  CloudMetadataStore here([&] { return &shared; }, "notes/");
  CloudMetadataStore there([&] { return &shared; }, "notes/");
  CloudMetadata metadata;
  for (const char* const value : {"a", "b"}) {
    metadata.tags["key"] = value;
    ASSERT_TRUE(there.put("one", metadata).ok());
    EXPECT_EQ(here.all()->at("one")->tags.at("key"), value);
  }
}

TEST_F(CloudDisks, a_snapshot_of_another_server_is_pending_only_while_that_lives) {
  CloudMetadata metadata;
  metadata.whole_id = std::string(32, 'a');
  metadata.id = cloud_id(kSnapshotPrefix, metadata.whole_id);
  metadata.host = "bb";
  metadata.made_ms = 1;
  metadata.source = "vol-1";
  metadata.percent = 30;
  const std::string claim = repository::Claims::create_key(metadata.host, metadata.whole_id);
  ASSERT_TRUE(place().put(claim, {}, false).ok());
  ASSERT_TRUE(place().put("notes/" + metadata.id, as_bytes(encode_metadata(metadata)), false).ok());
  auto its_job = service().peers().lock("snapshot/" + metadata.id).value();
  EXPECT_EQ(snapshots_.find(kOwner, metadata.id)->state, SnapshotState::kPending);
  EXPECT_EQ(snapshots_.list(kOwner)->at(0).percent, 30U);
  its_job.reset();
  EXPECT_EQ(snapshots_.list(kOwner)->at(0).state, SnapshotState::kFailed);
  EXPECT_FALSE(place().exists(claim).value()) << "it would keep the collector away";
  ASSERT_TRUE(snapshots_.remove(kOwner, metadata.id).ok());
  EXPECT_TRUE(snapshots_.list(kOwner)->empty());
}

TEST_F(CloudDisks, a_volume_is_kept_for_one_machine) {
  const std::string node = register_instance(snapshots_.deps(), kOwner, "node", {})->id;
  const std::string theirs = register_instance(snapshots_.deps(), kTeam, "node", {})->id;
  EXPECT_NE(node, theirs);
  EXPECT_EQ(reason(find_instance(snapshots_.deps(), kOwner, theirs)), cloud::kNoInstance);
  const std::string id = create("")->id;
  ASSERT_TRUE(volumes_.attach(kOwner, id, "/dev/sdf", node).ok());
  EXPECT_EQ(reason(volumes_.attach(kOwner, id, "/dev/sdg", node)), cloud::kVolumeInUse);
  EXPECT_EQ(reason(volumes_.attach(kOwner, id, "/dev/sdg")), cloud::kVolumeInUse);
  EXPECT_EQ(reason(volumes_.attach(kOwner, create("")->id, "/dev/sdf", node)), cloud::kDeviceInUse);
  EXPECT_EQ(deregister_instance(snapshots_.deps(), kOwner, node).error().reason,
            cloud::kIncorrectState);
  {
    const auto client = catalog().lease(id);
    EXPECT_EQ(reason(volumes_.detach(kOwner, id)), cloud::kIncorrectState);
  }
  EXPECT_TRUE(volumes_.detach(kOwner, id).ok());
  EXPECT_FALSE(volumes_.find(kOwner, id)->in_use());
  EXPECT_TRUE(deregister_instance(snapshots_.deps(), kOwner, node).ok());
}

TEST_F(CloudDisks, a_late_detach_leaves_the_next_machine_its_volume) {
  const std::string first = register_instance(snapshots_.deps(), kOwner, "first", {})->id;
  const std::string next = register_instance(snapshots_.deps(), kOwner, "next", {})->id;
  const std::string id = create("")->id;
  ASSERT_TRUE(volumes_.attach(kOwner, id, "/dev/sdf", first).ok());
  ASSERT_TRUE(volumes_.detach(kOwner, id, true, first).ok());
  ASSERT_TRUE(volumes_.attach(kOwner, id, "/dev/sdf", next).ok());
  EXPECT_EQ(reason(volumes_.detach(kOwner, id, true, first)), cloud::kIncorrectState);
  EXPECT_EQ(volumes_.attached_to(kOwner, next)->size(), 1U);
}

TEST_F(CloudDisks, a_volume_that_somebody_uses_is_not_given_to_a_machine) {
  const std::string node = register_instance(snapshots_.deps(), kOwner, "node", {})->id;
  const std::string id = create("")->id;
  const auto client = catalog().lease(id);
  EXPECT_EQ(reason(volumes_.attach(kOwner, id, "/dev/sdf", node)), cloud::kVolumeInUse);
  EXPECT_FALSE(volumes_.find(kOwner, id)->attachment);
}

TEST_F(CloudDisks, what_was_answered_of_instances_survives_a_power_cut) {
  const std::string node = instances_->add(kOwner, "node", "192.0.2.7")->id;
  ASSERT_TRUE(instances_->reserve({"v1", node, "/dev/sdf", 1}).ok());
  ASSERT_TRUE(instances_->reserve({"v2", node, "/dev/sdg", 1}).ok());
  ASSERT_TRUE(instances_->release("v1").ok());
  const auto after = disk_.crash_copy(random_, {.survival = io::Survival::kNothing});
  const auto again = exports::Instances::open(*after, "/", clock_, random_);
  ASSERT_TRUE(again.ok()) << again.error().message;
  EXPECT_EQ((*again)->add(kOwner, "node", {})->id, node);
  EXPECT_FALSE((*again)->reservation("v1"));
  EXPECT_EQ((*again)->reservation("v2")->instance, node);
  EXPECT_TRUE((*again)->admits("v2", "192.0.2.7"));
  EXPECT_FALSE((*again)->admits("v2", device::kThisMachine));
  EXPECT_TRUE((*again)->admits("v1", device::kThisMachine));
}

TEST_F(CloudDisks, a_list_of_instances_is_shared_once_and_can_be_taken_back) {
  const std::string old = instances_->add(kOwner, "old", {})->id;
  const std::string node = instances_->add(kOwner, "node", {})->id;
  ASSERT_TRUE(instances_->reserve({"v1", node, "/dev/sdf", 1}).ok());
  const auto open = [&](io::FileSystem& files, bool shared, const char* server) {
    return exports::Instances::open(files, "/", clock_, random_, {&place(), shared, server})
        .value();
  };
  // As if the first server had died before it could rename its file.
  const auto before = disk_.crash_copy(random_, {.survival = io::Survival::kNothing});
  io::MemoryFileSystem second_disk;
  const auto first = open(disk_, true, "01");
  const auto second = open(second_disk, true, "02");
  EXPECT_EQ(second->reservation("v1")->instance, node);
  ASSERT_TRUE(second->remove(old, catalog()).ok());
  EXPECT_EQ(first->reserve({"v2", old, "/dev/sdf", 1}).error().code, Code::kNotFound);
  EXPECT_EQ(open(*before, true, "01")->list().size(), 1U);
  io::MemoryFileSystem third_disk;
  EXPECT_EQ(open(third_disk, false, "03")->reservation("v1")->instance, node);
  EXPECT_EQ(open(third_disk, false, "03")->list().size(), 1U);
}

TEST(Instances, addresses_are_those_of_nbd_clients) {
  EXPECT_EQ(exports::client_at("::ffff:192.0.2.7"), "192.0.2.7");
  EXPECT_EQ(exports::client_at("127.0.0.9"), device::kThisMachine);
  EXPECT_EQ(exports::client_at("::1"), device::kThisMachine);
  EXPECT_EQ(exports::client_at("2001:DB8:0::1"), "2001:db8::1");
  EXPECT_FALSE(exports::client_at("node1"));
  EXPECT_FALSE(exports::client_at("1.2.3"));
}

TEST(VolumeTypes, have_the_rules_of_ebs) {
  const auto refused = [](const VolumeTypeSpec& wish) {
    const auto made = provision_of(wish);
    return made.ok() ? std::string() : std::string(made.error().reason);
  };
  EXPECT_EQ(refused({.gib = 1}), "");
  EXPECT_EQ(refused({.type = "gp9", .gib = 1}), cloud::kValue);
  EXPECT_EQ(refused({.gib = 16'385}), cloud::kValue);
  EXPECT_EQ(refused({.gib = 1, .iops = 3000}), cloud::kCombination);
  EXPECT_EQ(refused({.type = "gp3", .gib = 1, .iops = 3000, .throughput = 125}), "");
  EXPECT_EQ(refused({.type = "gp3", .gib = 1, .iops = 4000}), cloud::kCombination);
  EXPECT_EQ(refused({.type = "gp3", .gib = 100, .throughput = 1000}), cloud::kCombination);
  EXPECT_EQ(refused({.type = "gp3", .gib = 100, .iops = 4000, .throughput = 1000}), "");
  EXPECT_EQ(refused({.type = "io1", .gib = 4}), cloud::kMissing);
  EXPECT_EQ(refused({.type = "io1", .gib = 3, .iops = 100}), cloud::kValue);
  EXPECT_EQ(refused({.type = "io2", .gib = 4, .iops = 4000}), "");
  EXPECT_EQ(refused({.type = "st1", .gib = 124}), cloud::kValue);
  EXPECT_EQ(refused({.type = "standard", .gib = 1024}), "");
}

TEST(EbsTokens, are_those_of_one_block_and_one_listing) {
  const repository::ChunkId chunk = repository::chunk_id(ByteVector(repository::kChunkBytes));
  repository::ChunkId other = chunk;
  other.hash[0] ^= std::byte{1};
  const std::string token = block_token(chunk, 100);
  EXPECT_TRUE(check_block_token(token, &chunk, 100).ok());
  EXPECT_FALSE(check_block_token(token, &chunk, 101).ok()) << "expired";
  EXPECT_FALSE(check_block_token(token, &other, 100).ok());
  EXPECT_FALSE(check_block_token(token, nullptr, 100).ok());
  EXPECT_FALSE(check_block_token("", &chunk, 100).ok());
  EXPECT_EQ(*read_page_token(page_token("a", 7), "a"), 7U);
  EXPECT_FALSE(read_page_token(page_token("a", 7), "b").ok());
  EXPECT_FALSE(read_page_token("AAAA", "a").ok());
}

TEST_F(CloudDisks, a_termination_leaves_a_volume_that_was_detached_meanwhile) {
  CloudLaunches launches(snapshots_.deps(), volumes_);
  LaunchSpec spec;
  for (const char* device : {"/dev/sdf", "/dev/sdg"}) {
    LaunchDisk disk{.device = device};
    disk.volume.type.gib = 1;
    spec.disks.push_back(disk);
  }
  const std::string instance = launches.launch(kOwner, spec).value().front();
  const std::vector<CloudVolume> disks = volumes_.attached_to(kOwner, instance).value();
  ASSERT_EQ(disks.size(), 2U);
  auto client = catalog().lease(disks.front().info.name).value();
  on_disconnect_ = [&] {
    if (client == nullptr) return;
    client.reset();
    EXPECT_TRUE(volumes_.detach(kOwner, disks.back().id).ok());
  };
  EXPECT_TRUE(launches.change_state(kOwner, instance, exports::InstanceState::kTerminated).ok());
  EXPECT_FALSE(volumes_.find(kOwner, disks.front().id).ok());
  EXPECT_TRUE(volumes_.find(kOwner, disks.back().id).ok());
}

}  // namespace
}  // namespace strata::cloud
