// Reads an upload body part by part, skipping bytes that are already stored.
#include "objstore/api/gcs/call/session_body.h"

#include <algorithm>
#include <utility>

namespace strata::gcs {

async::Task<Result<bool>> SessionBody::more() {
  for (;;) {
    const uint64_t skipped = std::min<uint64_t>(skip_, piece_.size());
    piece_ = piece_.subspan(skipped);
    skip_ -= skipped;
    if (!piece_.empty() || ended_) co_return !piece_.empty();
    Result<Bytes> read = co_await raw_.next();
    if (!read.ok()) {
      const Code why = read.error().code;
      ended_ = true;
      if (why != Code::kClosed && why != Code::kTimeout) co_return std::move(read).error();
      broken_ = std::move(read).error();
      co_return false;
    }
    piece_ = *read;
    ended_ = piece_.empty();
  }
}

async::Task<Result<Bytes>> SessionBody::next() {
  if (part_left_ == 0) co_return Bytes();
  CO_TRY_ASSIGN(const bool there, co_await more());
  if (!there) co_return Bytes();
  const Bytes given = piece_.first(std::min<uint64_t>(piece_.size(), part_left_));
  piece_ = piece_.subspan(given.size());
  part_left_ -= given.size();
  position_ += given.size();
  co_return given;
}

}  // namespace strata::gcs
