// What uploads hold in memory: little while their clients pause, and never more than there is.
#include <gtest/gtest.h>

#include <deque>

#include "common/runtime/async/when_all.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

using async::Task;
using tests::random_text;
using tests::ReplicaFixture;

class PausedUploadTest : public ::testing::Test {
 protected:
  void SetUp() override {
    fixture_.memory = &memory_;
    ASSERT_TRUE(fixture_.start().ok());
  }
  // Sends the first part, waits until no upload holds more than `held`, and then sends the rest.
  Task<Result<BlobRef>> upload(std::string key, std::string content, size_t first, uint64_t held) {
    CO_TRY_ASSIGN(auto writer, co_await fixture_.store().create_blob("p/" + key, content.size()));
    CO_TRY(co_await writer->append(as_bytes(content).first(first)));
    const Deadline end = Deadline::after(std::chrono::seconds(30));
    while (memory_.taken() > held) {
      if (end.passed(std::chrono::steady_clock::now())) {
        co_return Error(Code::kTimeout, "a paused upload holds " + std::to_string(memory_.taken()));
      }
      co_await async::sleep_until(Deadline::after(std::chrono::milliseconds(5)));
    }
    CO_TRY(co_await writer->append(as_bytes(content).subspan(first)));
    CO_TRY_ASSIGN(const BlobRef ref, co_await writer->finish());
    Mutation mutation;
    mutation.placement = "p/" + key;
    mutation.puts.push_back({key, ref.id.to_hex()});
    mutation.adopts.push_back(std::move(writer));
    CO_TRY(co_await fixture_.store().commit(std::move(mutation)));
    co_return ref;
  }

  // Puts what it can into the writer's room, in pieces of any length, and pauses at times for
  // longer than a writer keeps a run for.
  Task<Result<BlobRef>> upload_in_room(std::string key, std::string content, SeededRandom& random) {
    CO_TRY_ASSIGN(auto writer, co_await fixture_.store().create_blob("p/" + key, content.size()));
    uint64_t in_room = 0;
    for (Bytes left = as_bytes(content); !left.empty();) {
      Bytes piece = left.first(std::min<size_t>(left.size(), 1 + random.next_u64() % 150'000));
      const MutableBytes room = writer->next_buffer();
      if (!room.empty()) {
        piece = piece.first(std::min(piece.size(), room.size()));
        std::ranges::copy(piece, room.begin());
        in_room += piece.size();
        CO_TRY(co_await writer->append(room.first(piece.size())));
      } else {
        CO_TRY(co_await writer->append(piece));
      }
      left = left.subspan(piece.size());
      const Deadline end = Deadline::after(std::chrono::seconds(30));
      const bool pauses = random.next_u64() % 16 == 0;
      while (pauses && memory_.taken() > drive::kBlockBytes &&
             !end.passed(std::chrono::steady_clock::now())) {
        co_await async::sleep_until(Deadline::after(std::chrono::milliseconds(50)));
      }
    }
    EXPECT_GT(in_room, content.size() / 2);
    CO_TRY_ASSIGN(const BlobRef ref, co_await writer->finish());
    Mutation mutation;
    mutation.placement = "p/" + key;
    mutation.puts.push_back({key, ref.id.to_hex()});
    mutation.adopts.push_back(std::move(writer));
    CO_TRY(co_await fixture_.store().commit(std::move(mutation)));
    co_return ref;
  }

  MemoryAccount memory_{32 * kMiB};
  std::deque<io::MemoryFileSystem> disks_ = std::deque<io::MemoryFileSystem>(3);
  ReplicaFixture fixture_{{&disks_[0], &disks_[1], &disks_[2]}, 3};
};

TEST_F(PausedUploadTest, holds_less_than_a_block_and_goes_on_where_it_was) {
  const std::string content = random_text(1, 3'000'000);
  for (const size_t first : {size_t{200'000}, size_t{1'500'000}, size_t{2 * 1024 * 1024}}) {
    const std::string key = "k" + std::to_string(first);
    const Result<BlobRef> ref = fixture_.run(upload(key, content, first, drive::kBlockBytes));
    ASSERT_TRUE(ref.ok()) << ref.error().message;
    EXPECT_EQ(fixture_.read_blob(key, *ref).value(), content);
    EXPECT_EQ(memory_.taken(), 0U);
  }
}

TEST_F(PausedUploadTest, stores_what_was_put_into_its_room) {
  SeededRandom random(20261224);
  for (const size_t length : {size_t{1'048'576}, size_t{3'333'333}, size_t{6'000'001}}) {
    const std::string key = "r" + std::to_string(length);
    const std::string content = random_text(length, length);
    const Result<BlobRef> ref = fixture_.run(upload_in_room(key, content, random));
    ASSERT_TRUE(ref.ok()) << ref.error().message;
    EXPECT_EQ(fixture_.read_blob(key, *ref).value(), content);
  }
}

TEST_F(PausedUploadTest, more_uploads_than_there_is_memory_for_all_end_well) {
  constexpr size_t kUploads = 60;  // of a MiB and more each, at full speed
  std::vector<std::string> contents;
  std::vector<Task<Result<BlobRef>>> uploads;
  for (size_t i = 0; i < kUploads; ++i) {
    contents.push_back(random_text(i, 1'300'000));
    uploads.push_back(upload("k" + std::to_string(i), contents.back(), 1'000'000, memory_.limit()));
  }
  const auto refs = fixture_.run(async::when_all(std::move(uploads)));
  for (size_t i = 0; i < kUploads; ++i) {
    ASSERT_TRUE(refs[i].ok()) << refs[i].error().message;
    if (i % 20 == 0) {
      EXPECT_EQ(fixture_.read_blob("k" + std::to_string(i), *refs[i]).value(), contents[i]);
    }
  }
  EXPECT_EQ(memory_.taken(), 0U);
}

}  // namespace
}  // namespace strata::store::local
