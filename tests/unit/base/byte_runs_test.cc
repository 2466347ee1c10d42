#include "common/base/byte_scan.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/base/parse.h"

namespace strata {
namespace {

constexpr size_t kLongestRun = 50;

// Each text has memory of just its size, so that a sanitizer sees a read beyond it.
TEST(ByteRuns, end_at_the_first_other_byte_wherever_it_is) {
  const auto is_digit = [](SixteenBytes bytes) { return in_range(bytes, '0', '9'); };
  for (size_t size = 0; size <= kLongestRun; ++size) {
    const std::vector<char> digits(size, '9');
    EXPECT_TRUE(all_bytes({digits.data(), size}, is_digit)) << size;
    for (size_t at = 0; at < size; ++at) {
      for (const char other : {'\0', '/', ':', '\xb0'}) {
        std::vector<char> text = digits;
        text[at] = other;
        text.back() = other;
        ASSERT_EQ(run_length({text.data(), size}, is_digit), at) << size;
      }
    }
  }
}

TEST(ByteRuns, end_with_the_text_when_zeroes_would_pass) {
  for (size_t size = 0; size <= kLongestRun; ++size) {
    const auto is_no_space = [](SixteenBytes bytes) { return bytes != ' '; };
    EXPECT_EQ(run_length(std::string(size, 'a'), is_no_space), size);
  }
}

TEST(ByteRuns, only_the_case_of_letters_is_ignored_at_any_place) {
  for (size_t size = 1; size <= kLongestRun; ++size) {
    for (size_t at = 0; at < size; ++at) {
      const auto with = [&](char byte) { return std::string(size, 'q').replace(at, 1, 1, byte); };
      ASSERT_TRUE(ascii_iequals(with('A'), with('a')) && ascii_iequals(with('z'), with('Z')));
      ASSERT_FALSE(ascii_iequals(with('@'), with('`')) || ascii_iequals(with('['), with('{')));
      ASSERT_FALSE(ascii_iequals(with('\xc1'), with('\xe1')));
    }
  }
}

}  // namespace
}  // namespace strata
