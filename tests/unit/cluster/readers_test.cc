// Which dropped bodies a gateway says that it needs, to reclaimers of this version and of older
// ones.
#include "objstore/store/ceph/read_tracker.h"

#include <gtest/gtest.h>

#include "objstore/store/ceph/blob_id_allocator.h"

namespace strata::ceph_store {
namespace {

constexpr uint64_t kAsked = 17;

store::BlobId body(uint64_t count) {
  return make_blob_id(kAsked, count);
}

std::optional<BlobSet> needed_of(const ReadTracker& readers, uint64_t moment,
                                 const BlobSet& dropped) {
  const std::string question =
      ReadTracker::encode_query({{7, "0"}, {kAsked, std::to_string(moment)}}, dropped);
  return ReadTracker::needed(readers.respond(question, kAsked));
}

TEST(Readers, a_read_holds_everything_until_it_knows_its_bodies) {
  ReadTracker readers;
  auto pin = readers.pin();
  const uint64_t moment = readers.mark();
  const BlobSet dropped = {body(1), body(2), body(3)};
  EXPECT_EQ(needed_of(readers, moment, dropped), std::nullopt);
  pin->hold_only({body(2), body(3), body(4)});
  EXPECT_EQ(needed_of(readers, moment, dropped), (BlobSet{body(2), body(3)}));
  EXPECT_EQ(needed_of(readers, moment, {body(1)}), BlobSet());
  pin.reset();
  EXPECT_EQ(needed_of(readers, moment, dropped), BlobSet());
}

TEST(Readers, a_read_from_after_the_moment_holds_nothing) {
  ReadTracker readers;
  const uint64_t moment = readers.mark();
  const auto pin = readers.pin();
  EXPECT_EQ(needed_of(readers, moment, {body(1)}), BlobSet());
}

TEST(Readers, an_older_reclaimer_waits_for_every_read) {
  ReadTracker readers;
  auto pin = readers.pin();
  pin->hold_only({body(1)});
  const std::string question = "17:" + std::to_string(readers.mark()) + " 20:5";
  EXPECT_EQ(readers.respond(question, kAsked), "no");
  EXPECT_EQ(readers.respond(question, 7), "yes");
  pin.reset();
  EXPECT_EQ(readers.respond(question, kAsked), "yes");
}

TEST(Readers, an_answer_that_is_not_understood_frees_nothing) {
  for (const char* const answer : {"no", "", "not yet", "but 12", "but xx"}) {
    EXPECT_EQ(ReadTracker::needed(answer), std::nullopt) << answer;
  }
}

}  // namespace
}  // namespace strata::ceph_store
