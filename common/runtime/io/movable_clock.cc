// Advances and persists the clock's offset, and works out the age of signatures.
#include "common/runtime/io/movable_clock.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/runtime/io/file_system.h"

namespace strata::io {
namespace {

constexpr std::string_view kClockFileHead = "strata clock 1";
constexpr uint64_t kClockFileBytesMax = kMiB;
constexpr uint64_t kSavedClockBytesMax = kClockFileBytesMax - kKiB;  // room for the first lines
constexpr std::string_view kNeverMoved = "offset 0\n";
// History limits. The oldest entries are dropped, so very old signatures age less than they should.
constexpr size_t kAdvancesKept = 4096;
constexpr size_t kFirstUsesKept = 10'000;

// FNV-1a: the same in every build, since it is stored.
uint64_t hash_of_signature(std::string_view text) noexcept {
  uint64_t hash = 0xcbf29ce484222325;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return hash;
}

int64_t second_of(WallTime time) noexcept {
  return std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count();
}

const MovableClock* if_movable(const Clock& clock) noexcept {
  return dynamic_cast<const MovableClock*>(&clock);
}

}  // namespace

Status MovableClock::open(FileSystem& files, std::string path, std::string store, bool will_move) {
  files_ = &files;
  path_ = std::move(path);
  store_ = std::move(store);
  will_move_ = will_move;
  const Result<ByteVector> bytes = read_file(files, path_, kClockFileBytesMax);
  if (!bytes.ok()) return bytes.error().code == Code::kNotFound ? Status() : bytes.error();
  std::string_view text = as_text(*bytes);
  const bool good = take_until(text, '\n') == kClockFileHead && take_until(text, ' ') == "store";
  if (good && take_until(text, '\n') != store_) {
    log::warning(
        "clock.other_store",
        {{"path", path_}, {"note", "it was moved for other drives; the real time counts"}});
    return {};
  }
  const MutexLock lock(mutex_);
  if (good && take_lines(text)) return {};
  return Error(Code::kCorrupt,
               fmt::format("{} does not say how far the clock was moved: put back a copy, or "
                           "remove it to go back to the real time",
                           path_));
}

bool MovableClock::take_lines(std::string_view text) {
  bool good = text.starts_with("offset ") && text.ends_with('\n');
  while (good && !text.empty()) good = take_line(take_until(text, '\n'));
  return good;
}

bool MovableClock::take_line(std::string_view line) {
  const std::string_view word = take_until(line, ' ');
  const std::optional<uint64_t> name = word == "offset" ? 0 : parse_u64(take_until(line, ' '));
  const std::optional<uint64_t> seconds = parse_u64(line);
  if (!name || !seconds || *seconds > static_cast<uint64_t>(kClockOffsetMax.count())) return false;
  const auto value = static_cast<int64_t>(*seconds);
  if (word == "offset") {
    offset_.store(value, std::memory_order_release);
  } else if (word == "advance") {
    advances_.push_back({static_cast<int64_t>(*name), value});
  } else if (word == "used") {
    (void)offset_at_first_use(*name, value);
  } else {
    return false;
  }
  return true;
}

Status MovableClock::store_lines(std::string_view lines) const {
  const std::string text = fmt::format("{}\nstore {}\n{}", kClockFileHead, store_, lines);
  return write_file_atomic(*files_, path_, as_bytes(text));
}

std::string MovableClock::render(int64_t offset, std::optional<Advance> last) const {
  std::string text = fmt::format("offset {}\n", offset);
  for (const Advance& one : advances_) {
    text += fmt::format("advance {} {}\n", one.second, one.offset_before);
  }
  if (last) text += fmt::format("advance {} {}\n", last->second, last->offset_before);
  for (const uint64_t hash : use_order_) {
    text += fmt::format("used {} {}\n", hash, first_uses_.at(hash));
  }
  return text;
}

int64_t MovableClock::offset_at_first_use(uint64_t signature, int64_t offset) const {
  const auto [found, is_new] = first_uses_.try_emplace(signature, offset);
  if (!is_new) return found->second;
  use_order_.push_back(signature);
  if (use_order_.size() > kFirstUsesKept) {
    first_uses_.erase(use_order_.front());
    use_order_.pop_front();
  }
  return offset;
}

WallTime MovableClock::signer_now(std::optional<WallTime> signed_at,
                                  std::string_view signature) const {
  const int64_t now = offset().count();
  if (now == 0 && (signed_at || !will_move_)) return real_now();
  int64_t then = now;
  const MutexLock lock(mutex_);
  if (signed_at) {
    const int64_t second = second_of(*signed_at);
    for (auto at = advances_.rbegin(); at != advances_.rend() && at->second >= second; ++at) {
      then = at->offset_before;
    }
  } else {
    then = offset_at_first_use(hash_of_signature(signature), now);
  }
  return real_now() + std::chrono::seconds(std::max<int64_t>(now - then, 0));
}

Status MovableClock::advance(std::chrono::seconds by, const CatchUp& catch_up) {
  CHECK(will_move_ && by.count() >= 0, "a clock that may be moved goes forward");
  const MutexLock one_at_a_time(advancing_);
  if (by > kClockOffsetMax - offset()) {
    return Error(Code::kOutOfRange,
                 fmt::format("the clock can be 100 years ahead at most: {} seconds are left",
                             (kClockOffsetMax - offset()).count()));
  }
  const int64_t goal = (offset() + by).count();
  const Move move = [this, goal](std::chrono::seconds step) {
    offset_.store(std::min((offset() + step).count(), goal), std::memory_order_release);
  };
  if (by.count() == 0) return catch_up(move);
  const Advance record{second_of(real_now()), offset().count()};
  UniqueLock lock(mutex_);
  const std::string text = render(goal, record);
  lock.unlock();
  TRY(store_lines(text));
  lock.lock();
  advances_.push_back(record);
  while (advances_.size() > kAdvancesKept) advances_.pop_front();
  lock.unlock();
  Status caught_up = catch_up(move);
  offset_.store(goal, std::memory_order_release);
  const std::chrono::milliseconds left =
      WallTime(std::chrono::seconds(record.second + 1)) - real_now();
  std::this_thread::sleep_for(std::min<std::chrono::milliseconds>(left, std::chrono::seconds(1)));
  return caught_up;
}

Status MovableClock::start_over() {
  return restore(kNeverMoved);
}

std::string MovableClock::save() const {
  const MutexLock lock(mutex_);
  return render(offset().count(), std::nullopt);
}

Status MovableClock::check_saved(std::string_view saved) const {
  MovableClock scratch(real_);
  const MutexLock lock(scratch.mutex_);
  if (saved.size() <= kSavedClockBytesMax && scratch.take_lines(saved)) return {};
  return Error(Code::kCorrupt, "the saved clock cannot be read");
}

Status MovableClock::restore(std::string_view saved) {
  TRY(check_saved(saved));
  const MutexLock one_at_a_time(advancing_);
  if (offset().count() > 0 || saved != kNeverMoved) TRY(store_lines(saved));
  const MutexLock lock(mutex_);
  advances_.clear();
  first_uses_.clear();
  use_order_.clear();
  (void)take_lines(saved);
  return {};
}

WallTime real_now(const Clock& clock) {
  const MovableClock* const movable = if_movable(clock);
  return movable != nullptr ? movable->real_now() : clock.wall_now();
}

WallTime signer_now(const Clock& clock, std::optional<WallTime> signed_at,
                    std::string_view signature) {
  const MovableClock* const movable = if_movable(clock);
  return movable != nullptr ? movable->signer_now(signed_at, signature) : clock.wall_now();
}

std::chrono::seconds offset_of(const Clock& clock) {
  const MovableClock* const movable = if_movable(clock);
  return movable != nullptr ? movable->offset() : std::chrono::seconds(0);
}

}  // namespace strata::io
