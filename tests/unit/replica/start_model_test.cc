// Random lives of a store: starts without some drives, starts that fail at any write, and writes
// while drives fail and return. No acknowledged write may be lost.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <array>
#include <map>
#include <numeric>
#include <set>

#include "common/base/log.h"
#include "tests/support/seeds.h"
#include "tests/unit/replica/failing_drives.h"

namespace strata::store::local {
namespace {

struct Shape {
  size_t drives;
  uint32_t copies;
};
// Mostly more drives than copies: then no drive has every change.
constexpr std::array<Shape, 16> kShapes{{{3, 2},
                                         {3, 3},
                                         {4, 2},
                                         {4, 3},
                                         {4, 3},
                                         {4, 3},
                                         {4, 3},
                                         {4, 4},
                                         {5, 3},
                                         {5, 3},
                                         {5, 4},
                                         {5, 5},
                                         {6, 3},
                                         {6, 4},
                                         {6, 5},
                                         {6, 5}}};

class StoreLives {
 public:
  explicit StoreLives(uint64_t seed)
      : random_(seed),
        shape_(kShapes[random_.below(kShapes.size())]),
        set_(shape_.drives, shape_.copies),
        all_(shape_.drives),
        story_(fmt::format("{} drives, {} copies", shape_.drives, shape_.copies)) {
    std::iota(all_.begin(), all_.end(), 0);
  }

  void run() {
    ASSERT_TRUE(set_.starts(all_));
    for (int life = 0; life < kLives && !::testing::Test::HasFailure(); ++life) {
      if (one_in(8)) trim_a_log();
      bool started = start(Trouble::kLikely);
      if (!started) started = start(Trouble::kRare);
      if (started) serve();
    }
    check_every_copy();
  }
  [[nodiscard]] const std::string& story() const { return story_; }

 private:
  static constexpr int kLives = 8;
  static constexpr uint64_t kKeys = 64;
  static constexpr uint64_t kWritesMax = 48;
  // More than a drive writes to its log in a start.
  static constexpr uint64_t kStartWritesMax = 8;

  enum class Trouble : uint8_t { kRare, kLikely };

  bool one_in(uint64_t cases) { return random_.below(cases) == 0; }
  size_t any_of(const FailingDrives::Numbers& drives) {
    return drives[random_.below(drives.size())];
  }

  void trim_a_log() {
    const size_t number = any_of(all_);
    story_ += fmt::format("\ntrim the log of {}", number);
    set_.trim_log(number);
  }

  void let_fail(size_t number, uint64_t writes) {
    story_ += fmt::format("; {} fails after {} writes", number, writes);
    set_.fail_log_writes(number, writes);
  }

  // A cut is the failure of all drives. A single one mostly fails before others are caught up.
  void plan_failures() {
    if (one_in(3)) {
      for (const size_t number : present_) let_fail(number, random_.below(kStartWritesMax));
      return;
    }
    const size_t number = one_in(3) ? any_of(present_) : present_.front();
    let_fail(number, one_in(3) ? random_.below(kStartWritesMax) : 0);
  }

  // Mostly with as few drives as may start, so that one more failure ends the start.
  bool start(Trouble trouble) {
    const size_t absent = one_in(4) ? random_.below(shape_.copies / 2 + 1) : shape_.copies / 2;
    present_ = all_;
    away_.clear();
    while (away_.size() < absent) {
      away_.push_back(any_of(present_));
      std::erase(present_, away_.back());
    }
    story_ += fmt::format("\nstart {}", present_);
    set_.attach(present_);
    if (trouble == Trouble::kLikely || one_in(3)) plan_failures();
    const bool started = set_.fixture.start().ok();
    if (!started) story_ += "; refused";
    return started;
  }

  void serve() {
    check_reads();
    if (one_in(2)) resync();
    for (uint64_t left = random_.below(kWritesMax); left > 0; --left) {
      if (one_in(kWritesMax)) {
        away_.push_back(any_of(present_));
        let_fail(away_.back(), random_.below(2));
      }
      if (!away_.empty() && one_in(kWritesMax)) bring_back(any_of(away_));
      write();
    }
    check_reads();
  }

  // The store may refuse a return, and a resync may lack drives.
  void bring_back(size_t number) {
    const bool back = set_.bring_back(number).ok();
    story_ += fmt::format("; {} {}", number, back ? "returns" : "cannot return");
    if (back) std::erase(away_, number);
    if (!one_in(4)) resync();
  }
  void resync() {
    story_ += set_.fixture.resync().ok() ? "; resync" : "; resync fails";
    set_.fixture.store().settle();
  }

  void write() {
    const std::string key = fmt::format("k{}", random_.below(kKeys));
    const std::string value = one_in(5) ? "" : std::to_string(++values_);
    const bool done =
        (value.empty() ? set_.fixture.remove(key) : set_.fixture.put(key, value)).ok();
    set_.fixture.store().settle();  // a commit does not wait for a drive that is being filled
    story_ += fmt::format("; {}={}{}", key, value, done ? "" : "?");
    std::set<std::string>& allowed =
        allowed_.try_emplace(key, std::set{std::string()}).first->second;
    if (done) allowed.clear();
    allowed.insert(value);
  }

  // Returns how many keys could not be read.
  size_t check_reads() {
    size_t unread = 0;
    for (const auto& [key, allowed] : allowed_) {
      const auto row = set_.fixture.get(key);
      if (!row.ok()) {
        ++unread;
        continue;
      }
      const std::string value = *row ? (*row)->value : "";
      EXPECT_TRUE(allowed.contains(value)) << fmt::format("{}={}, not {}", key, value, allowed);
    }
    return unread;
  }

  // A read asks only one drive.
  void check_every_copy() {
    set_.attach(all_);
    const Status started = set_.fixture.start();
    ASSERT_TRUE(started.ok()) << started.error().to_string();
    ASSERT_TRUE(set_.fixture.resync().ok());
    EXPECT_EQ(check_reads(), 0U);
    std::map<std::string, size_t> copies;
    for (const size_t number : all_) {
      for (const auto& [key, value] : set_.values_of(number)) {
        EXPECT_TRUE(allowed_[key].contains(value)) << key << "=" << value << " on " << number;
        ++copies[key];
      }
    }
    for (const auto& [key, allowed] : allowed_) {
      EXPECT_TRUE(allowed.contains("") || copies[key] == shape_.copies)
          << key << " has " << copies[key] << " copies";
    }
  }

  SeededRandom random_;
  const Shape shape_;
  FailingDrives set_;
  FailingDrives::Numbers all_;
  FailingDrives::Numbers present_;  // at the last start
  FailingDrives::Numbers away_;     // absent from it, or made to fail since
  // By key: the last acknowledged value, and those of later writes that failed. Empty: no row.
  std::map<std::string, std::set<std::string>> allowed_;
  uint64_t values_ = 0;
  std::string story_;
};

TEST(StartModel, no_acknowledged_write_is_lost) {
  log::start(log::Level::kOff, log::Format::kHuman);
  tests::for_seeds(4, [](uint64_t seed) {
    StoreLives lives(seed);
    lives.run();
    EXPECT_FALSE(::testing::Test::HasFailure()) << lives.story();
  });
  log::start(log::Level::kWarning, log::Format::kHuman);
}

}  // namespace
}  // namespace strata::store::local
