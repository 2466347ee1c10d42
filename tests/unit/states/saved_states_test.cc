// Saved states give back what was saved, and hold exactly the blobs that they need.
#include <gtest/gtest.h>

#include <set>

#include "objstore/services/iam/revocation.h"
#include "tests/support/seeds.h"
#include "tests/unit/states/states_server.h"

namespace strata::states {
namespace {

size_t distinct_objects(const Contents& live, const std::map<std::string, Contents>& saved) {
  std::set<Contents::value_type> all(live.begin(), live.end());
  for (const auto& state : saved) all.insert(state.second.begin(), state.second.end());
  return all.size();
}

TEST(SavedStates, RandomOperationsAgreeWithAModel) {
  const uint64_t seed = tests::number_from("STRATA_TEST_SEED", 1);
  SCOPED_TRACE("seed " + std::to_string(seed));
  SeededRandom random(seed);
  StatesServer server(3, 2);
  ASSERT_TRUE(server.start().ok());
  std::map<std::string, Contents> saved;
  for (int step = 0; step < 300; ++step) {
    SCOPED_TRACE(step);
    const std::string key(1, "abcde"[random.next_u64() % 5]);
    const std::string name(1, "xyz"[random.next_u64() % 3]);
    const uint64_t choice = random.next_u64() % 40;
    if (choice < 14) {
      ASSERT_TRUE(server.put(key).ok());
    } else if (choice < 18) {
      (void)server.remove(key);  // the bucket may be missing
    } else if (choice < 24) {
      ASSERT_TRUE(server.states->save(name, name).ok());
      saved[name] = server.contents();
    } else if (choice < 27) {
      ASSERT_EQ(server.states->remove(name).ok(), saved.erase(name) == 1);
    } else if (choice < 29) {
      ASSERT_TRUE(server.wipe().ok());
    } else if (choice < 30) {
      server.stop();
      ASSERT_TRUE(server.start().ok());
    } else if (saved.contains(name)) {
      ASSERT_EQ(server.states->prepare(name).value(), name);
      ASSERT_EQ(server.restored(name), saved[name]);
    }
    ASSERT_EQ(server.blobs(), distinct_objects(server.contents(), saved));
  }
}

class SavedState : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(server.start().ok() && server.put("a").ok() && server.put("b").ok());
    ASSERT_TRUE(server.states->save("seed", "attached").ok());
    seed = server.contents();
  }
  void put_notes(int first, int step, const std::string& value) {
    store::Mutation mutation;
    mutation.placement = object::rows::kMetadataPlacement;
    for (int i = first; i < 7000; i += step) {
      mutation.puts.push_back({object::rows::metadata_record(std::to_string(i)), value});
    }
    ASSERT_TRUE(server.loops->run(server.store->commit(std::move(mutation))).ok());
  }
  Contents all_rows() {
    Contents all;
    const auto rows = server.drives.scan({.from = "", .to = "", .rows_max = store::kScanRowsMax});
    for (const store::Row& row : *rows) all[row.key] = row.value;
    return all;
  }

  StatesServer server;
  Contents seed;
};

TEST_F(SavedState, ARestoreWithoutChangesWritesNothing) {
  const uint64_t position = server.store->status().drives[0].position;
  EXPECT_EQ(server.restored("seed"), seed);
  EXPECT_EQ(server.store->status().drives[0].position, position);
}

TEST_F(SavedState, MoreChangesThanAreTrackedAreUndone) {
  put_notes(0, 2, "saved");
  ASSERT_TRUE(server.states->save("many", "").ok());
  const Contents saved = all_rows();
  put_notes(1, 3, "later");
  ASSERT_TRUE(server.states->restore("many").ok());
  EXPECT_EQ(all_rows(), saved);
  ASSERT_TRUE(server.wipe().ok());
  put_notes(1, 5, "later");
  ASSERT_TRUE(server.states->restore("many").ok());
  EXPECT_EQ(all_rows(), saved);
}

