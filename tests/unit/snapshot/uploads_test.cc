#include "blockdev/volume/snapshot/uploads.h"

#include <gtest/gtest.h>

#include <cstring>
#include <thread>

#include "blockdev/volume/record_text.h"
#include "blockdev/volume/snapshot/repository/collector.h"
#include "common/base/digest/checksum.h"
#include "tests/support/manual_clock.h"
#include "tests/support/snapshot_fixture.h"

namespace strata::snapshot {
namespace {

using repository::kChunkBytes;

constexpr uint64_t kUploadSize = 8 * kChunkBytes;

// As older releases wrote it.
std::string upload_file(const std::string& name, const std::string& parent_id, uint64_t size_bytes,
                        const std::map<uint32_t, repository::ChunkId>& blocks) {
  std::string out = "strata-upload 1\nname " + name + "\nid " + std::string(32, 'c') + "\nsize " +
                    std::to_string(size_bytes) + "\nparent " + parent_id +
                    "\npatience 60\ncreated 5\n";
  out += "xxh3 " + volume::checksum_text(out) + "\n";
  uint64_t number = 0;
  for (const auto& [index, id] : blocks) {
    std::array<std::byte, 44> record;
    store_little<uint32_t>(record.data(), index);
    std::memcpy(&record[4], id.hash.data(), repository::kHashBytes);
    store_little<uint64_t>(&record[36], digest::xxh3(Bytes(record).first(36), ++number));
    out += as_text(record);
  }
  return out;
}

class UploadTest : public ::testing::Test, protected testing::SnapshotFixture {
 protected:
  UploadTest() { restart(); }

  void restart() {
    uploads_ = std::make_unique<SnapshotUploads>(
        SnapshotUploads::Deps{files_, clock_, folder_ / "uploads", service()});
    EXPECT_TRUE(uploads_->start().ok());
  }
  Status begin(const std::string& name, const std::string& parent = "") {
    return uploads_->begin({.name = name,
                            .id = std::string(31, 'a') + name.back(),
                            .size_bytes = kUploadSize,
                            .timeout = std::chrono::minutes(10)},
                           parent);
  }
  // A chunk of that byte.
  Status put(const std::string& name, uint64_t index, int value) {
    const ByteVector bytes(kChunkBytes, std::byte(value));
    return uploads_->put(name, index, repository::chunk_id(bytes), bytes);
  }
  bool has(const std::string& name) { return uploads_->percent_of(name).value().has_value(); }
  // What the snapshot holds, a byte for each chunk.
  std::vector<int> content(const std::string& name) {
    const ByteVector all = snapshot_bytes(name);
    std::vector<int> out;
    for (size_t at = 0; at < all.size(); at += kChunkBytes) {
      out.push_back(std::to_integer<int>(all[at]));
    }
    return out;
  }

