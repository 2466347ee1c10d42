// Blobs up to a mebibyte, which travel with their commit: no file, one flush, checked by the block.
#include <gtest/gtest.h>

#include <fcntl.h>

#include "common/base/log.h"
#include "common/runtime/async/when_all.h"
#include "common/runtime/io/posix_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"
#include "tests/support/temp_folder.h"

namespace strata::store::local {
namespace {

constexpr uint64_t kWholeMax = drive::kWholeBlobBytesMax;

class SmallBlobs : public ::testing::Test {
 protected:
  void SetUp() override {
    log::start(log::Level::kOff, log::Format::kHuman);
    store_.small_blob_bytes_max = drive::kSmallBlobBytesMax;
    store_.memory = &memory_;
    ASSERT_TRUE(store_.start().ok());
  }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  // In pieces of 50,000 bytes. pause_at: waits there until the writer has given its memory back.
  async::Task<Result<BlobRef>> upload(std::string key, std::string content, bool known,
                                      size_t pause_at = SIZE_MAX) {
    std::optional<uint64_t> expected;
    if (known) expected = content.size();
    CO_TRY_ASSIGN(auto writer, co_await store_.store().create_blob("p/" + key, expected));
    const Deadline end = Deadline::after(std::chrono::seconds(30));
    for (size_t at = 0; at < content.size(); at += 50'000) {
      while (at == pause_at && memory_.taken() > drive::kBlockBytes &&
             !end.passed(std::chrono::steady_clock::now())) {
        co_await async::sleep_until(Deadline::after(std::chrono::milliseconds(5)));
      }
      CO_TRY(co_await writer->append(as_bytes(std::string_view(content).substr(at, 50'000))));
    }
    CO_TRY_ASSIGN(const BlobRef ref, co_await writer->finish());
    Mutation mutation;
    mutation.placement = "p/" + key;
    mutation.adopts.push_back(std::move(writer));
    CO_TRY(co_await store_.store().commit(std::move(mutation)));
    co_return ref;
  }
  // Changes a byte of the content where it lies in the drive's first segment.
  void damage(size_t drive, std::string_view content, size_t at) {
    const std::string path = "/d" + std::to_string(drive) + "/index/" + drive::segment_name(1);
    const ByteVector all = io::read_file(disk_, path, kGiB).value();
    const size_t begin = as_text(Bytes(all)).find(content.substr(0, 64));
    const std::array changed = {~all.at(begin + at)};
    ASSERT_TRUE(disk_.open(path, {.write = true}).value()->write_at(begin + at, changed).ok());
  }

  MemoryAccount memory_{512 * kMiB};
  io::MemoryFileSystem disk_;
  tests::ReplicaFixture store_{{&disk_, &disk_, &disk_}, 3};
};

TEST_F(SmallBlobs, of_every_length_come_back_after_a_power_cut_and_only_longer_ones_have_files) {
  std::vector<std::pair<BlobRef, std::string>> blobs;
  for (const uint64_t size : {uint64_t{0}, kWholeMax, kWholeMax + 1, 256 * kKiB, 256 * kKiB + 1,
                              kMiB - 1, kMiB, kMiB + 1}) {
    for (const bool known : {true, false}) {
      const std::string content = tests::random_text(size, size);
      blobs.emplace_back(store_.run(upload("k", content, known)).value(), content);
      EXPECT_EQ(blobs.back().first.in_index, size <= kMiB) << size << " " << known;
    }
  }
  disk_.cut_after(0);
  store_.stop();
  EXPECT_EQ(memory_.taken(), 0u);
  SeededRandom random(1);
  disk_.crash(random, {.survival = io::Survival::kNothing});
  ASSERT_TRUE(store_.start().ok());
  for (const auto& [ref, content] : blobs) {
    ASSERT_TRUE(store_.read_blob("k", ref).value() == content) << content.size();
    for (int i = 0; i < 20; ++i) {
      const uint64_t from = random.below(content.size() + 1);
      const uint64_t length = random.below(content.size() - from + 1);
      ASSERT_TRUE(store_.read_blob("k", ref, from, length).value() == content.substr(from, length));
    }
  }
}

TEST_F(SmallBlobs, one_whose_client_pauses_goes_to_files_and_frees_its_memory) {
  const std::string content = tests::random_text(1, 900'000);
  const BlobRef ref = store_.run(upload("k", content, true, 300'000)).value();
  EXPECT_FALSE(ref.in_index);
  EXPECT_TRUE(store_.read_blob("k", ref).value() == content);
}

TEST_F(SmallBlobs, a_bad_block_costs_only_ranges_that_have_it_and_is_repaired_from_another_drive) {
  const std::string content = tests::random_text(1, 700'000);
  const BlobRef ref = store_.put_blob("k", content).value();
  store_.stop();
  for (size_t drive = 0; drive < 3; ++drive) damage(drive, content, 400'000);
  ASSERT_TRUE(store_.start().ok());
  EXPECT_TRUE(store_.read_blob("k", ref, 0, 390'000).value() == content.substr(0, 390'000));
  EXPECT_EQ(store_.read_blob("k", ref, 399'000, 10).error().code, Code::kCorrupt);
  damage(2, content, 400'000);  // good again
  EXPECT_TRUE(store_.read_blob("k", ref).value() == content);
  store_.store().settle();
  damage(2, content, 400'000);
  EXPECT_TRUE(store_.read_blob("k", ref).value() == content);
}

TEST_F(SmallBlobs, more_at_once_than_a_queue_of_changes_holds_are_all_taken) {
  const std::string content = tests::random_text(1, kMiB);
  std::vector<async::Task<Result<BlobRef>>> uploads;
  constexpr size_t kUploads = drive::kQueuedBytesMax / kMiB + 24;
  uploads.reserve(kUploads);
  for (size_t i = 0; i < kUploads; ++i) uploads.push_back(upload("k", content, true));
  for (const Result<BlobRef>& ref : store_.run(async::when_all(std::move(uploads)))) {
    ASSERT_TRUE(ref.ok()) << ref.error().to_string();
  }
}

TEST(SmallBlobsOnDisk, are_read_from_memory_the_page_cache_and_the_device_alike) {
  const testing::TempFolder folder;
  io::PosixFileSystem files;
  tests::ReplicaFixture store({&files}, 1);
  store.folder = folder.path();
  store.small_blob_bytes_max = drive::kSmallBlobBytesMax;
  ASSERT_TRUE(store.start().ok());
  std::vector<BlobRef> refs;
  const auto content = [](size_t i) {
    return tests::random_text(i, i % 50 == 0 ? 300'000 : 9'000);
  };
  for (size_t i = 0; i < 300; ++i) {
    refs.push_back(store.put_blob("k", content(i)).value());
    ASSERT_TRUE(store.read_blob("k", refs.back()).value() == content(i));
  }
  const auto segment = files.open(store.folder + "/d0/index/" + drive::segment_name(1), {}).value();
  for (const bool cold : {false, true}) {
    for (size_t i = 0; i < refs.size(); ++i) {
      if (cold) posix_fadvise(segment->descriptor(), 0, 0, POSIX_FADV_DONTNEED);
      ASSERT_TRUE(store.read_blob("k", refs[i]).value() == content(i)) << i;
    }
  }
  EXPECT_EQ(store.store().status().corrupt_found, 0u);
}

}  // namespace
}  // namespace strata::store::local
