// Splits a copy source into bucket, key and version.
#include "objstore/api/s3/request/copy_source.h"

#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "objstore/api/s3/request/error_variants.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"

namespace strata::s3 {

namespace {

Error bad_source() {
  return invalid_argument(
             "Copy Source must mention the source bucket and key: sourcebucket/sourcekey")
      .with(error_value::kVariant, variant::kBadCopySource)
      .with(error_value::kHeader, "x-amz-copy-source");
}

}  // namespace

Result<CopySource> parse_copy_source(std::string_view header) {
  if (header.size() > kCopySourceBytesMax) return bad_source();
  // The version is set off by a '?' that is not encoded; one in the key is.
  constexpr std::string_view kVersion = "?versionId=";
  std::optional<std::string> version_id;
  const size_t version = header.find(kVersion);
  if (version != std::string_view::npos) {
    version_id = codec::uri_decode(header.substr(version + kVersion.size()));
    if (!version_id) return bad_source();
    if (version_id->empty()) {
      return invalid_argument("Version id cannot be the empty string")
          .with(error_value::kParameter, "versionId");
    }
    header = header.substr(0, version);
  }
  // As on S3 a plus is a space here: clients encode the header as they would a form.
  const auto decoded = codec::uri_decode(header, true);
  if (!decoded) return bad_source();
  std::string_view name = *decoded;
  if (name.starts_with("arn:")) return not_implemented("an access point as copy source");
  // Of a whole URL only the path counts.
  if (name.starts_with("http://") || name.starts_with("https://")) {
    const size_t path = name.find('/', name.find("//") + 2);
    if (path == std::string_view::npos) return bad_source();
    name.remove_prefix(path);
  }
  if (name.starts_with('/')) name.remove_prefix(1);
  const size_t slash = name.find('/');
  if (slash == std::string_view::npos || slash == 0 || slash + 1 == name.size()) {
    return bad_source();
  }
  return CopySource{std::string(name.substr(0, slash)), std::string(name.substr(slash + 1)),
                    std::move(version_id)};
}

}  // namespace strata::s3
