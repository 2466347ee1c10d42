// Blobs that go to a socket from the page cache: on real files, because simulated ones have none.
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <csignal>
#include <thread>

#include "common/runtime/async/page_pipe.h"
#include "common/runtime/io/posix_file_system.h"
#include "tests/support/replica_fixture.h"
#include "tests/support/temp_folder.h"

namespace strata::store::local {
namespace {

using tests::random_text;
using tests::ReplicaFixture;

constexpr size_t kContentBytes = 10 * kMiB + 777;  // more than one mapping holds

struct Sent {
  std::string content;
  uint64_t from_pages = 0;
};

class PassedPages : public ::testing::Test {
 protected:
  PassedPages() : fixture_({&files_, &files_, &files_}, 3) {}
  void SetUp() override {
    std::signal(SIGPIPE, SIG_IGN);
    fixture_.folder = folder_.path();
    ASSERT_TRUE(fixture_.start().ok());
    ref_ = fixture_.put_blob("b", content_).value();
  }

  // What a client receives of the range.
  Result<Sent> send(uint64_t offset, uint64_t length) {
    std::array<int, 2> ends{};
    EXPECT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
    const UniqueFd peer(ends[1]);
    std::string received;
    std::thread reader([&] {
      std::array<char, 64 * kKiB> buffer{};
      ssize_t got = 0;
      while ((got = ::recv(peer.get(), buffer.data(), buffer.size(), 0)) > 0) {
        received.append(buffer.data(), static_cast<size_t>(got));
      }
    });
    auto passed = fixture_.run(send_task(async::Socket(UniqueFd(ends[0])), offset, length));
    reader.join();
    TRY(passed);
    return Sent{std::move(received), *passed};
  }
  async::Task<Result<uint64_t>> send_task(async::Socket socket, uint64_t offset, uint64_t length) {
    CO_TRY_ASSIGN(auto source, co_await fixture_.store().read_blob("p/b", ref_, offset, length));
    uint64_t from_pages = 0;
    for (;;) {
      CO_TRY_ASSIGN(const async::PieceToSend piece, co_await source->next_to_send());
      if (piece.size() == 0) co_return from_pages;
      from_pages += piece.page_bytes;
      const Deadline deadline = Deadline::after(std::chrono::seconds(60));
      if (piece.pages != nullptr) {
        for (size_t left = piece.page_bytes; left > 0;) {
          CO_TRY_ASSIGN(const size_t sent,
                        co_await async::send_pages(socket, *piece.pages, left, deadline));
          left -= sent;
        }
      } else {
        CO_TRY(co_await socket.send_all(piece.bytes, {}, deadline));
      }
    }
  }
  // The kernel may give up pages at any time, so it is tried until most were there.
  Sent send_from_pages(uint64_t offset, uint64_t length) {
    Sent sent;
    for (int tries = 0; tries < 100 && sent.from_pages < length / 2; ++tries) {
      sent = send(offset, length).value();
      EXPECT_EQ(sent.content, content_.substr(offset, length));
    }
    return sent;
  }

  const std::string content_ = random_text(7, kContentBytes);
  testing::TempFolder folder_;
  io::PosixFileSystem files_;
  ReplicaFixture fixture_;
  BlobRef ref_;
};

TEST_F(PassedPages, bring_what_was_stored) {
  EXPECT_GE(send_from_pages(0, kContentBytes).from_pages, kContentBytes / 2);
  for (const uint64_t offset : {1U, 65'536U, 1'000'001U, 3'333'333U}) {
    EXPECT_GT(send_from_pages(offset, kContentBytes - offset - 5).from_pages, 0U) << offset;
  }
}

TEST_F(PassedPages, are_not_sent_when_they_are_damaged) {
  EXPECT_GT(send_from_pages(0, kContentBytes).from_pages, 0U);
  for (const char* const drive : {"/d0", "/d1"}) {
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(folder_ / (drive + std::string("/blobs")))) {
      if (!entry.is_regular_file()) continue;
      auto file = files_.open(entry.path(), {.write = true}).value();
      std::array<std::byte, 1> one{};
      ASSERT_EQ(file->read_at(3 * kMiB, one).value(), 1U);
      one[0] ^= std::byte{16};
      ASSERT_TRUE(file->write_at(3 * kMiB, one).ok());
    }
  }
  EXPECT_EQ(send(0, kContentBytes).value().content, content_);
  fixture_.store().settle();
  EXPECT_GT(fixture_.store().status().corrupt_found, 0U);
}

TEST_F(PassedPages, end_when_the_client_leaves) {
  (void)send_from_pages(0, kContentBytes);
  std::array<int, 2> ends{};
  ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
  ::close(ends[1]);
  const auto passed = fixture_.run(send_task(async::Socket(UniqueFd(ends[0])), 0, kContentBytes));
  ASSERT_FALSE(passed.ok());
  EXPECT_EQ(passed.error().code, Code::kClosed);
  // What was left in its pipe reaches nobody else.
  EXPECT_EQ(send(0, kContentBytes).value().content, content_);
}

}  // namespace
}  // namespace strata::store::local
