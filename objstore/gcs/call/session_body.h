// SessionBody: the body of one request of a resumable upload, given out part by part.
//
// A connection that breaks ends the part under way: what came of it is kept, and told when the
// client asks. Thread rule: used by one task at a time.
#pragma once

#include <cstdint>
#include <optional>

#include "common/async/byte_source.h"

namespace strata::gcs {

class SessionBody final : public async::ByteSource {
 public:
  // first: the place of its first byte in the object. raw outlives this.
  SessionBody(async::ByteSource& raw, uint64_t first) : raw_(raw), position_(first) {}

  // The place in the object of the next byte that is given out.
  [[nodiscard]] uint64_t position() const noexcept { return position_; }
  // The bytes before that place, which is not before position(), are stored already.
  void skip_to(uint64_t place) noexcept {
    skip_ += place - position_;
    position_ = place;
  }

  // Whether there are bytes for another part. Errors of the body that are no broken connection.
  [[nodiscard]] async::Task<Result<bool>> more();
  void begin_part(uint64_t bytes_max) noexcept { part_left_ = bytes_max; }
  // The bytes of this part; its end is where bytes_max is reached or the body ends.
  [[nodiscard]] async::Task<Result<Bytes>> next() override;

  // Why the body ended before its end; absent: it did not.
  [[nodiscard]] const std::optional<Error>& broken() const noexcept { return broken_; }

 private:
  async::ByteSource& raw_;
  uint64_t position_;
  uint64_t skip_ = 0;
  Bytes piece_;  // of the raw body, not given out yet
  bool ended_ = false;
  std::optional<Error> broken_;
  uint64_t part_left_ = 0;
};

}  // namespace strata::gcs