TEST_F(SavedState, RevokedSignInsStayRevoked) {
  iam::Directory& directory = *server.directory;
  const auto stamp = [&] { return iam::stamp_of(*directory.state(), directory.owner(), "owner"); };
  const std::string revoked = stamp();
  iam::Revocation everybody;
  everybody.all = true;
  ASSERT_TRUE(server.loops->run(iam::revoke_sessions(directory, everybody, 0)).ok());
  ASSERT_TRUE(server.states->restore("seed").ok());
  EXPECT_NE(stamp(), revoked);
}

TEST_F(SavedState, GoesToOtherDrivesWithItsKeys) {
  server.stop();  // so that the stamps are ahead of the other server's
  ASSERT_TRUE(server.start().ok() && server.put("c").ok() && server.keys->create("saved").ok());
  const store::Sequence stamp = server.store->next_stamp();
  ASSERT_TRUE(server.states->save("seed", "attached").ok());
  StatesServer other(4, 3, 2);
  ASSERT_TRUE(other.start().ok());
  const std::string own_keys = other.keys->text();
  ASSERT_TRUE(other.keys->create("later").ok());
  ASSERT_TRUE(other.read("copy", server.written("seed")).ok());
  EXPECT_TRUE(other.contents().empty());
  EXPECT_EQ(other.states->prepare("copy").value(), "attached");
  EXPECT_EQ(other.restored("copy"), server.contents());
  EXPECT_GT(other.store->next_stamp(), stamp);
  EXPECT_TRUE(other.keys->has("saved") && !other.keys->has("later"));
  ASSERT_TRUE(other.keys->remove_later_keys().ok());
  EXPECT_EQ(other.keys->text(), own_keys);
}

TEST_F(SavedState, AnotherAccountRefusesIt) {
  StatesServer other;
  other.account = "000000000002";
  ASSERT_TRUE(other.start().ok());
  EXPECT_EQ(other.read("copy", server.written("seed")).error().code, Code::kConflict);
}

TEST_F(SavedState, ABadStreamChangesNothing) {
  const std::string stream = server.written("seed");
  const size_t manifest_bytes = stream.find("........");
  for (size_t at = 0; at < stream.size(); at += at < manifest_bytes ? 1 : 50'000) {
    std::string flipped = stream;
    flipped[at] ^= 4;
    ASSERT_EQ(server.read("seed", flipped).error().code, Code::kInvalidArgument) << at;
    ASSERT_EQ(server.read("new", stream.substr(0, at)).error().code, Code::kInvalidArgument) << at;
  }
  const auto refuse = [](const std::string&) { return Status(Error(Code::kConflict, "no")); };
  EXPECT_FALSE(server.states->read("new", read_from(as_bytes(stream)), refuse).ok());
  EXPECT_FALSE(server.read("../new", stream).ok());
  EXPECT_EQ(server.disk.list("/states").value(), std::vector<std::string>{"seed.state"});
  EXPECT_EQ(server.blobs(), 2U);
  EXPECT_EQ(server.restored("seed"), seed);
}

TEST_F(SavedState, ADamagedFileIsRefusedAndItsSpaceComesBack) {
  ASSERT_TRUE(server.wipe().ok());
  server.stop();
  ByteVector bytes = io::read_file(server.disk, "/states/seed.state", kMiB).value();
  bytes.pop_back();
  ASSERT_TRUE(io::write_file_atomic(server.disk, "/states/seed.state", bytes).ok());
  ASSERT_TRUE(server.start().ok());
  EXPECT_NE(server.states->list().at(0).damage, "");
  EXPECT_FALSE(server.states->restore("seed").ok());
  ASSERT_TRUE(server.states->remove("seed").ok());
  EXPECT_EQ(server.blobs(), 0U);
}

TEST_F(SavedState, IsRefusedOnceAServerWithoutStatesHasDroppedABlob) {
  server.stop();
  ASSERT_TRUE(server.disk.rename("/states", "/unseen").ok());
  ASSERT_TRUE(server.start().ok() && server.remove("a").ok());
  server.stop();
  ASSERT_TRUE(server.disk.rename("/unseen", "/states").ok() && server.start().ok());
  EXPECT_EQ(server.states->restore("seed").error().code, Code::kConflict);
  ASSERT_TRUE(server.states->remove("seed").ok());
  seed.erase("a");
  EXPECT_EQ(server.contents(), seed);
}

}  // namespace
}  // namespace strata::states
