// Removing a key that has only uncommitted blocks.
#include "objstore/object/composed_objects.h"
#include "tests/support/object_fixture.h"

namespace strata::object {
namespace {

class UncommittedRemoval : public testing::ObjectFixture {
 protected:
  void stage() {
    PutBlockRequest request;
    request.bucket = "bucket";
    request.key = "k";
    request.name = "a";
    async::MemorySource body(as_bytes(std::string_view("abc")));
    ASSERT_TRUE(run(composed.put_block(std::move(request), body)).ok());
  }
  Result<Removal> discard() {
    RemoveRequest request;
    request.bucket = "bucket";
    request.key = "k";
    request.discards_blocks = true;
    return run(objects.remove(std::move(request)));
  }

  ComposedObjects composed{objects};
};

TEST_F(UncommittedRemoval, leaves_no_row_and_no_delete_marker) {
  ASSERT_TRUE(run(objects.set_versioning("bucket", Versioning::kEnabled)).ok());
  const auto rows = store.rows();
  stage();
  ASSERT_TRUE(discard().ok());
  EXPECT_EQ(store.owned_blobs(), 0u);
  EXPECT_EQ(store.rows(), rows);
  EXPECT_FAILS(discard(), Code::kNotFound, reason::kNoSuchKey);
}

TEST_F(UncommittedRemoval, keeps_the_blocks_if_the_disk_fails) {
  stage();
  store.fail = [](testing::StoreCall call) -> std::optional<Error> {
    if (call != testing::StoreCall::kCommit) return std::nullopt;
    return Error(Code::kIo, "the disk has failed");
  };
  EXPECT_FALSE(discard().ok());
  store.fail = nullptr;
  CommitBlocksRequest commit;
  commit.bucket = "bucket";
  commit.key = "k";
  commit.blocks = {{"a"}};
  ASSERT_TRUE(run(composed.commit_blocks(std::move(commit))).ok());
  EXPECT_EQ(read(get_request("k")).value(), "abc");
}

}  // namespace
}  // namespace strata::object
