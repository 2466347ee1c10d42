// Reads and writes a bucket's tags in their stored form, S3's Tagging XML.
//
// Source: Amazon S3 API reference, PutBucketTagging. Thread rule: any thread.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/result.h"

namespace strata::bucket_config {

using TagList = std::vector<std::pair<std::string, std::string>>;

[[nodiscard]] std::string render_tags(const TagList& tags);
// Parses the output of render_tags. kInvalidArgument/malformed_settings_xml otherwise.
[[nodiscard]] Result<TagList> parse_tags(std::string_view xml);

}  // namespace strata::bucket_config
