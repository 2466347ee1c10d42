// Objects that clients put together: their bytes, what they share, and that nothing is left behind.
#include "objstore/object/composed_objects.h"

#include <random>

#include "objstore/object/records/soft_delete.h"
#include "tests/support/object_fixture.h"
#include "tests/support/seeds.h"

namespace strata::object {
namespace {

using Kind = ChangeBytesRequest::Kind;

class Composed : public testing::ObjectFixture {
 protected:
  Result<PartInfo> put_block(const std::string& key, const std::string& name,
                             std::string_view bytes) {
    PutBlockRequest request;
    request.bucket = "bucket";
    request.key = key;
    request.name = name;
    async::MemorySource body(as_bytes(bytes));
    return run(composed.put_block(std::move(request), body));
  }
  Result<ObjectInfo> commit(const std::string& key, std::vector<BlockChoice> blocks) {
    CommitBlocksRequest request;
    request.bucket = "bucket";
    request.key = key;
    request.blocks = std::move(blocks);
    return run(composed.commit_blocks(std::move(request)));
  }
  void make(const std::string& key, uint64_t bytes) {
    CreateSparseRequest request;
    request.bucket = "bucket";
    request.key = key;
    request.size_bytes = bytes;
    ASSERT_TRUE(run(composed.create_sparse(std::move(request))).ok());
  }
  Result<ObjectInfo> change(const std::string& key, Kind kind, uint64_t first, std::string bytes,
                            uint64_t length = 0) {
    ChangeBytesRequest request;
    request.bucket = "bucket";
    request.key = key;
    request.kind = kind;
    request.first = first;
    request.size_bytes = length;
    async::MemorySource body(as_bytes(bytes));
    const bool has_body = kind == Kind::kAppend || kind == Kind::kWrite;
    return run(composed.change_bytes(std::move(request), has_body ? &body : nullptr));
  }
  std::string snapshot(const std::string& key) {
    SnapshotRequest request;
    request.bucket = "bucket";
    request.key = key;
    return run(composed.snapshot(std::move(request))).value().version_id;
  }
  std::string read_version(const std::string& key, const std::string& version) {
    GetRequest request = get_request(key);
    request.version_id = version;
    return read(std::move(request)).value();
  }
  Status remove(const std::string& key, Snapshots snapshots = Snapshots::kFollow,
                std::optional<std::string> version = {}) {
    RemoveRequest request;
    request.bucket = "bucket";
    request.key = key;
    request.snapshots = snapshots;
    request.version_id = std::move(version);
    const Result<Removal> removed = run(objects.remove(std::move(request)));
    return removed.ok() ? Status() : Status(removed.error());
  }

