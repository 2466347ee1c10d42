#include "blockdev/volume/snapshot/repository/chunk_store.h"

#include <gtest/gtest.h>

#include "tests/support/manual_clock.h"
#include "tests/support/memory_place.h"

namespace strata::repository {
namespace {

TEST(ChunkStoreTest, a_chunk_that_two_put_at_once_is_new_once) {
  const io::ManualClock clock;
  auto owned = std::make_unique<MemoryPlace>(clock);
  MemoryPlace& place = *owned;
  ChunkStore store(std::move(owned));
  const ByteVector bytes(kChunkBytes, std::byte{1});
  const ChunkId id = chunk_id(bytes);
  int news = 0;
  const auto put = [&] { news += store.put_chunk(id, bytes).value() ? 1 : 0; };
  place.set_refuse([&](MemoryPlace::Call call, const std::string&) {
    if (call == MemoryPlace::Call::kPut) {
      place.set_refuse({});
      put();  // after the first has found the chunk missing
    }
    return Status();
  });
  put();
  EXPECT_EQ(news, 1);
  ASSERT_TRUE(store.remove_chunk(id).ok());
  put();
  EXPECT_EQ(news, 2);
}

}  // namespace
}  // namespace strata::repository
