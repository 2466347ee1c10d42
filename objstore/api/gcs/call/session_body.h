// SessionBody: splits the body of one resumable upload request into parts.
//
// A broken connection ends the current part. The bytes received so far are kept, and reported when
// the client queries the upload. Thread rule: used by one task at a time.
#pragma once

#include <cstdint>
#include <optional>

#include "common/runtime/async/byte_source.h"

namespace strata::gcs {

class SessionBody final : public async::ByteSource {
 public:
  // first: the object offset of the body's first byte. raw outlives this.
  SessionBody(async::ByteSource& raw, uint64_t first) : raw_(raw), position_(first) {}

  // The object offset of the next byte to be returned.
  [[nodiscard]] uint64_t position() const noexcept { return position_; }
  // Skips the already stored bytes before `offset`, which must be at least position().
  void skip_to(uint64_t offset) noexcept {
    skip_ += offset - position_;
    position_ = offset;
  }

  // Whether data remains for another part. Returns body errors other than a broken connection.
  [[nodiscard]] async::Task<Result<bool>> more();
  void begin_part(uint64_t bytes_max) noexcept { part_left_ = bytes_max; }
  // The bytes of this part; its end is where bytes_max is reached or the body ends.
  [[nodiscard]] async::Task<Result<Bytes>> next() override;

  // Why the body ended early; absent if it did not.
  [[nodiscard]] const std::optional<Error>& broken() const noexcept { return broken_; }

 private:
  async::ByteSource& raw_;
  uint64_t position_;
  uint64_t skip_ = 0;
  Bytes piece_;  // read from raw_ but not yet returned
  bool ended_ = false;
  std::optional<Error> broken_;
  uint64_t part_left_ = 0;
};

}  // namespace strata::gcs
