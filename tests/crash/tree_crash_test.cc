// Power cuts while trees are moved and removed, and while that is recovered.
#include <gtest/gtest.h>

#include "common/base/log.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"
#include "tests/support/seeds.h"
#include "tests/support/tree_requests.h"

namespace strata::object {
namespace {

class TreeCrash {
 public:
  explicit TreeCrash(uint64_t seed)
      : random_(seed), fixture_(std::vector<io::FileSystem*>(4, &disk_), 3, seed) {}

  void run(int cuts) {
    start();
    for (const char* name : {"one", "two"}) {
      CHECK(fixture_.run(objects_->create_bucket({.name = name})).ok());
    }
    for (int cut = 0; cut < cuts; ++cut) cut_one_change("d" + std::to_string(cut));
  }

 private:
  void cut_one_change(const std::string& path) {
    const TreeName from{"one", path};
    for (const char* rest : {"", "/a", "/b/c", "/b/d"}) {
      const std::string bytes = std::to_string(random_.next_u64());
      CHECK(fixture_.run(testing::put_at(*objects_, {"one", path + rest}, bytes)).ok());
    }
    const std::vector<TreeName> choices = {{}, {"one", path + "-new"}, {"two", path}};
    const TreeName& to = choices[random_.below(choices.size())];
    const testing::Contents before = contents().value();
    disk_.cut_after(random_.below(80));
    const Status done = fixture_.run(to.bucket.empty() ? testing::remove_tree(*objects_, from)
                                                       : testing::move_tree(*objects_, from, to));
    restart();
    disk_.cut_after(random_.below(60));
    const Result<testing::Contents> first_seen = contents();
    restart();
    const testing::Contents found = contents().value();
    if (done.ok() || found != before) {
      EXPECT_EQ(found, testing::after_change(before, from, to));
    }
    EXPECT_TRUE(!first_seen.ok() || *first_seen == found);
  }

  Result<testing::Contents> contents() {
    return fixture_.run(testing::contents_of(*objects_, {"two", "one"}));
  }

  void start() {
    CHECK(fixture_.start().ok());
    objects_.emplace(fixture_.store(), clock_, random_);
  }

  void restart() {
    objects_.reset();
    fixture_.stop();
    disk_.crash(random_, {.survival = static_cast<io::Survival>(random_.below(3))});
    start();
  }

  io::MemoryFileSystem disk_;
  io::SystemClock clock_;
  SeededRandom random_;
  tests::ReplicaFixture fixture_;
  std::optional<ObjectStore> objects_;
};

TEST(TreeCrash, a_power_cut_leaves_the_old_tree_or_the_new) {
  log::start(log::Level::kOff, log::Format::kHuman);
  tests::for_seeds(5, [](uint64_t seed) { TreeCrash(seed).run(6); });
  log::start(log::Level::kWarning, log::Format::kHuman);
}

}  // namespace
}  // namespace strata::object
