// A power cut at any point leaves each state whole or absent, and leaks no blob.
#include <gtest/gtest.h>

#include "tests/support/sweep.h"
#include "tests/unit/states/states_server.h"

namespace strata::states {
namespace {

// The calls between which the power goes off, in their order.
enum CutCall { kInSave, kInRead, kInRestore, kInRemove, kAfterAll };

CutCall call_until_cut(StatesServer& server, const std::string& stream) {
  if (!server.states->save("seed", "second").ok()) return kInSave;
  if (!server.read("copy", stream).ok()) return kInRead;
  if (!server.states->restore("copy").ok()) return kInRestore;
  return server.states->remove("seed").ok() ? kAfterAll : kInRemove;
}

void check_after_cut(StatesServer& server, CutCall cut, const Contents& first,
                     const Contents& second) {
  if (cut == kInRead || cut > kInRestore) {
    EXPECT_EQ(server.contents(), cut == kInRead ? second : first);
  }
  const Result<std::string> seed = server.states->prepare("seed");
  EXPECT_TRUE(seed.ok() ? cut != kAfterAll : cut >= kInRemove);
  EXPECT_TRUE(!seed.ok() || *seed == "second" || cut == kInSave);
  EXPECT_TRUE(server.states->prepare("copy").ok() || cut <= kInRead);
  for (const StateInfo& state : server.states->list()) {
    const bool is_first = server.states->prepare(state.name).value() == "first";
    EXPECT_EQ(server.restored(state.name), is_first ? first : second);
    ASSERT_TRUE(server.states->remove(state.name).ok());
  }
  ASSERT_TRUE(server.wipe().ok() && server.drives.store().flush().ok());
  server.stop();  // with relaxed durability, files go some time after their records
  ASSERT_TRUE(server.start().ok());
  EXPECT_EQ(server.blobs(), 0U);
}

void cut_states_everywhere(tests::Sweep& sweep, drive::Durability durability) {
  bool fired = true;
  for (uint64_t place = 0; fired && !::testing::Test::HasFailure(); place += sweep.stride(5)) {
    SCOPED_TRACE("cut after " + std::to_string(place));
    StatesServer server(2, 1);
    server.drives.durability = durability;
    ASSERT_TRUE(server.start().ok() && server.put("a").ok() && server.put("b").ok());
    ASSERT_TRUE(server.states->save("seed", "first").ok());
    const Contents first = server.contents();
    const std::string stream = server.written("seed");
    ASSERT_TRUE(server.put("b").ok() && server.put("c").ok());
    const Contents second = server.contents();

    server.disk.cut_after(place);
    const CutCall cut = call_until_cut(server, stream);
    fired = !server.disk.powered();
    sweep.count(fired);
    ASSERT_TRUE(fired || cut == kAfterAll);
    server.disk.cut_after(0);
    server.stop();
    SeededRandom random(place);
    server.disk.crash(random);
    ASSERT_TRUE(server.start().ok());
    check_after_cut(server, cut, first, second);
  }
}

TEST(StatesPowerCut, Strict) {
  tests::Sweep sweep;
  cut_states_everywhere(sweep, drive::Durability::kStrict);
}

TEST(StatesPowerCut, Relaxed) {
  tests::Sweep sweep;
  cut_states_everywhere(sweep, drive::Durability::kRelaxed);
}

}  // namespace
}  // namespace strata::states
