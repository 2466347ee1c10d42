// Removes the scheme and the trailing slash from the URL of a bucket.
#include "strata/base/bucket_url.h"

#include <fmt/format.h>

#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::app {

std::string_view without_bucket_scheme(std::string_view text) {
  for (const std::string_view scheme :
       {"s3://", "s3a://", "gs://", "gcs://", "az://", "azure://", "arn:aws:s3:::"}) {
    if (ascii_iequals(text.substr(0, scheme.size()), scheme)) return text.substr(scheme.size());
  }
  return text;
}

Result<std::string> bucket_in_url(std::string_view text, std::string_view advice) {
  std::string_view key = without_bucket_scheme(text);
  const bool other_url = key.find("://") != std::string_view::npos;
  const std::string_view bucket = take_until(key, '/');
  if (!bucket.empty() && key.empty() && !other_url) return std::string(bucket);
  return Error(Code::kInvalidArgument,
               bucket.empty() || other_url
                   ? fmt::format("'{}' is not a bucket: write NAME or s3://NAME", text)
                   : fmt::format("'{}' is a path within the bucket {}: {}", text, bucket, advice));
}

}  // namespace strata::app
