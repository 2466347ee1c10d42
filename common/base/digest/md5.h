// Md5: a resumable MD5 hasher that can also advance several hashes at once with SIMD (md5_lanes.h).
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>

#include "common/base/digest/checksum.h"
#include "common/base/digest/md5_lanes.h"

namespace strata::digest {

class Md5 final : public Hasher {
 public:
  // The state after a whole number of blocks, to save and resume later. It holds no input bytes.
  struct Midstate {
    uint64_t bytes = 0;               // a multiple of kMd5BlockBytes
    std::array<uint32_t, 4> words{};  // A to D of RFC 1321; unused if `bytes` is 0
  };

  Md5();
  explicit Md5(const Midstate& from);
  ~Md5() override;
  void update(Bytes bytes) override;
  [[nodiscard]] std::string finish() override;
  // The state after the last whole block. Call before finish().
  [[nodiscard]] Midstate midstate() const noexcept;

  // A hasher and its remaining input.
  struct Rest {
    Md5* md5;
    Bytes bytes;
  };
  // Hashes the same amount of each input, as much as the shortest has but at most bytes_max, and
  // advances the inputs. At most kMd5Lanes inputs, each for a different hasher.
  static void update_together(std::span<Rest> rests, size_t bytes_max);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace strata::digest
