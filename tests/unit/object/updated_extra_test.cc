// The stored form of the time at which an object's metadata was changed.
#include <gtest/gtest.h>

#include "common/base/codec/text.h"
#include "objstore/object/records/record_extras.h"

namespace strata::object {
namespace {

std::optional<Extras> extras_of_hex(std::string_view hex) {
  const std::string bytes = codec::from_hex(hex).value_or("");
  RecordReader in(bytes);
  Extras extras;
  read_extras(in, extras, nullptr);
  return in.ok() && in.at_end() ? std::optional(extras) : std::nullopt;
}

TEST(UpdatedExtra, is_a_time_of_kind_19) {
  Extras extras;
  extras.updated = WallTime(std::chrono::milliseconds(300));
  RecordWriter out;
  write_extras(out, extras, {});
  const std::string bytes = std::move(out).take();
  EXPECT_EQ(codec::to_hex(std::string_view(bytes)), "011302d804");
  EXPECT_TRUE(has_later_extras(extras, {}));
  EXPECT_EQ(extras_of_hex("011302d804"), extras);
}

TEST(UpdatedExtra, is_refused_if_damaged) {
  for (const char* const hex : {"011300", "011301d8", "011303d80400"}) {
    EXPECT_FALSE(extras_of_hex(hex)) << hex;
  }
}

}  // namespace
}  // namespace strata::object
