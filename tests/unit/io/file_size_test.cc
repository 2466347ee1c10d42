#include "common/runtime/io/file_size.h"

#include <gtest/gtest.h>

#include "common/base/bytes.h"

namespace strata::io {
namespace {

// A file of a filesystem that holds no longer ones.
class ShortFile final : public File {
 public:
  explicit ShortFile(uint64_t most) : most_(most) {}
  Result<size_t> read_at(uint64_t, MutableBytes) override { return size_t{0}; }
  Status write_at(uint64_t, Bytes) override { return {}; }
  Status sync_data() override { return {}; }
  Status sync() override { return {}; }
  Status truncate(uint64_t bytes) override {
    if (bytes > most_) return Error(Code::kTooLarge, "File too large");
    size_ = bytes;
    return {};
  }
  Status allocate(uint64_t, uint64_t) override { return {}; }
  Result<uint64_t> size() override { return size_; }

 private:
  const uint64_t most_;
  uint64_t size_ = 0;
};

TEST(FileSize, a_size_that_the_filesystem_cannot_hold_says_what_it_can) {
  // ext4 with blocks of 4 KiB.
  constexpr uint64_t kMost = 16 * kTiB - 4096;
  ShortFile file(kMost);
  const Status done = set_new_size(file, 64 * kTiB);
  ASSERT_FALSE(done.ok());
  EXPECT_EQ(done.error().code, Code::kTooLarge);
  EXPECT_NE(done.error().message.find(std::to_string(kMost)), std::string::npos)
      << done.error().message;
  EXPECT_EQ(*file.size(), 0U);
  EXPECT_TRUE(set_new_size(file, kMost).ok());
  EXPECT_EQ(*file.size(), kMost);
}

}  // namespace
}  // namespace strata::io
