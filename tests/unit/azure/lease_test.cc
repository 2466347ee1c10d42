#include "objstore/api/azure/call/lease.h"

#include <gtest/gtest.h>

#include "objstore/api/azure/call/blob_state.h"

namespace strata::azure {
namespace {

using std::chrono::seconds;

constexpr const char* kOne = "11111111-1111-4111-8111-111111111111";
constexpr const char* kTwo = "22222222-2222-4222-8222-222222222222";

class LeaseTest : public ::testing::Test {
 protected:
  // "201", or Azure's code of the refusal.
  std::string act(LeaseRequest request) {
    const Result<LeaseOutcome> done = act_on_lease(request, now, kOne, lease);
    if (!done.ok()) return std::string(done.error().reason);
    left = done->seconds_left;
    return std::to_string(done->status);
  }
  std::string state() { return std::string(lease_state_name(state_of(lease, now))); }

  io::WallTime now{std::chrono::hours(1'000'000)};
  Lease lease;
  std::optional<int64_t> left;
};

TEST_F(LeaseTest, ends_when_its_time_is_over_or_when_it_is_released) {
  EXPECT_EQ(act({.action = "acquire", .duration_seconds = 14}), "InvalidHeaderValue");
  EXPECT_EQ(act({.action = "acquire", .duration_seconds = 15}), "201");
  EXPECT_EQ(state(), "leased");
  EXPECT_EQ(act({.action = "acquire", .proposed = kTwo, .duration_seconds = -1}),
            "LeaseAlreadyPresent");
  now += seconds(15);
  EXPECT_EQ(state(), "expired");
  EXPECT_EQ(act({.action = "renew", .id = kOne}), "200");
  EXPECT_EQ(state(), "leased");
  EXPECT_EQ(act({.action = "release", .id = kTwo}), "LeaseIdMismatchWithLeaseOperation");
  EXPECT_EQ(act({.action = "release", .id = kOne}), "200");
  EXPECT_EQ(state(), "available");
}

TEST_F(LeaseTest, is_broken_at_once_or_after_a_while) {
  EXPECT_EQ(act({.action = "break"}), "LeaseNotPresentWithLeaseOperation");
  EXPECT_EQ(act({.action = "acquire", .duration_seconds = -1}), "201");
  EXPECT_EQ(act({.action = "break", .break_seconds = 20}), "202");
  EXPECT_EQ(left, 20);
  EXPECT_EQ(state(), "breaking");
  now += std::chrono::milliseconds(600);
  EXPECT_EQ(act({.action = "break"}), "202");
  EXPECT_EQ(left, 19);
  EXPECT_EQ(act({.action = "acquire", .proposed = kOne, .duration_seconds = -1}),
            "LeaseIsBreakingAndCannotBeAcquired");
  EXPECT_EQ(act({.action = "renew", .id = kOne}), "LeaseIsBrokenAndCannotBeRenewed");
  now += seconds(20);
  EXPECT_EQ(state(), "broken");
  EXPECT_EQ(act({.action = "acquire", .proposed = kTwo, .duration_seconds = 60}), "201");
  EXPECT_EQ(lease.id, kTwo);
}

TEST_F(LeaseTest, keeps_others_from_changing_what_it_is_on) {
  const auto check = [&](std::string_view id) {
    const Status may = check_lease(lease, id, now, LeaseOf::kBlob);
    return may.ok() ? std::string() : std::string(may.error().reason);
  };
  EXPECT_EQ(check(""), "");
  EXPECT_EQ(check(kOne), "LeaseNotPresentWithBlobOperation");
  EXPECT_EQ(act({.action = "acquire", .duration_seconds = 15}), "201");
  EXPECT_EQ(check(""), "LeaseIdMissing");
  EXPECT_EQ(check(kTwo), "LeaseIdMismatchWithBlobOperation");
  EXPECT_EQ(check(kOne), "");
  now += seconds(15);
  EXPECT_EQ(check(""), "");
  EXPECT_EQ(check(kOne), "LeaseLost");
}

TEST(AzureBlobState, comes_back_as_it_was) {
  BlobState state;
  EXPECT_EQ(encode(state), "");
  state.type = BlobType::kPage;
  state.created = io::WallTime(seconds(5));
  state.sequence = 7;
  state.mode = 01750;
  state.untyped = true;
  state.md5 = std::string(16, 'x');
  state.tier = "P10";
  state.lease = {.id = kOne, .duration_seconds = 15, .expires = io::WallTime(seconds(9))};
  state.copy = CopyInfo{"id", "http://localhost/a b", io::WallTime(seconds(1))};
  const std::string text = encode(state);
  const BlobState back = decode_state(text).value();
  EXPECT_EQ(encode(back), text);
  EXPECT_EQ(back.copy->source, "http://localhost/a b");
  EXPECT_FALSE(decode_state("t9\n").ok());
  EXPECT_FALSE(decode_state("c5").ok());
}

}  // namespace
}  // namespace strata::azure