  ComposedObjects composed{objects};
};

template <typename Request>
Request discarding() {
  Request request;
  request.bucket = "bucket";
  request.key = "k";
  request.discards_blocks = true;
  return request;
}

TEST_F(Composed, blocks_become_an_object_in_the_order_of_the_list) {
  ASSERT_TRUE(put_block("k", "b", "world").ok());
  ASSERT_TRUE(put_block("k", "a", "gone").ok());
  ASSERT_TRUE(put_block("k", "a", "hello ").ok());
  ASSERT_TRUE(put_block("k", "c", "unused").ok());
  EXPECT_FAILS(put_block("k", "long", "x"), Code::kInvalidArgument, reason::kInvalidPart);
  EXPECT_FAILS(read("k"), Code::kNotFound, reason::kNoSuchKey);
  ASSERT_TRUE(commit("k", {{"a"}, {"b"}, {"b"}}).ok());
  EXPECT_EQ(read("k").value(), "hello worldworld");
  EXPECT_EQ(store.owned_blobs(), 2u);
  ASSERT_TRUE(put_block("k", "b", "new").ok());
  ASSERT_TRUE(commit("k", {{"b"}, {"b", BlockSource::kCommitted}, {"a"}}).ok());
  EXPECT_EQ(read("k").value(), "newworldhello ");
  EXPECT_EQ(store.owned_blobs(), 3u);
  EXPECT_FAILS(commit("k", {{"x"}}), Code::kInvalidArgument, reason::kInvalidPart);
  ASSERT_TRUE(commit("k", {{"a"}}).ok());
  EXPECT_EQ(store.owned_blobs(), 1u);
  ASSERT_TRUE(remove("k").ok());
  EXPECT_EQ(store.owned_blobs(), 0u);
}

TEST_F(Composed, a_commit_may_keep_the_unlisted_blocks_and_leaks_none) {
  for (const char* name : {"a", "b", "c"}) ASSERT_TRUE(put_block("k", name, name).ok());
  CommitBlocksRequest request;
  request.bucket = "bucket";
  request.key = "k";
  request.blocks = {{"a"}, {"a"}, {"a"}};
  request.keeps_unlisted = true;
  ASSERT_TRUE(run(composed.commit_blocks(std::move(request))).ok());
  EXPECT_EQ(store.owned_blobs(), 3u);
  EXPECT_FALSE(commit("k", {{"a", BlockSource::kUncommitted}}).ok());
  ASSERT_TRUE(commit("k", {{"a"}, {"b"}}).ok());
  EXPECT_EQ(read("k").value(), "ab");
  EXPECT_EQ(store.owned_blobs(), 2u);
  ASSERT_TRUE(remove("k").ok());
  EXPECT_EQ(store.owned_blobs(), 0u);
}

TEST_F(Composed, blocks_stay_as_long_as_a_soft_deleted_version_or_the_current_one_has_them) {
  const auto keep = [this](std::chrono::seconds time) {
    BucketEdit edit = [time](const BucketInfo&, BucketSettings& settings) {
      return set_soft_delete(settings, time);
    };
    ASSERT_TRUE(run(objects.edit_bucket("bucket", std::move(edit))).ok());
  };
  const auto replace_a_part = [&](const std::string& key) {
    keep(std::chrono::hours(1));
    EXPECT_TRUE(put_block(key, "a", "shared ").ok());
    EXPECT_TRUE(put_block(key, "b", "old").ok());
    const uint64_t generation = commit(key, {{"a"}, {"b"}}).value().generation;
    EXPECT_TRUE(put_block(key, "c", "new").ok());
    EXPECT_TRUE(commit(key, {{"a"}, {"c"}}).ok());
    return SoftDeletedName{"bucket", key, generation};
  };
  ASSERT_TRUE(run(objects.purge_soft_deleted(replace_a_part("k"))).ok());
  EXPECT_EQ(read("k").value(), "shared new");
  EXPECT_EQ(store.owned_blobs(), 2u);

  RestoreRequest restore;
  restore.name = replace_a_part("other");
  keep({});
  ASSERT_TRUE(remove("other").ok());
  ASSERT_TRUE(run(objects.restore(std::move(restore))).ok());
  EXPECT_EQ(read("other").value(), "shared old");
  EXPECT_EQ(store.owned_blobs(), 4u);
}

TEST_F(Composed, blocks_that_are_not_committed_go_with_their_upload_or_bucket) {
  ASSERT_TRUE(put_block("k", "a", "x").ok());
  ASSERT_TRUE(put(discarding<PutRequest>(), "").ok());
  ASSERT_TRUE(remove("k").ok());
  EXPECT_EQ(store.owned_blobs(), 0u);
  ASSERT_TRUE(put_block("k", "a", "x").ok());
  ASSERT_TRUE(run(objects.delete_bucket("bucket")).ok());
  EXPECT_EQ(store.owned_blobs(), 0u);
  EXPECT_EQ(store.rows(), 0u);
}

// A second commit would also take the blocks that were staged after the first.
TEST_F(Composed, blocks_go_in_the_commit_that_replaces_or_removes_their_object) {
  int commits = 0;
  store.fail = [&commits](testing::StoreCall call) {
    if (call == testing::StoreCall::kCommit) ++commits;
    return std::optional<Error>();
  };
  const auto check = [&](const auto& change) {
    ASSERT_TRUE(put_block("k", "a", "x").ok());
    commits = 0;
    ASSERT_TRUE(change().ok());
    EXPECT_EQ(commits, 1);
    EXPECT_EQ(store.owned_blobs(), 0u);
    EXPECT_FAILS(commit("k", {{"a"}}), Code::kInvalidArgument, reason::kInvalidPart);
  };
  for (const bool versioned : {false, true}) {
    if (versioned) {
      ASSERT_TRUE(run(objects.set_versioning("bucket", Versioning::kEnabled)).ok());
    }
    check([this] { return put(discarding<PutRequest>(), ""); });
    check([this] { return run(composed.create_sparse(discarding<CreateSparseRequest>())); });
    check([this] { return run(objects.remove(discarding<RemoveRequest>())); });
  }
}

TEST_F(Composed, more_snapshots_than_one_scan_are_listed_and_go_with_their_object) {
  const size_t rows_before = store.rows();
  ASSERT_TRUE(put("k", "x").ok());
  for (size_t i = 0; i <= store::kScanRowsMax; ++i) snapshot("k");
  EXPECT_EQ(run(composed.snapshots("bucket", "k")).value().size(), store::kScanRowsMax + 1);
  ASSERT_TRUE(remove("k", Snapshots::kRemove).ok());
  EXPECT_EQ(store.rows(), rows_before);
  EXPECT_EQ(store.owned_blobs(), 0u);
}

TEST_F(Composed, changed_bytes_are_what_a_file_would_hold) {
  std::mt19937_64 dice(strata::tests::test_seed());
  for (const bool with_snapshots : {false, true}) {
    make("k", 1000);
    std::string model(1000, '\0');
    std::vector<std::pair<std::string, std::string>> kept;
    for (int step = 0; step < 300; ++step) {
      const uint64_t first = dice() % model.size();
      const uint64_t bytes = dice() % std::min<uint64_t>(200, model.size() - first) + 1;
      const char fill = static_cast<char>('a' + step % 26);
      switch (dice() % 6) {
        case 0:
          ASSERT_TRUE(change("k", Kind::kAppend, 0, std::string(bytes, fill)).ok());
          model.append(bytes, fill);
          break;
        case 1:
          ASSERT_TRUE(change("k", Kind::kClear, first, "", bytes).ok());
          model.replace(first, bytes, bytes, '\0');
          break;
        case 2:
          if (step % 10 != 0) break;
          ASSERT_TRUE(change("k", Kind::kResize, 0, "", first + 500).ok());
          model.resize(first + 500);
          break;
        default:
          ASSERT_TRUE(change("k", Kind::kWrite, first, std::string(bytes, fill)).ok());
          model.replace(first, bytes, bytes, fill);
      }
      if (with_snapshots && step % 60 == 0) kept.emplace_back(snapshot("k"), model);
    }
    EXPECT_EQ(read("k").value(), model);
    for (const auto& [version, bytes] : kept) EXPECT_EQ(read_version("k", version), bytes);
    ASSERT_TRUE(remove("k").ok());
    EXPECT_EQ(store.owned_blobs(), 0u) << "nothing is left of it";
  }
}

TEST_F(Composed, many_small_pieces_become_few) {
  make("log", 0);
  for (int i = 0; i < 1000; ++i) ASSERT_TRUE(change("log", Kind::kAppend, 0, "line\n").ok());
  EXPECT_LT(store.owned_blobs(), 100u);
  EXPECT_EQ(read("log").value().size(), 5000u);
  ASSERT_TRUE(put("whole", "x").ok());
  EXPECT_FAILS(change("whole", Kind::kAppend, 0, "y"), Code::kConflict, reason::kNotComposed);
  EXPECT_FAILS(change("none", Kind::kAppend, 0, "y"), Code::kNotFound, reason::kNoSuchKey);
}

TEST_F(Composed, snapshots_outlive_what_follows_and_go_with_their_object) {
  ASSERT_TRUE(put("k", "first").ok());
  const std::string one = snapshot("k");
  const std::string again = snapshot("k");
  EXPECT_NE(one, again);
  ASSERT_TRUE(put("k", "second").ok());
  EXPECT_EQ(read_version("k", one), "first");
  EXPECT_EQ(run(composed.snapshots("bucket", "k")).value().size(), 2u);
  EXPECT_FAILS(remove("k", Snapshots::kForbid), Code::kConflict, reason::kHasSnapshots);
  ASSERT_TRUE(remove("k", Snapshots::kFollow, one).ok());
  EXPECT_EQ(read_version("k", again), "first");
  EXPECT_EQ(store.owned_blobs(), 2u);
  ASSERT_TRUE(remove("k", Snapshots::kOnly).ok());
  EXPECT_EQ(read("k").value(), "second");
  EXPECT_EQ(store.owned_blobs(), 1u);
  (void)snapshot("k");
  ASSERT_TRUE(remove("k").ok());
  EXPECT_EQ(store.owned_blobs(), 0u);
  ASSERT_TRUE(run(objects.delete_bucket("bucket")).ok());
}

}  // namespace
}  // namespace strata::object
