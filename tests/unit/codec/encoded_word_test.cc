#include "common/base/codec/encoded_word.h"

#include <gtest/gtest.h>

namespace strata::codec {
namespace {

TEST(EncodedWord, ascii_stays_and_the_rest_is_encoded_as_mail_has_it) {
  EXPECT_EQ(to_header_text(""), "");
  EXPECT_EQ(to_header_text("plain =?_ text"), "plain =?_ text");
  EXPECT_EQ(to_header_text("caf\xc3\xa9 a=b_c?"), "=?UTF-8?Q?caf=C3=A9_a=3Db=5Fc=3F?=");
  EXPECT_EQ(to_header_text("\xe6\x97\xa5\xe6\x9c\xac"), "=?UTF-8?B?5pel5pys?=");
  EXPECT_EQ(to_header_text("caf\xe9"), "=?UTF-8?Q?caf=C3=A9?=") << "ISO 8859-1";
}

}  // namespace
}  // namespace strata::codec
