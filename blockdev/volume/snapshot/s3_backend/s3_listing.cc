// Parses and validates one page of a ListObjectsV2 response.
#include "blockdev/volume/snapshot/s3_backend/s3_listing.h"

#include <chrono>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "common/base/parse.h"

namespace strata::s3_backend {

Result<S3Listing> parse_s3_listing(std::string_view body, std::string_view prefix) {
  const auto xml = codec::parse_xml(body);
  if (!xml.ok() || !xml->name.starts_with("ListBucket")) {
    return Error(Code::kIo, "the answer is not a listing");
  }
  const std::string_view truncated = xml->child_text("IsTruncated");
  if (truncated != "true" && truncated != "false") {
    return Error(Code::kIo, "the listing does not say whether it is complete");
  }
  const std::string_view echo = xml->child_text("Prefix");
  const bool other = !echo.empty() && echo != prefix && echo != codec::uri_encode(prefix, true);
  if (other || xml->child("CommonPrefixes") != nullptr) {
    return Error(Code::kIo, "the listing is not the one that was asked for");
  }
  S3Listing out;
  out.truncated = truncated == "true";
  out.token = xml->child_text("NextContinuationToken");
  for (const codec::XmlElement& one : xml->children) {
    if (one.name != "Contents") continue;
    const std::string_view key = one.child_text("Key");
    const auto size = parse_u64(one.child_text("Size"));
    const auto modified = codec::parse_iso8601(one.child_text("LastModified"));
    if (!key.starts_with(prefix) || !size || !modified) {
      return Error(Code::kIo, "an entry of the listing is malformed");
    }
    if (!out.objects.empty() && key <= out.objects.back().key) {
      return Error(Code::kIo, "the listing is not sorted");
    }
    const auto time = std::chrono::floor<std::chrono::milliseconds>(modified->time_since_epoch());
    out.objects.push_back({std::string(key), *size, time.count()});
  }
  if (parse_u64(xml->child_text("KeyCount")).value_or(0) > out.objects.size()) {
    return Error(Code::kIo, "the listing has fewer entries than it counts");
  }
  return out;
}

}  // namespace strata::s3_backend
