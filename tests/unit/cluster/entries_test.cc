// Names and values of entries: their order, and what happens to damaged ones.
#include "objstore/store/ceph/omap_entries.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace strata::ceph_store {
namespace {

// Keys in which the bytes that names treat specially are frequent.
rc::Gen<std::string> any_key() {
  const auto byte = rc::gen::weightedOneOf<char>(
      {{3, rc::gen::element('\0', '\x01', '\x02', '\xff', 'a')}, {1, rc::gen::arbitrary<char>()}});
  return rc::gen::container<std::string>(byte);
}

store::BlobId some_blob(uint8_t fill) {
  store::BlobId blob;
  blob.bytes.fill(static_cast<std::byte>(fill));
  return blob;
}

RC_GTEST_PROP(Entries, names_of_rows_sort_as_their_keys_and_give_them_back, ()) {
  const std::string a = *any_key();
  const std::string b = *any_key();
  RC_ASSERT((row_name(a) < row_name(b)) == (a < b));
  RC_ASSERT(key_of_row(row_name(a)) == a);
  RC_ASSERT(row_name(a).find('\0') == std::string::npos);
}

RC_GTEST_PROP(Entries, nothing_that_sorts_before_a_name_is_needed_and_the_name_comes_after, ()) {
  const std::string name = row_name(*any_key());
  RC_ASSERT(name_before(name) < name);
}

RC_GTEST_PROP(Entries, whatever_lies_between_two_names_begins_with_their_common_start, ()) {
  std::vector<std::string> names = {row_name(*any_key()), row_name(*any_key()),
                                    row_name(*any_key())};
  std::ranges::sort(names);
  RC_PRE(names[1] < names[2]);
  RC_ASSERT(names[1].starts_with(common_start(names[0], names[2])));
}

TEST(Entries, all_that_begins_with_something_is_asked_for_by_that) {
  EXPECT_EQ(common_start("rbox/", "rbox0"), "rbox/");
  EXPECT_EQ(common_start("ra", "rc"), "r");
  EXPECT_EQ(common_start("ra", ""), "");
}

TEST(Entries, names_that_are_no_rows_have_no_key) {
  for (const std::string name : {"", "b123", "r\x01", "r\x01\x03"}) {
    EXPECT_FALSE(key_of_row(name).has_value()) << name;
  }
}

RC_GTEST_PROP(Entries, a_value_is_given_back_only_under_its_name_and_whole, ()) {
  const std::string name = row_name(*any_key());
  const std::string bytes = *rc::gen::arbitrary<std::string>();
  const auto placement = *rc::gen::arbitrary<uint64_t>();
  std::string sealed = seal_value(name, {placement, 7, bytes});
  const Result<Value> opened = open_value(name, sealed);
  RC_ASSERT(opened.ok());
  RC_ASSERT(opened->bytes == bytes);
  RC_ASSERT(opened->placement == placement);
  RC_ASSERT(opened->sequence == 7U);
  RC_ASSERT(!open_value(name + "x", sealed).ok());
  const auto at = *rc::gen::inRange<size_t>(0, sealed.size());
  const auto bit = *rc::gen::inRange(0, 8);
  sealed[at] = static_cast<char>(sealed[at] ^ (1 << bit));
  RC_ASSERT(open_value(name, sealed).error().code == Code::kCorrupt);
  sealed.resize(at);
  RC_ASSERT(!open_value(name, sealed).ok());
}

RC_GTEST_PROP(Entries, lists_of_names_end_where_they_say, ()) {
  const auto names = *rc::gen::container<std::vector<std::string>>(any_key());
  std::string list;
  for (const std::string& name : names) append_name(list, name);
  RC_ASSERT(names_of(list).value() == names);
  RC_PRE(!list.empty());
  // Cut anywhere, it is refused or ends at the end of a name.
  const Result<std::vector<std::string>> part =
      names_of(std::string_view(list).substr(0, *rc::gen::inRange<size_t>(0, list.size())));
  RC_ASSERT((!part.ok() || part->size() < names.size()));
}

TEST(Entries, a_blob_is_found_again_in_every_name_that_has_it) {
  const store::BlobId blob = some_blob(0xa7);
  EXPECT_EQ(blob_of(body_name(5, blob)), blob);
  EXPECT_EQ(blob_of(blob_name(kDroppedKind, blob)), blob);
  EXPECT_TRUE(body_name(5, blob).starts_with(bodies_of(5)));
  EXPECT_FALSE(blob_of("dxyz").has_value());
  EXPECT_FALSE(blob_of(std::string(40, 'z')).has_value());
}

}  // namespace
}  // namespace strata::ceph_store
