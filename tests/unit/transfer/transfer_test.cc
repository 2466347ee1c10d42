#include "objstore/services/migration/transfer.h"

#include "objstore/object/composed_objects.h"
#include "objstore/object/records/soft_delete.h"
#include "tests/support/object_fixture.h"

namespace strata::migration {
namespace {

using testing::MemoryStore;
using testing::read_all;

class TransferTest : public testing::ObjectFixture {
 protected:
  // Passes until one finds nothing to do; how many it took.
  int move_all() {
    for (int passes = 1; passes < 10; ++passes) {
      while (!run(transfer.step()).value()) {
      }
      if (transfer.differences() == 0) return passes;
    }
    return 0;
  }
  std::string read_there(const std::string& key) {
    object::OpenObject open = run(moved.get(get_request(key))).value();
    return run(read_all(*open.body)).value();
  }
  void upload_in_parts(const std::string& key, const std::vector<std::string>& parts) {
    object::CreateUploadRequest create;
    create.bucket = "bucket";
    create.key = key;
    const std::string upload = run(objects.create_upload(create)).value().upload_id;
    object::CompleteRequest complete;
    complete.bucket = "bucket";
    complete.key = key;
    complete.upload_id = upload;
    for (const std::string& text : parts) {
      async::MemorySource body(as_bytes(text));
      object::UploadPartRequest part;
      part.bucket = "bucket";
      part.key = key;
      part.upload_id = upload;
      part.part_number = static_cast<uint32_t>(complete.parts.size() + 1);
      const std::string etag = run(objects.upload_part(part, body)).value().etag;
      complete.parts.push_back({part.part_number, etag, {}});
    }
    ASSERT_TRUE(run(objects.complete_upload(complete)).ok());
  }
  void write_page(uint64_t first, const std::string& text) {
    async::MemorySource body(as_bytes(text));
    object::ChangeBytesRequest write;
    write.bucket = "bucket";
    write.key = "pages";
    write.kind = object::ChangeBytesRequest::Kind::kWrite;
    write.first = first;
    write.body_bytes = text.size();
    ASSERT_TRUE(run(composed.change_bytes(write, &body)).ok());
  }

  object::ComposedObjects composed{objects};
  MemoryStore target;
  Transfer transfer{store, target};
  object::ObjectStore moved{target, clock, random};
};

TEST_F(TransferTest, everything_is_there_afterwards) {
  ASSERT_TRUE(run(objects.set_versioning("bucket", object::Versioning::kEnabled)).ok());
  for (int i = 0; i < 50; ++i) {
    ASSERT_TRUE(put("k" + std::to_string(i), std::string(i * 100, 'x')).ok());
  }
  ASSERT_TRUE(put("k1", "newer").ok());
  const std::string large(object::kPartBytesMin, 'p');
  upload_in_parts("parts", {large, "the end"});
  EXPECT_EQ(move_all(), 2);
  EXPECT_EQ(target.rows(), store.rows());
  EXPECT_EQ(target.all_blobs(), store.all_blobs());
  EXPECT_EQ(read_there("k1"), "newer");
  EXPECT_EQ(read_there("k49"), std::string(4900, 'x'));
  EXPECT_EQ(read_there("parts"), large + "the end");
  object::ListVersionsRequest versions;
  versions.bucket = "bucket";
  versions.prefix = "k1";
  versions.delimiter = "";
  const auto here = run(objects.list_versions(versions)).value();
  const auto there = run(moved.list_versions(versions)).value();
  ASSERT_EQ(there.versions.size(), here.versions.size());
  EXPECT_EQ(there.versions[0].info.version_id, here.versions[0].info.version_id);
}

// A store whose scans find nothing, and say nothing of it.
class StoreThatScansShort final : public store::Store {
 public:
  explicit StoreThatScansShort(store::Store& real) : real_(real) {}
  store::Sequence next_stamp() override { return real_.next_stamp(); }
  async::Task<Result<std::optional<store::Row>>> get(std::string placement,
                                                     std::string key) override {
    return real_.get(std::move(placement), std::move(key));
  }
  async::Task<Result<std::vector<store::Row>>> scan(store::ScanRequest) override {
    co_return std::vector<store::Row>();
  }
  async::Task<Result<std::unique_ptr<store::BlobWriter>>> create_blob(
      std::string placement, std::optional<uint64_t> bytes) override {
    return real_.create_blob(std::move(placement), bytes);
  }
  async::Task<Result<std::unique_ptr<async::ByteSource>>> read_blob(std::string placement,
                                                                    store::BlobRef blob,
                                                                    uint64_t offset,
                                                                    uint64_t length) override {
    return real_.read_blob(std::move(placement), blob, offset, length);
  }
  async::Task<Result<store::Sequence>> commit(store::Mutation mutation) override {
    return real_.commit(std::move(mutation));
  }
  std::unique_ptr<store::ReadPin> pin() override { return real_.pin(); }
  [[nodiscard]] store::StoreStatus status() const override { return real_.status(); }

