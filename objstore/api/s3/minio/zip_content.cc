// Inflates a file as the body of a gzip stream, and verifies it.
#include "objstore/api/s3/minio/zip_content.h"

#include "common/base/codec/gunzip.h"
#include "common/base/digest/checksum.h"

namespace strata::s3 {
namespace {

constexpr std::string_view kPlainGzipHeader{"\x1f\x8b\x08\0\0\0\0\0\0\xff", 10};

class ZipContent final : public async::ByteSource {
 public:
  ZipContent(const ZipFile& file, std::unique_ptr<async::ByteSource> packed)
      : packed_(std::move(packed)), crc32_(file.crc32), left_bytes_(file.size_bytes) {
    if (file.method != ZipMethod::kDeflated) return;
    gunzip_.emplace();
    input_ = as_bytes(kPlainGzipHeader);
  }

  async::Task<Result<Bytes>> next() override {
    while (left_bytes_ != 0) {
      CO_TRY_ASSIGN(const Bytes piece, unpack());
      if (!piece.empty()) co_return piece;
      async::ByteSource& packed = *packed_;
      CO_TRY_ASSIGN(input_, co_await packed.next());
      if (input_.empty()) co_return bad_zip();
    }
    co_return Bytes();
  }

 private:
  // Empty: the input is used up.
  Result<Bytes> unpack() {
    TRY_ASSIGN(const Bytes piece,
               gunzip_ ? gunzip_->next(input_) : Result<Bytes>(std::exchange(input_, {})));
    if (piece.size() > left_bytes_) return bad_zip();
    left_bytes_ -= piece.size();
    hasher_->update(piece);
    if (left_bytes_ == 0 && load_big<uint32_t>(as_bytes(hasher_->finish()).data()) != crc32_) {
      return bad_zip();
    }
    return piece;
  }

  const std::unique_ptr<async::ByteSource> packed_;
  const uint32_t crc32_;
  const std::unique_ptr<digest::Hasher> hasher_ =
      digest::make_hasher(digest::ChecksumAlgorithm::kCrc32);
  uint64_t left_bytes_;
  std::optional<codec::Gunzip> gunzip_;
  Bytes input_;
};

}  // namespace

std::unique_ptr<async::ByteSource> unzip(const ZipFile& file,
                                         std::unique_ptr<async::ByteSource> packed) {
  return std::make_unique<ZipContent>(file, std::move(packed));
}

}  // namespace strata::s3
