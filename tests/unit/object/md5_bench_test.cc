#include "objstore/object/md5_batcher.h"

#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <thread>
#include <vector>

#include "common/base/random.h"
#include "common/runtime/async/event_loop.h"

namespace strata::object {
namespace {

// Shows the text in pieces of up to piece_max bytes, several ahead, and gives its digest.
std::string digest_of(Md5Batcher& batcher, const ByteVector& content, size_t piece_max,
                      uint64_t seed) {
  SeededRandom random(seed);
  const std::shared_ptr<Md5Batcher::Stream> text = batcher.new_stream();
  std::vector<std::future<void>> seen;
  for (Bytes left(content); !left.empty();) {
    const size_t bytes = std::min<size_t>(1 + random.next_u64() % piece_max, left.size());
    auto told = std::make_shared<std::promise<void>>();
    seen.push_back(told->get_future());
    text->observe(left.first(bytes), [told] { told->set_value(); });
    left = left.subspan(bytes);
  }
  for (std::future<void>& one : seen) one.get();
  return text->finish();
}

// More texts than one thread takes at once, with pieces that are worth a change of thread and such
// that are not.
TEST(Md5Bench, gives_each_of_many_texts_its_own_digest) {
  constexpr size_t kTexts = 12;
  SeededRandom random(20261223);
  std::vector<ByteVector> texts(kTexts);
  for (ByteVector& text : texts) {
    text.resize(random.next_u64() % (2 * kMiB));
    random.fill(text);
  }
  std::vector<std::string> digests(kTexts);
  {
    Md5Batcher batcher;
    std::vector<std::jthread> clients;
    for (size_t i = 0; i < kTexts; ++i) {
      const size_t piece_max = i % 2 == 0 ? 200 * kKiB : 50 * kKiB;
      clients.emplace_back(
          [&, i, piece_max] { digests[i] = digest_of(batcher, texts[i], piece_max, i); });
    }
  }
  for (size_t i = 0; i < kTexts; ++i) EXPECT_EQ(digests[i], digest::md5(texts[i])) << i;
}

TEST(Md5Bench, knows_the_digest_of_nothing) {
  Md5Batcher batcher;
  EXPECT_EQ(batcher.new_stream()->finish(), digest::md5({}));
}

async::detail::Detached add_in_pieces(Md5Batcher::Stream& text, Bytes left, size_t piece_bytes) {
  while (!left.empty()) {
    const Bytes piece = left.first(std::min(piece_bytes, left.size()));
    left = left.subspan(piece.size());
    co_await text.hash_inline(piece);
  }
}

// More of them than there are lanes, and few begin or end with a block.
TEST(Md5Bench, gives_each_short_text_of_one_turn_its_own_digest) {
  SeededRandom random(20261226);
  Md5Batcher batcher;
  std::vector<ByteVector> contents(27);
  std::vector<std::shared_ptr<Md5Batcher::Stream>> texts;
  auto loop = async::EventLoop::create().value();
  loop->post([&] {
    for (ByteVector& content : contents) {
      content.resize(random.below(texts.size() % 3 == 0 ? 200 : Md5Batcher::kOffloadBytesMin));
      random.fill(content);
      add_in_pieces(*texts.emplace_back(batcher.new_stream()), content,
                    1 + random.below(20 * kKiB));
    }
    loop->stop();
  });
  ASSERT_TRUE(loop->run().ok());
  for (size_t i = 0; i < texts.size(); ++i) {
    EXPECT_EQ(texts[i]->finish(), digest::md5(contents[i])) << i;
  }
}

}  // namespace
}  // namespace strata::object
