// Derives an object's MD5 from its stored metadata or ETag.
#include "objstore/api/shared/content_md5.h"

#include "common/base/codec/text.h"
#include "objstore/object/encryption/envelope.h"

namespace strata::api {

namespace {

constexpr size_t kMd5HexDigits = 32;

}  // namespace

std::string content_md5(const object::ObjectInfo& info) {
  for (const object::StoredChecksum& checksum : info.checksums) {
    const bool whole = !checksum.composite;
    if (whole && checksum.algorithm == digest::ChecksumAlgorithm::kMd5) return checksum.value;
  }
  // The ETag of a non-multipart object is its MD5, unless encryption hides it.
  if (info.parts > 0 || info.etag.size() != kMd5HexDigits) return {};
  if (!info.extras.encryption.empty()) {
    const auto envelope = encryption::decode_envelope(info.extras.encryption);
    if (!envelope.ok() || envelope->method != encryption::Method::kS3) return {};
  }
  return codec::from_hex(info.etag).value_or("");
}

}  // namespace strata::api
