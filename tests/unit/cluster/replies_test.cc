// What the cluster and the other gateways say, as bytes that may be damaged.
#include "objstore/store/ceph/notify_replies.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <string>

#include "common/base/bytes.h"
#include "objstore/store/ceph/blob_id_allocator.h"
#include "objstore/store/ceph/ceph_coordinator.h"

namespace strata::ceph_store {
namespace {

template <typename T>
void add(std::string& raw, T value) {
  std::byte bytes[sizeof(T)];
  store_little(bytes, value);
  raw.append(as_text(bytes));
}

// One answer, "yes" of client 5, and client 9 silent.
std::string some_replies() {
  std::string raw;
  add<uint32_t>(raw, 1);
  add<uint64_t>(raw, 5);
  add<uint64_t>(raw, 1001);
  add<uint32_t>(raw, 3);
  raw += "yes";
  add<uint32_t>(raw, 1);
  add<uint64_t>(raw, 9);
  add<uint64_t>(raw, 1002);
  return raw;
}

TEST(Replies, who_answered_and_who_was_silent_is_told_apart) {
  const Replies replies = parse_replies(some_replies()).value();
  EXPECT_EQ(replies.responses, (std::map<uint64_t, std::string>{{5, "yes"}}));
  EXPECT_EQ(replies.silent, std::vector<uint64_t>{9});
}

TEST(Replies, whatever_is_cut_off_is_refused) {
  const std::string raw = some_replies();
  for (size_t bytes = 0; bytes < raw.size(); ++bytes) {
    EXPECT_FALSE(parse_replies(raw.substr(0, bytes)).ok()) << bytes;
  }
}

TEST(Replies, counts_and_lengths_that_cannot_be_end_at_once) {
  std::string raw;
  add<uint32_t>(raw, UINT32_MAX);
  EXPECT_FALSE(parse_replies(raw).ok());
  raw.clear();
  add<uint32_t>(raw, 1);
  add<uint64_t>(raw, 5);
  add<uint64_t>(raw, 5);
  add<uint32_t>(raw, UINT32_MAX);
  EXPECT_FALSE(parse_replies(raw).ok());
}

TEST(Registrations, come_back_as_they_were) {
  const Registration registration{"127.0.0.1:0/1234", 17, 2000};
  const Registration read = parse_registration(render_registration(registration)).value();
  EXPECT_EQ(read.address, registration.address);
  EXPECT_EQ(read.first_blob, 17U);
  EXPECT_EQ(read.last_blob, 2000U);
  EXPECT_EQ(read.liveness_token, "");
  const Registration ended = parse_registration("17 2000 127.0.0.1:0/1234 ended").value();
  EXPECT_EQ(ended.address, registration.address);
  EXPECT_EQ(ended.liveness_token, "ended");
  for (const char* const bad : {"", "17", "17 2000"}) {
    EXPECT_FALSE(parse_registration(bad).ok()) << bad;
  }
}

TEST(Registrations, only_a_number_in_hex_names_a_gateway) {
  EXPECT_EQ(peer_of(registration_name(0x5c1f)), 0x5c1fU);
  for (const char* const bad : {"", "xyz", "12 ", "-1", "10000000000000000f"}) {
    EXPECT_EQ(peer_of(bad), 0U) << bad;
  }
}

RC_GTEST_PROP(BlobNames, the_later_of_two_sorts_first, ()) {
  const auto gateway = *rc::gen::arbitrary<uint64_t>();
  const auto count = *rc::gen::inRange<uint64_t>(0, UINT64_MAX - 1);
  RC_ASSERT(make_blob_id(gateway, count + 1) < make_blob_id(gateway, count));
}

}  // namespace
}  // namespace strata::ceph_store
