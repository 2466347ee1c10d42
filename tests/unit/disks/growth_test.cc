// Work on one volume or snapshot touches no others, and the index behind that stays right.
#include <gtest/gtest.h>

#include <atomic>

#include "blockdev/api/resources/cloud_errors.h"
#include "tests/unit/disks/cloud_fixture.h"

namespace strata::cloud {
namespace {

class CloudGrowth : public CloudDisks {
 protected:
  using Call = repository::MemoryPlace::Call;

  ~CloudGrowth() override { place().set_refuse(nullptr); }

  // Counts the listings of all records or manifests.
  void count_scans() {
    place().set_refuse([this](Call call, const std::string& key) {
      if (call == Call::kList && (key.ends_with("notes/") || key == "snapshots/")) ++scans_;
      return Status();
    });
  }
  CloudSnapshot upload(const std::string& token, uint64_t blocks = 0) {
    const SnapshotSpec spec{.description = "", .tags = {}, .token = token};
    auto made = snapshots_.begin_upload(kOwner, kGiB, "", std::chrono::minutes(10), spec).value();
    if (made.complete) return made;
    for (uint64_t i = 0; i < blocks; ++i) {
      const ByteVector data(repository::kChunkBytes, std::byte(token.front()));
      EXPECT_TRUE(uploads_.put(made.name, i, repository::chunk_id(data), data).ok());
    }
    EXPECT_TRUE(snapshots_.complete_upload(made, {blocks, {}}).ok());
    return made;
  }
  void run_collector() {
    while (service().workers().back().worker->step().value().more) {
    }
  }