  testing::TempFolder folder_;
  io::PosixFileSystem files_;
  io::ManualClock clock_;
  std::unique_ptr<SnapshotUploads> uploads_;
};

TEST_F(UploadTest, is_a_snapshot_once_it_is_complete) {
  ASSERT_TRUE(begin("up1").ok());
  ASSERT_TRUE(put("up1", 0, 1).ok());
  ASSERT_TRUE(put("up1", 7, 2).ok());
  ASSERT_TRUE(put("up1", 0, 3).ok()) << "written again";
  ASSERT_TRUE(put("up1", 4, 0).ok()) << "zeroes count";
  EXPECT_FALSE(service().show("up1", "own").ok());
  ASSERT_TRUE(uploads_->complete("up1", {.blocks = 3, .checksum = {}}).ok());
  EXPECT_EQ(content("up1"), (std::vector<int>{3, 0, 0, 0, 0, 0, 0, 2}));
  EXPECT_EQ(put("up1", 1, 1).error().code, Code::kNotFound) << "it does not change any more";
  EXPECT_EQ(place().count("claims/"), 0U);
  ASSERT_TRUE(service().restore("up1", "own", "db").ok());
  EXPECT_TRUE(volume_bytes("db") == snapshot_bytes("up1"));
}

TEST_F(UploadTest, refuses_a_claim_that_does_not_hold_and_goes_on) {
  ASSERT_TRUE(begin("up1").ok());
  ASSERT_TRUE(put("up1", 1, 1).ok());
  ASSERT_TRUE(put("up1", 0, 2).ok());
  EXPECT_EQ(uploads_->complete("up1", {.blocks = 1, .checksum = {}}).error().reason,
            kUploadMismatch);
  std::string all;
  for (const int value : {2, 1}) {
    all += as_text(repository::chunk_id(ByteVector(kChunkBytes, std::byte(value))).hash);
  }
  std::string wrong = digest::sha256(as_bytes(all));
  wrong[0] = static_cast<char>(wrong[0] ^ 1);
  EXPECT_EQ(uploads_->complete("up1", {.blocks = 2, .checksum = wrong}).error().reason,
            kUploadMismatch);
  EXPECT_TRUE(uploads_->complete("up1", {2, digest::sha256(as_bytes(all))}).ok());
}

TEST_F(UploadTest, begins_as_its_parent_even_if_that_is_deleted) {
  ASSERT_TRUE(begin("up1").ok());
  for (uint64_t i = 0; i < 4; ++i) ASSERT_TRUE(put("up1", i, 5).ok());
  ASSERT_TRUE(uploads_->complete("up1", {.blocks = 4, .checksum = {}}).ok());
  ASSERT_TRUE(begin("up2", "up1").ok());
  ASSERT_TRUE(service().remove("up1", "own").ok());
  snapshot::Repository& own = *service().repository("own").value();
  repository::Collector collector(own.store(), own.claims());
  EXPECT_EQ(collector.step().error().code, Code::kBusy) << "a snapshot is being written";
  ASSERT_TRUE(put("up2", 1, 0).ok());
  ASSERT_TRUE(put("up2", 2, 6).ok());
  ASSERT_TRUE(uploads_->complete("up2", {.blocks = 2, .checksum = {}}).ok());
  EXPECT_EQ(content("up2"), (std::vector<int>{5, 0, 6, 5, 0, 0, 0, 0}));
  EXPECT_EQ(begin("up3", "nothing").error().code, Code::kNotFound);
  EXPECT_EQ(place().count("claims/"), 0U) << "what failed leaves nothing";
}

TEST_F(UploadTest, what_was_answered_survives_a_restart) {
  ASSERT_TRUE(begin("up1").ok());
  ASSERT_TRUE(put("up1", 3, 7).ok());
  restart();
  ASSERT_TRUE(has("up1"));
  ASSERT_TRUE(put("up1", 6, 9).ok());
  ASSERT_TRUE(uploads_->complete("up1", {.blocks = 2, .checksum = {}}).ok());
  EXPECT_EQ(content("up1"), (std::vector<int>{0, 0, 0, 7, 0, 0, 9, 0}));
  restart();
  EXPECT_FALSE(has("up1"));
}

// Each call to the place in turn is the last one of a server; the client then asks the next server.
TEST_F(UploadTest, goes_on_after_a_server_died_at_any_step) {
  for (int last = 0;; ++last) {
    const std::string name = "up" + std::to_string(last) + "-1";
    ASSERT_TRUE(begin(name).ok());
    ASSERT_TRUE(put(name, 0, 1).ok());
    std::atomic<int> calls{0};
    place().set_refuse([&](auto, const std::string&) {
      return calls++ < last ? Status() : Error(Code::kIo, "dead");
    });
    const bool written = put(name, 1, 2).ok();
    const bool done = written && uploads_->complete(name, {.blocks = 2, .checksum = {}}).ok();
    place().set_refuse({});
    restart();
    if (!written) {
      ASSERT_TRUE(put(name, 1, 2).ok());
    }
    if (service().show(name, "own").ok()) {
      EXPECT_EQ(put(name, 2, 3).error().code, Code::kNotFound) << "it would not be in the snapshot";
    } else {
      ASSERT_FALSE(done);
      ASSERT_TRUE(put(name, 1, 2).ok());
      ASSERT_TRUE(uploads_->complete(name, {.blocks = 2, .checksum = {}}).ok());
    }
    EXPECT_EQ(content(name), (std::vector<int>{1, 2, 0, 0, 0, 0, 0, 0})) << last;
    ASSERT_TRUE(uploads_->step().ok());
    ASSERT_EQ(place().count("claims/") + place().count("uploads/"), 0U) << last;
    if (calls <= last) break;
  }
}

TEST_F(UploadTest, keeps_the_collector_away_however_long_it_takes) {
  ASSERT_TRUE(begin("up1").ok());
  io::ManualClock later;
  later.advance(std::chrono::years(100));
  repository::Claims of_another_server(place(), "0123", later);
  EXPECT_EQ(of_another_server.enter_collect().error().code, Code::kBusy);
}

TEST_F(UploadTest, one_that_an_older_release_left_in_its_folder_is_completed) {
  ASSERT_TRUE(begin("up1").ok());
  ASSERT_TRUE(put("up1", 0, 5).ok());
  ASSERT_TRUE(uploads_->complete("up1", {.blocks = 1, .checksum = {}}).ok());
  repository::ChunkStore& store = service().repository("own").value()->store();
  const repository::Manifest parent = store.manifest("up1").value();
  const ByteVector block(kChunkBytes, std::byte{7});
  ASSERT_TRUE(store.put_chunk(repository::chunk_id(block), block).ok());
  const std::string file =
      upload_file("old", parent.id, kUploadSize, {{3, repository::chunk_id(block)}});
  ASSERT_TRUE(io::create_directories(files_, folder_ / "uploads").ok());
  ASSERT_TRUE(io::write_file_atomic(files_, folder_ / "uploads/old", as_bytes(file)).ok());
  ASSERT_TRUE(io::write_file_atomic(files_, folder_ / "uploads/.old.parent",
                                    repository::encode_manifest(parent))
                  .ok());
  restart();
  EXPECT_TRUE(files_.list(folder_ / "uploads")->empty());
  ASSERT_TRUE(put("old", 6, 9).ok());
  ASSERT_TRUE(uploads_->complete("old", {.blocks = 2, .checksum = {}}).ok());
  EXPECT_EQ(content("old"), (std::vector<int>{5, 0, 0, 7, 0, 0, 9, 0}));
}

TEST(UploadFile, ends_at_its_first_bad_record_and_is_refused_with_a_bad_head) {
  const repository::ChunkId id = repository::chunk_id(ByteVector(kChunkBytes));
  const std::string good = upload_file("up", "-", kGiB, {{1, id}, {2, id}, {3, id}});
  const size_t head = upload_file("up", "-", kGiB, {}).size();
  EXPECT_EQ(decode_upload_file(as_bytes(good))->blocks.size(), 3U);
  for (size_t at = 0; at < good.size(); ++at) {
    std::string bad = good;
    bad[at] = static_cast<char>(bad[at] ^ 1);
    for (const std::string& text : {bad, good.substr(0, at)}) {
      const auto file = decode_upload_file(as_bytes(text));
      ASSERT_EQ(file.ok(), at >= head) << "byte " << at;
      if (!file.ok()) continue;
      EXPECT_EQ(file->blocks.size(), (at - head) / 44) << "byte " << at;
    }
  }
}

TEST_F(UploadTest, after_a_restart_missing_chunks_are_noticed) {
  ASSERT_TRUE(begin("up1").ok());
  ASSERT_TRUE(put("up1", 3, 7).ok());
  const auto id = repository::chunk_id(ByteVector(kChunkBytes, std::byte{7}));
  ASSERT_TRUE(place().remove(repository::chunk_key(id)).ok());
  restart();
  EXPECT_EQ(uploads_->complete("up1", {.blocks = 1, .checksum = {}}).error().code, Code::kCorrupt);
  EXPECT_TRUE(uploads_->abandon("up1").ok());
}

TEST_F(UploadTest, does_not_inherit_a_damaged_chunk_of_its_parent) {
  ASSERT_TRUE(begin("up1").ok());
  ASSERT_TRUE(put("up1", 3, 7).ok());
  ASSERT_TRUE(uploads_->complete("up1", {.blocks = 1, .checksum = {}}).ok());
  place().flip_bit(
      repository::chunk_key(repository::chunk_id(ByteVector(kChunkBytes, std::byte{7}))), 9);
  ASSERT_FALSE(finish(service().verify("up1", "own")).ok());
  ASSERT_TRUE(begin("up2", "up1").ok());
  ASSERT_FALSE(uploads_->complete("up2", {.blocks = 0, .checksum = {}}).ok());
  ASSERT_TRUE(put("up2", 3, 7).ok());
  EXPECT_TRUE(uploads_->complete("up2", {.blocks = 1, .checksum = {}}).ok());
  EXPECT_TRUE(finish(service().verify("up1", "own")).ok());
}

TEST_F(UploadTest, ends_when_its_client_forgets_it) {
  ASSERT_TRUE(begin("up1").ok());
  clock_.advance(std::chrono::minutes(9));
  ASSERT_TRUE(put("up1", 3, 7).ok());
  clock_.advance(std::chrono::minutes(9));
  ASSERT_TRUE(uploads_->step().ok());
  EXPECT_TRUE(has("up1"));
  clock_.advance(std::chrono::minutes(2));
  ASSERT_TRUE(uploads_->step().ok());
  EXPECT_FALSE(has("up1"));
  EXPECT_EQ(uploads_->progress().findings, 1U);
  EXPECT_EQ(place().count("claims/"), 0U);
  EXPECT_EQ(put("up1", 3, 7).error().code, Code::kNotFound);
}

TEST_F(UploadTest, many_threads_write_at_once) {
  ASSERT_TRUE(begin("up1").ok());
  std::vector<std::thread> threads;
  threads.reserve(8);
  for (int i = 0; i < 8; ++i) {
    threads.emplace_back(
        [this, i] { EXPECT_TRUE(put("up1", static_cast<uint64_t>(i), i + 1).ok()); });
  }
  for (std::thread& one : threads) one.join();
  EXPECT_EQ(put("up1", 8, 1).error().code, Code::kOutOfRange);
  ASSERT_TRUE(uploads_->complete("up1", {.blocks = 8, .checksum = {}}).ok());
  EXPECT_EQ(content("up1"), (std::vector<int>{1, 2, 3, 4, 5, 6, 7, 8}));
}

// Each write to `b` follows one to `a` of the same number: no moment has a later one in `b`.
TEST_F(UploadTest, snapshots_of_several_volumes_are_of_one_moment) {
  for (const char* name : {"a", "b"}) ASSERT_TRUE(catalog().create(name, kChunkBytes).ok());
  std::atomic<uint32_t> written{0};
  std::atomic<bool> stop{false};
  std::thread writer([&] {
    const auto a = catalog().lease("a").value();
    const auto b = catalog().lease("b").value();
    testing::BlockIo first(a->device());
    testing::BlockIo second(b->device());
    testing::AlignedBuffer block(4096);
    for (uint32_t i = 1; !stop.load(); ++i) {
      std::memcpy(block.bytes().data(), &i, sizeof i);
      EXPECT_EQ(first.write(0, block.bytes()), 0);
      EXPECT_EQ(second.write(0, block.bytes()), 0);
      written.store(i);
    }
  });
  for (int round = 0; round < 5; ++round) {
    const uint32_t before = written.load();
    while (written.load() < before + 3) std::this_thread::yield();
    const auto common = std::make_shared<ConsistencyGroup>(2);
    const std::string suffix = std::to_string(round);
    const auto a = service().create("a", "a" + suffix, "own", 0, {.id = {}, .common = common});
    const auto b = service().create("b", "b" + suffix, "own", 0, {.id = {}, .common = common});
    ASSERT_TRUE(finish(a).ok());
    ASSERT_TRUE(finish(b).ok());
    const auto in_a = load_little<uint32_t>(snapshot_bytes("a" + suffix).data());
    const auto in_b = load_little<uint32_t>(snapshot_bytes("b" + suffix).data());
    EXPECT_TRUE(in_a == in_b || in_a == in_b + 1) << in_a << " and " << in_b;
  }
  stop.store(true);
  writer.join();
}

TEST_F(UploadTest, a_volume_that_cannot_come_lets_the_others_go) {
  ASSERT_TRUE(catalog().create("a", kChunkBytes).ok());
  const auto common = std::make_shared<ConsistencyGroup>(2);
  const auto a = service().create("a", "a1", "own", 0, {.id = {}, .common = common});
  common->cancel();
  EXPECT_FALSE(finish(a).ok());
  EXPECT_TRUE(snapshot("a", "a2").ok()) << "the volume can have another";
}

}  // namespace
}  // namespace strata::snapshot
