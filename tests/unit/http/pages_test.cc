// Bodies that leave the page cache without a copy.
#include <gtest/gtest.h>

#include <csignal>

#include "common/runtime/async/page_pipe.h"
#include "common/runtime/io/cached_pages.h"
#include "common/runtime/io/posix_file_system.h"
#include "tests/unit/http/test_server.h"

namespace strata::http::test {
namespace {

constexpr size_t kPagesBytes = 6 * kMiB + 99;
constexpr size_t kPieceBytes = 1'000'000;  // begins anywhere in a page

// The file's first bytes in memory, all others in a pipe if that works.
class PagesSource final : public async::ByteSource {
 public:
  explicit PagesSource(io::File& file)
      : file_(file), pages_(file, kPagesBytes), pipe_(async::PagePipe::create()) {}
  [[nodiscard]] async::Task<Result<Bytes>> next() override {
    buffer_.resize(std::min<size_t>(100'000, kPagesBytes - given_));
    CO_TRY_ASSIGN(const size_t got, file_.read_at(given_, buffer_));
    given_ += got;
    co_return Bytes(buffer_).first(got);
  }
  [[nodiscard]] async::Task<Result<async::PieceToSend>> next_to_send() override {
    const size_t bytes = std::min(kPieceBytes, kPagesBytes - given_);
    const async::PagePipe::Range range{
        .offset = given_, .length = bytes, .skip = 0, .bytes = bytes};
    const async::PagePipe::Check good = [](Bytes) { return Status(); };
    if (bytes > 0) {
      CO_TRY_ASSIGN(const bool filled, pipe_->fill(pages_, range, good));
      if (!filled) co_return Error(Code::kIo, "the pages that were just written are gone");
    }
    given_ += bytes;
    co_return async::PieceToSend{.bytes = {}, .pages = pipe_.get(), .page_bytes = bytes};
  }
  [[nodiscard]] bool ended() const noexcept override { return given_ == kPagesBytes; }

 private:
  io::File& file_;
  io::CachedPages pages_;
  std::unique_ptr<async::PagePipe> pipe_;
  ByteVector buffer_;
  size_t given_ = 0;
};

class PagesHandler final : public Handler {
 public:
  explicit PagesHandler(io::File& file) : file_(file) {}
  [[nodiscard]] async::Task<void> handle(Exchange& exchange) override {
    PagesSource source(file_);
    const Status sent = co_await exchange.respond_stream(ResponseHead(), kPagesBytes, source);
    static_cast<void>(sent);
  }
  [[nodiscard]] std::string refusal(int /*status*/, std::string_view why, std::string_view /*id*/,
                                    Headers& /*fields*/) override {
    return std::string(why);
  }

 private:
  io::File& file_;
};

TEST(Pages, arrive_whole_and_leave_the_connection_usable) {
  std::signal(SIGPIPE, SIG_IGN);
  const std::string path = ::testing::TempDir() + "/strata_pages_" + std::to_string(getpid());
  io::PosixFileSystem files;
  auto file = files.open(path, {.write = true, .create = true}).value();
  ASSERT_TRUE(files.remove_file(path).ok());
  std::string content(kPagesBytes, ' ');
  for (size_t i = 0; i < content.size(); ++i) content[i] = pattern_byte(i);
  ASSERT_TRUE(file->write_at(0, as_bytes(content)).ok());

  PagesHandler handler(*file);
  CountingObserver observer;
  LoopThread loop;
  Server server({&loop.loop()}, async::Listener::tcp({"127.0.0.1", 0}).value(), handler, &observer,
                {}, nullptr, false);
  server.start();
  {
    RawClient client(server.port());
    for (int i = 0; i < 3; ++i) {
      client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n");
      const Answer answer = client.read_answer();
      ASSERT_EQ(answer.status, 200);
      ASSERT_TRUE(answer.body == content);  // not EXPECT_EQ, which would print both
    }
  }
  observer.wait_for_exchanges(3);
  EXPECT_GE(observer.exchanges()[0].response_bytes, kPagesBytes);
  {
    RawClient leaves(server.port());
    leaves.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n");
    leaves.receive();
  }
  observer.wait_until_all_closed(2);
  server.stop(Deadline::after(5s));
}

}  // namespace
}  // namespace strata::http::test
