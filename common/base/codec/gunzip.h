// Gunzip: streaming gzip (RFC 1952) decompression in bounded memory.
//
// Thread rule: a value; one thread at a time.
#pragma once

#include <memory>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::codec {

class Gunzip {
 public:
  Gunzip();
  ~Gunzip();
  Gunzip(const Gunzip&) = delete;
  Gunzip& operator=(const Gunzip&) = delete;

  // Returns the next decompressed piece, valid until the next call, and advances `input`. Empty:
  // all input was consumed. kInvalidArgument for invalid gzip or a checksum mismatch; do not call
  // again after an error.
  [[nodiscard]] Result<Bytes> next(Bytes& input);
  // Whether the input so far is one or several whole files.
  [[nodiscard]] bool complete() const noexcept { return complete_; }

 private:
  struct State;
  std::unique_ptr<State> state_;
  bool complete_ = false;
  bool waiting_ = false;  // there may be more to give out
};

}  // namespace strata::codec