  std::atomic<int> scans_{0};
};

TEST_F(CloudGrowth, the_life_of_a_volume_and_a_snapshot_lists_no_others) {
  ASSERT_TRUE(create("first").ok());
  upload("first");
  EXPECT_FALSE(snapshots_.find(kOwner, "snap-00000000000000000").ok());
  const std::string machine = instances_->add(kOwner, "node", {})->id;
  count_scans();
  const std::string id = create("t")->id;
  EXPECT_EQ(create("t")->id, id);
  ASSERT_TRUE(volumes_.attach(kOwner, id, "/dev/sdf", machine).ok());
  EXPECT_EQ(volumes_.attached_to(kOwner, machine)->size(), 1U);
  ASSERT_TRUE(volumes_.detach(kOwner, id).ok());
  ASSERT_TRUE(volumes_.grow(kOwner, id, 2).ok());
  ASSERT_TRUE(snapshot(id, "by-name").ok());
  const std::string by_name = cloud_id(kSnapshotPrefix, service().show("by-name", "own")->id);
  EXPECT_EQ(snapshots_.find(kOwner, by_name)->name, "by-name");
  ASSERT_TRUE(volumes_.remove(kOwner, id).ok());
  const std::string uploaded = upload("t").id;
  EXPECT_EQ(upload("t").id, uploaded);
  ASSERT_TRUE(snapshots_.remove(kOwner, uploaded).ok());
  EXPECT_EQ(reason(snapshots_.find(kOwner, uploaded)), kNoSnapshot);
  EXPECT_EQ(scans_, 0);
  EXPECT_EQ(place().count("index/"), 2U);
}

TEST_F(CloudGrowth, the_token_of_an_older_release_counts_even_if_it_cannot_be_indexed) {
  CloudVolumeSpec spec;
  spec.type.gib = 1;
  spec.token = "t";
  const std::string id = volumes_.create(kOwner, spec)->id;
  ASSERT_TRUE(place().remove(place().list("index/", "")->at(0).key).ok());
  CloudVolumes restarted(snapshots_.deps(), snapshots_);
  place().set_refuse([](Call call, const std::string&) {
    return call == Call::kPut ? Status(Error(Code::kNoSpace, "full")) : Status();
  });
  EXPECT_EQ(restarted.create(kOwner, spec)->id, id);
  place().set_refuse(nullptr);
  EXPECT_EQ(restarted.create(kOwner, spec)->id, id);
  EXPECT_EQ(place().count("index/"), 1U);
  // What a peer makes afterwards is found through the index.
  count_scans();
  spec.token = "u";
  const std::string other = volumes_.create(kOwner, spec)->id;
  EXPECT_EQ(restarted.create(kOwner, spec)->id, other);
  EXPECT_EQ(scans_, 0);
}

TEST_F(CloudGrowth, a_large_repository_is_collected_once_enough_was_deleted) {
  for (size_t i = 0; i < snapshot::kSmallRepositorySnapshots; ++i) upload("");
  const CloudSnapshot kept = upload("a", 1);
  const std::string small = upload("a-same-data", 1).id;
  const std::string large = upload("b", snapshot::kSmallRepositorySnapshots + 1).id;
  run_collector();
  count_scans();
  ASSERT_TRUE(snapshots_.remove(kOwner, small).ok());
  run_collector();
  EXPECT_EQ(scans_, 0);
  ASSERT_TRUE(snapshots_.remove(kOwner, large).ok());
  run_collector();
  EXPECT_EQ(place().count("chunks/"), 1U);
  EXPECT_TRUE(finish(service().verify(kept.name, "own")).ok());
}

TEST_F(CloudGrowth, a_damaged_record_does_not_give_a_snapshot_to_another_account) {
  const SnapshotSpec spec{.description = "", .tags = {}};
  const auto made =
      snapshots_.begin_upload(kTeam, kGiB, "", std::chrono::minutes(10), spec).value();
  ASSERT_TRUE(snapshots_.complete_upload(made, {0, {}}).ok());
  ASSERT_TRUE(place().put("notes/" + made.id, as_bytes(std::string_view("{")), false).ok());
  EXPECT_FALSE(snapshots_.find(kOwner, made.id).ok());
  EXPECT_FALSE(snapshots_.remove(kOwner, made.id).ok());
  EXPECT_EQ(place().count("snapshots/"), 1U);
}

TEST(CloudMetadataFormat, stored_text_reads_and_writes_unchanged) {
  for (const std::string_view text :
       {R"({"attached_ms":0,"description":"","device":"","host":"","id":"","key":"","made_ms":0,)"
        R"("owner":"","request":"","shared_with":[],"size_bytes":0,"source":"","tags":{},)"
        R"("token":"","whole_id":""})",
        R"({"archived_ms":1,"attached_ms":2,"copy":{"bytes_per_second":3,"iops":4,)"
        R"("new_key":true,"problem":"a","profile":"b","snapshot":"c"},"deleted_by":"d",)"
        R"("description":"e","device":"f","ended":{"device":"g","instance":"h","since_ms":5,)"
        R"("until_ms":6},"fast_ms":7,"fast_zones":["i"],"host":"j","id":"k","image":{)"
        R"("architecture":"l","devices":[{"device":"m","ends_with_machine":false,"gib":8,)"
        R"("snapshot":"n","type":"o"}],"family":"p","name":"q","root_device":"r"},"key":"s",)"
        R"("kind":"t","link":"u","made_ms":9,"modification":{"from":{"gib":1,"iops":2,)"
        R"("throughput":3,"type":"v"},"to":{"gib":4,"iops":0,"throughput":0,"type":"w"},)"
        R"("when_ms":5},"name":"x","owner":"y","percent":6,"place":"z","pool":"A",)"
        R"("problem":"B","region":"C","request":"D","restored_ms":0,"restored_until_ms":7,)"
        R"("shared_with":["E"],"size_bytes":8,"source":"F","source_name":"G",)"
        R"("source_volume":"H","tags":{"I":"J"},"token":"K","whole_id":"L","zone":"M"})"}) {
    EXPECT_EQ(encode_metadata(decode_metadata(as_bytes(text)).value()), text);
  }
  EXPECT_EQ(decode_metadata(as_bytes(std::string_view(R"({"place":"p"})")))->scope, "p");
  EXPECT_EQ(decode_metadata(as_bytes(std::string_view("[]"))).error().code, Code::kCorrupt);
}

TEST_F(CloudDisks, encryption_defaults_keep_their_stored_text) {
  const std::string_view text = R"({"encrypted":true,"key":"k"})";
  ASSERT_TRUE(place().put("account-notes/1", as_bytes(text), false).ok());
  ASSERT_TRUE(snapshots_.encryption().set_encrypted("1", false).ok());
  EXPECT_EQ(as_text(*place().get("account-notes/1", kKiB)), R"({"encrypted":false,"key":"k"})");
}

}  // namespace
}  // namespace strata::cloud
