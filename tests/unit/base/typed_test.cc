// Text as people type and save it.
#include "common/base/user_input.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/base/bytes.h"
#include "common/base/parse.h"

namespace strata {
namespace {

using std::string_literals::operator""s;

TEST(TypedSize, is_read_as_kubernetes_and_people_write_it) {
  for (const char* text : {"1Gi", "1 GB", "+1G", "1gib", " 1024 Mi ", "1GB/s"}) {
    EXPECT_EQ(parse_size(text).value(), kGiB) << text;
  }
  EXPECT_EQ(parse_size("1.1G").value(), 1'181'118'464U) << "whole blocks of 4 KiB";
  EXPECT_EQ(parse_size("1.5K").value(), 1536U);
}

TEST(TypedDuration, may_have_several_parts_and_long_units) {
  for (const char* text : {"1h30m", "90min", "1H 30M", "1.5 hours", "5400 s"}) {
    EXPECT_EQ(parse_duration_ms(text).value(), 5'400'000U) << text;
  }
  EXPECT_EQ(parse_duration_ms("1w").value(), parse_duration_ms("7D").value());
}

TEST(TextFile, is_the_same_however_it_was_saved) {
  const std::string wanted = "a\n\xc3\xb6\xf0\x9f\x98\x80\n";
  const std::string little = "a\0\r\0\n\0\xf6\0\x3d\xd8\0\xde\n\0"s;
  const std::string big = "\0a\0\n\0\xf6\xd8\x3d\xde\0\0\n"s;
  for (const std::string& raw :
       {wanted, "\xef\xbb\xbf" + wanted, "a\r\n\xc3\xb6\xf0\x9f\x98\x80\r"s, "\xff\xfe" + little,
        "\xfe\xff" + big, little, big}) {
    EXPECT_EQ(decode_text_file(raw), wanted) << ::testing::PrintToString(raw);
  }
}

TEST(TextFile, half_a_surrogate_pair_is_replaced) {
  EXPECT_EQ(decode_text_file("\xff\xfe\x3d\xd8"s), "\xef\xbf\xbd");
}

TEST(Switch, has_many_spellings) {
  EXPECT_EQ(parse_switch("TRUE"), true);
  EXPECT_EQ(parse_switch("No\r"), false);
  EXPECT_EQ(parse_switch("insecure"), std::nullopt);
}

TEST(NearestName, is_given_only_when_it_is_close) {
  const std::vector<std::string> names = {"buckets", "volumes"};
  EXPECT_EQ(nearest_name("bukcet", names), "buckets");
  EXPECT_EQ(nearest_name("colour", names), std::nullopt);
  const std::vector<std::string> other_words = {"cors", "attach", "rename"};
  for (const char* word : {"port", "detach", "resume"}) {
    EXPECT_EQ(nearest_name(word, other_words), std::nullopt) << word;
  }
}

}  // namespace
}  // namespace strata
