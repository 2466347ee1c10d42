// Moves and removals of trees are atomic, whichever call of the store fails, and on two servers.
#include <gtest/gtest.h>

#include "common/base/log.h"
#include "common/runtime/async/when_all.h"
#include "tests/support/tree_requests.h"

namespace strata::object {
namespace {

using testing::Contents;

struct TreeServers {
  TreeServers() {
    for (const char* name : {"one", "two"}) CHECK(run(a.create_bucket({.name = name})).ok());
    for (const char* key : {"d", "d/e/f", "d/g", "d.txt", "implied/x", "implied/y", "old"}) {
      CHECK(run(testing::put_at(a, {"one", key}, key)).ok());
    }
  }

  template <typename T>
  T run(async::Task<T> task) {
    return async::run_until_complete(*loop, std::move(task)).value();
  }
  Contents contents(ObjectStore& objects) {
    return run(testing::contents_of(objects, {"two", "one"})).value();
  }

  std::unique_ptr<async::EventLoop> loop = async::EventLoop::create().value();
  testing::MemoryStore first;
  testing::StillClock clock;
  SeededRandom random{1};
  ObjectStore a{first, clock, random};
};

// False once the change needs fewer calls than that.
bool fail_tree_change_at(int call, bool dies, bool versions, const TreeName& from,
                         const TreeName& to) {
  TreeServers s;
  if (versions) CHECK(s.run(s.a.set_versioning("one", Versioning::kEnabled)).ok());
  const Contents before = s.contents(s.a);
  int calls = 0;
  s.first.fail = [&](testing::StoreCall) -> std::optional<Error> {
    ++calls;
    if (calls == call || (dies && calls > call)) return Error(Code::kIo, "injected");
    return std::nullopt;
  };
  const Status done = s.run(to.bucket.empty() ? testing::remove_tree(s.a, from)
                                              : testing::move_tree(s.a, from, to));
  s.first.fail = nullptr;
  ObjectStore restarted(s.first, s.clock, s.random);
  const Contents found = s.contents(dies ? restarted : s.a);
  if (done.ok() || found != before) {
    EXPECT_EQ(found, testing::after_change(before, from, to)) << "call " << call;
  }
  if (!versions || found == before) {
    EXPECT_EQ(s.first.all_blobs(), found.size()) << "call " << call;
  }
  EXPECT_EQ(done.ok(), calls < call);
  return calls >= call;
}

TEST(Trees, a_failure_at_any_call_leaves_the_old_tree_or_the_new) {
  log::start(log::Level::kOff, log::Format::kHuman);
  const std::vector<TreeName> destinations = {{}, {"one", "new"}, {"one", "old"}, {"two", "d"}};
  for (const char* from : {"d", "implied"}) {
    for (const TreeName& to : destinations) {
      for (int mode = 0; mode < 4; ++mode) {
        int call = 1;
        while (fail_tree_change_at(call, mode % 2 == 1, mode >= 2, {"one", from}, to)) ++call;
        EXPECT_GT(call, 10);
      }
    }
  }
  log::start(log::Level::kWarning, log::Format::kHuman);
}

TEST(Trees, a_move_into_itself_or_onto_keys_changes_nothing) {
  TreeServers s;
  const Contents before = s.contents(s.a);
  for (const char* to : {"d", "d/new", "implied"}) {
    EXPECT_FAILS(s.run(testing::move_tree(s.a, {"one", "d"}, {"one", to})), Code::kConflict, "");
  }
  const TreeName too_long{"one", std::string(kKeyBytesMax - 2, 'k')};
  EXPECT_FALSE(s.run(testing::move_tree(s.a, {"one", "d"}, too_long)).ok());
  EXPECT_EQ(s.contents(s.a), before);
}

TEST(Trees, an_intent_that_comes_back_deletes_nothing_newer) {
  using Stage = TreeIntent::Stage;
  TreeServers s;
  const Contents before = s.contents(s.a);
  const std::vector<std::pair<Stage, TreeName>> stale = {{Stage::kRemoving, {}},
                                                         {Stage::kRemoving, {"one", "new"}},
                                                         {Stage::kUndoing, {"one", "implied"}}};
  for (const auto& [stage, to] : stale) {
    const TreeIntent intent{
        .stage = stage, .recursive = true, .source = {"one", "d"}, .destination = to};
    ASSERT_TRUE(
        s.run(s.a.set_bucket_setting("one", BucketSetting::kTreeIntent, encode(intent))).ok());
    EXPECT_EQ(s.contents(s.a), before);
  }
}

async::Task<Status> move_there_and_back(ObjectStore& objects, bool& ended) {
  TreeName from{"one", "d"};
  TreeName to{"one", "e"};
  Status moved;
  for (int round = 0; round < 10 && moved.ok(); ++round) {
    moved = co_await testing::move_tree(objects, from, to);
    std::swap(from, to);
  }
  ended = true;
  co_return moved;
}

async::Task<Status> list_whole_trees(ObjectStore& objects, const bool& ended) {
  const ListRequest list{"one", "", "", ""};
  while (!ended) {
    CO_TRY_ASSIGN(const ListPage page, co_await objects.list(list));
    std::string keys;
    for (const ListedObject& listed : page.objects) keys.append(listed.key).append(" ");
    EXPECT_TRUE(keys.starts_with("d d.txt d/e/f d/g i") || keys.starts_with("d.txt e e/e/f e/g i"))
        << keys;
  }
  co_return Status();
}

TEST(Trees, readers_of_both_servers_see_whole_trees) {
  TreeServers s;
  testing::MemoryStore second(&s.first);
  ObjectStore mover(s.first, s.clock, s.random);
  ObjectStore peer(second, s.clock, s.random);
  s.first.give_way = second.give_way = true;
  bool ended = false;
  std::vector<async::Task<Status>> tasks;
  tasks.push_back(list_whole_trees(mover, ended));
  tasks.push_back(list_whole_trees(peer, ended));
  tasks.push_back(move_there_and_back(mover, ended));
  for (const Status& outcome : s.run(async::when_all(std::move(tasks)))) EXPECT_TRUE(outcome.ok());
}

async::Task<Status> put_after_turns(TreeServers& s, int turns) {
  const std::string none = "none";
  for (int turn = 0; turn < turns; ++turn) CO_TRY(co_await s.first.get(none, none));
  const TreeName name{"one", "d/g"};
  const std::string bytes = "newer";
  CO_TRY(co_await testing::put_at(s.a, name, bytes));
  co_return Status();
}

TEST(Trees, a_write_at_any_step_of_a_move_comes_before_it_or_after) {
  for (int turns = 0; turns < 60; ++turns) {
    TreeServers s;
    s.first.give_way = true;
    std::vector<async::Task<Status>> tasks;
    tasks.push_back(put_after_turns(s, turns));
    tasks.push_back(testing::move_tree(s.a, {"one", "d"}, {"two", "d"}));
    for (const Status& one : s.run(async::when_all(std::move(tasks)))) EXPECT_TRUE(one.ok());
    Contents found = s.contents(s.a);
    const std::string both = found["one:d/g"] + "," + found["two:d/g"];
    EXPECT_TRUE(both == ",newer" || both == "newer,d/g") << both << " after " << turns;
  }
}

}  // namespace
}  // namespace strata::object