 private:
  store::Store& real_;
};

TEST_F(TransferTest, a_short_scan_of_the_source_removes_nothing_from_the_target) {
  ASSERT_TRUE(put("key", "bytes").ok());
  ASSERT_EQ(move_all(), 2);
  StoreThatScansShort source(store);
  Transfer again(source, target);
  EXPECT_FALSE(run(again.step()).ok());
  EXPECT_EQ(target.rows(), store.rows());
}

TEST_F(TransferTest, soft_deleted_versions_move_with_their_bytes) {
  object::BucketEdit edit = [](const object::BucketInfo&, object::BucketSettings& settings) {
    return object::set_soft_delete(settings, std::chrono::hours(1));
  };
  ASSERT_TRUE(run(objects.edit_bucket("bucket", std::move(edit))).ok());
  const uint64_t generation = put("k", "first").value().generation;
  ASSERT_TRUE(put("k", "second").ok());
  EXPECT_EQ(move_all(), 2);
  EXPECT_EQ(target.all_blobs(), store.all_blobs());
  object::RestoreRequest restore;
  restore.name = {"bucket", "k", generation};
  ASSERT_TRUE(run(moved.restore(restore)).ok());
  EXPECT_EQ(read_there("k"), "first");
}

TEST_F(TransferTest, shared_bodies_are_copied_once_and_go_with_their_last_row) {
  object::CreateSparseRequest create;
  create.bucket = "bucket";
  create.key = "pages";
  create.size_bytes = 8192;
  ASSERT_TRUE(run(composed.create_sparse(create)).ok());
  write_page(0, std::string(8192, 'a'));
  object::SnapshotRequest snapshot;
  snapshot.bucket = "bucket";
  snapshot.key = "pages";
  std::vector<std::string> snapshots;
  for (uint64_t page = 0; page < 5; ++page) {
    snapshots.push_back(run(composed.snapshot(snapshot)).value().version_id);
    write_page(page * 512, std::string(512, 'b'));
    // A transfer that begins anew knows nothing of the one before.
    Transfer again(store, target);
    while (!run(again.step()).value()) {
    }
    EXPECT_EQ(target.all_blobs(), store.all_blobs());
  }
  object::ComposedObjects there(moved);
  const auto since = run(there.written({"bucket", "pages", {}}, {}, snapshots.back())).value();
  ASSERT_EQ(since.changes.size(), 1u);
  EXPECT_EQ(since.changes.front().run.length, 512u);

  write_page(0, std::string(8192, 'c'));
  for (const std::string& id : snapshots) {
    object::RemoveRequest remove;
    remove.bucket = "bucket";
    remove.key = "pages";
    remove.version_id = id;
    ASSERT_TRUE(run(objects.remove(remove)).ok());
    EXPECT_EQ(move_all(), 2);
    EXPECT_EQ(target.all_blobs(), store.all_blobs());
  }
  const uint64_t copied = transfer.counts().bytes;
  write_page(0, std::string(512, 'd'));
  EXPECT_EQ(move_all(), 2);
  EXPECT_EQ(transfer.counts().bytes, copied + 512);
  EXPECT_EQ(read_there("pages"), read("pages").value());
}

TEST_F(TransferTest, a_later_pass_copies_only_what_changed) {
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(put("k" + std::to_string(i), "before").ok());
  ASSERT_EQ(move_all(), 2);
  const uint64_t copied = transfer.counts().rows;
  ASSERT_TRUE(put("k3", "after").ok());
  ASSERT_TRUE(run(objects.remove("bucket", "k4", {})).ok());
  EXPECT_EQ(move_all(), 2);
  EXPECT_EQ(transfer.counts().rows, copied + 1);
  EXPECT_EQ(transfer.counts().removed, 1u);
  EXPECT_EQ(read_there("k3"), "after");
  EXPECT_EQ(target.all_blobs(), store.all_blobs());
}

TEST_F(TransferTest, an_interrupted_copy_leaves_nothing_behind) {
  const std::string large(object::kPartBytesMin, 'p');
  upload_in_parts("parts", {large, large, "the end"});
  int left = 4;
  target.fail = [&left](testing::StoreCall call) -> std::optional<Error> {
    if (call != testing::StoreCall::kCommit || --left > 0) return std::nullopt;
    return Error(Code::kIo, "the cluster is gone");
  };
  bool failed = false;
  for (int step = 0; step < 100 && !failed; ++step) failed = !run(transfer.step()).ok();
  ASSERT_TRUE(failed);
  target.fail = nullptr;
  EXPECT_GT(move_all(), 0);
  EXPECT_EQ(read_there("parts"), large + large + "the end");
  EXPECT_EQ(target.all_blobs(), store.all_blobs());
  EXPECT_EQ(target.rows(), store.rows());
}

TEST_F(TransferTest, a_scan_that_fails_does_not_hide_a_difference) {
  for (int i = 0; i < 1001; ++i) ASSERT_TRUE(put("k" + std::to_string(i), "").ok());
  ASSERT_EQ(move_all(), 2);
  ASSERT_TRUE(put("k1", "after").ok());
  int scans = 0;
  target.fail = [&scans](testing::StoreCall call) -> std::optional<Error> {
    if (call != testing::StoreCall::kScan || ++scans != 2) return std::nullopt;
    return Error(Code::kIo, "the cluster is gone");
  };
  ASSERT_FALSE(run(transfer.step()).ok());
  EXPECT_GT(move_all(), 0);
  EXPECT_EQ(read_there("k1"), "after");
}

TEST_F(TransferTest, a_store_that_is_closed_refuses_changes_and_is_read) {
  ASSERT_TRUE(put("k", "text").ok());
  store.refuse_changes(true);
  EXPECT_EQ(put("k", "other").error().code, Code::kBusy);
  EXPECT_EQ(read("k").value(), "text");
  store.refuse_changes(false);
  EXPECT_TRUE(put("k", "other").ok());
}

}  // namespace
}  // namespace strata::migration
