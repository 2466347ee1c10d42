// GunzipBody: decompresses a gzip body as a stream. Thread rule: used by one task at a time.
#pragma once

#include "common/base/codec/gunzip.h"
#include "common/runtime/async/byte_source.h"

namespace strata::gcs {

class GunzipBody final : public async::ByteSource {
 public:
  // packed outlives this.
  explicit GunzipBody(async::ByteSource& packed) : packed_(packed) {}
  // kInvalidArgument if the data is not gzip or is truncated.
  [[nodiscard]] async::Task<Result<Bytes>> next() override;

 private:
  async::ByteSource& packed_;
  codec::Gunzip gunzip_;
  Bytes input_;
};

}  // namespace strata::gcs
