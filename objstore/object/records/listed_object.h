// ListedObject: one entry of a listing. It holds views, not copies, since a page has a thousand.
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "objstore/object/records/types.h"

namespace strata::object {

// Per object. A record with more does not decode.
inline constexpr size_t kChecksumsMax = 16;

// Which checksums are stored with an object, not their values.
class ChecksumKinds {
 public:
  // At most kChecksumsMax.
  void add(digest::ChecksumAlgorithm algorithm, bool composite) noexcept {
    if (count_ == 0) composite_ = composite;
    algorithms_.at(count_++) = algorithm;
  }
  [[nodiscard]] std::span<const digest::ChecksumAlgorithm> algorithms() const noexcept {
    return {algorithms_.data(), count_};
  }
  // Whether the first checksum is composite rather than full-object.
  [[nodiscard]] bool composite() const noexcept { return composite_; }

 private:
  std::array<digest::ChecksumAlgorithm, kChecksumsMax> algorithms_{};
  uint8_t count_ = 0;
  bool composite_ = false;
};

// Its texts are views into the row.
struct ListedObject {
  std::string_view key;
  uint64_t size_bytes = 0;
  std::string_view etag;  // as in ObjectInfo
  WallTime modified{};
  std::string_view storage_class;  // empty means STANDARD
  std::string_view owner;          // as in Extras
  ChecksumKinds checksums;
  bool delete_marker = false;
  std::string_view record;  // the whole encoded record, for decode_object
};

}  // namespace strata::object
