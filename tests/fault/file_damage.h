// What may happen to a whole file, how it is undone, and which of it a test tries. One thread.
#pragma once

#include <fmt/format.h>

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "tests/fault/known_store.h"
#include "tests/support/sweep.h"

namespace strata::store::local {

enum class Harm { kFlip, kCut, kZero, kRemove };
inline constexpr std::array<const char*, 4> kHarmNames = {"flip", "cut", "zero", "remove"};

class FileDamage {
 public:
  // kFlip: one bit of the byte at `at`. kCut: all from there on. kZero: so many bytes from there.
  FileDamage(std::string path, Harm harm, uint64_t at, uint64_t bytes = 1)
      : path_(std::move(path)), harm_(harm), at_(at), bytes_(bytes) {}

  void apply(io::FileSystem& disk) {
    good_ = *read(disk);
    bad_ = good_;
    switch (harm_) {
      case Harm::kFlip:
        bad_[at_] ^= std::byte{static_cast<uint8_t>(1U << at_ % 8)};
        break;
      case Harm::kCut:
        bad_.resize(at_);
        break;
      case Harm::kZero:
        std::fill_n(&bad_[at_], std::min(bytes_, bad_.size() - at_), std::byte{0});
        break;
      case Harm::kRemove:
        ASSERT_TRUE(disk.remove_file(path_).ok());
        return;
    }
    write(disk, bad_);
  }

  // After apply(): false if the bytes were like that before.
  [[nodiscard]] bool changed_the_file() const { return harm_ == Harm::kRemove || bad_ != good_; }

  // Only damage that is still there: what the store has removed or written since stays so.
  void undo(io::FileSystem& disk) const {
    std::optional<ByteVector> now = read(disk);
    if (harm_ == Harm::kRemove || harm_ == Harm::kCut) {
      if (harm_ == Harm::kRemove ? !now : now == bad_) write(disk, good_);
      return;
    }
    if (!now) return;
    for (size_t at = 0; at < good_.size(); ++at) {
      if (good_[at] == bad_[at]) continue;
      if (at >= now->size() || (*now)[at] != bad_[at]) return;
      (*now)[at] = good_[at];
    }
    write(disk, *now);
  }

  [[nodiscard]] std::string text() const {
    return fmt::format("{} {} at {} for {}", kHarmNames.at(static_cast<size_t>(harm_)), path_, at_,
                       bytes_);
  }

 private:
  [[nodiscard]] std::optional<ByteVector> read(io::FileSystem& disk) const {
    Result<ByteVector> all = io::read_file(disk, path_, kGiB);
    return all.ok() ? std::optional(std::move(*all)) : std::nullopt;
  }
  void write(io::FileSystem& disk, const ByteVector& all) const {
    ASSERT_TRUE(io::write_file_atomic(disk, path_, all).ok());
  }

  std::string path_;
  Harm harm_;
  uint64_t at_;
  uint64_t bytes_;
  ByteVector good_;
  ByteVector bad_;
};

// The places of one file, by seed. The ends of files are where most of their structure is.
// several: both ends, the middle and all of it, and not one of these.
inline std::vector<FileDamage> damages_of(const tests::Sweep& sweep, io::FileSystem& disk,
                                          const std::string& path, Harm harm, bool several,
                                          RandomSource& random) {
  constexpr uint64_t kPageBytes = 4096;
  constexpr uint64_t kEndBytes = 64;
  if (harm == Harm::kRemove) return {FileDamage(path, harm, 0)};
  const ByteVector all = io::read_file(disk, path, kGiB).value();
  if (all.empty()) return {};
  // Behind the records of a segment there are zeros.
  uint64_t size = all.size();
  while (size > 1 && all[size - 1] == std::byte{0}) --size;
  const uint64_t near = random.below(std::min(size, kEndBytes));
  std::vector<uint64_t> places = {near, size - 1 - near, random.below(size), 0};
  if (sweep.whole()) {
    const uint64_t stride = sweep.stride(kPageBytes, kPageBytes);
    for (uint64_t at = random.below(stride); at < size; at += stride) places.push_back(at);
  } else if (!several) {
    places = {places[random.below(places.size())]};
  }
  std::vector<FileDamage> damages;
  for (const uint64_t at : places) {
    if (harm != Harm::kZero) {
      damages.emplace_back(path, harm, at);
    } else {
      damages.emplace_back(path, harm, at - at % kPageBytes, at == 0 ? all.size() : kPageBytes);
    }
  }
  return damages;
}

}  // namespace strata::store::local
