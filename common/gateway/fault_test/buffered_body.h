// BufferedBody: a request's body that can be received before its operation reads it.
#pragma once

#include <string>

#include "common/runtime/async/byte_source.h"

namespace strata::fault_test {

class BufferedBody final : public async::ByteSource {
 public:
  // `source` outlives this.
  explicit BufferedBody(async::ByteSource& source) noexcept : source_(source) {}

  // Reads what is left of the source into memory; once. False if that is more than `bytes_max`, or
  // the source fails. In every case next() goes on as if this had not been called, and the piece
  // that it returned last stays valid.
  [[nodiscard]] async::Task<bool> receive(uint64_t bytes_max);

  [[nodiscard]] async::Task<Result<Bytes>> next() override;

 private:
  async::ByteSource& source_;
  std::string piece_;  // a copy of the last piece from the source
  std::string received_;
  size_t given_ = 0;                  // of received_
  std::optional<Result<Bytes>> end_;  // the source's end or error
};

}  // namespace strata::fault_test
