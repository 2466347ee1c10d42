// Checks sizes for a missing unit, and filters for URLs, prefixes and regular expressions.
#include "strata/cli/typed_values.h"

#include <fmt/format.h>

#include "common/base/bytes.h"
#include "common/base/parse.h"
#include "common/base/plural.h"
#include "common/gateway/faults/dead_rules.h"
#include "strata/base/bucket_url.h"
#include "strata/base/terminal.h"

namespace strata::app {
namespace {

void note_unlikely_key(const std::string& bucket, const std::string& key) {
  if (key.ends_with('/')) {
    print_note(fmt::format("--key matches whole keys; for those below {0}, write '{0}*'", key));
  }
  if (key.starts_with('/') || (!bucket.empty() && key.starts_with(bucket + "/")) ||
      key.find("://") != std::string::npos) {
    print_note("--key is only what follows the bucket's name and its slash");
  }
  if (key.find_first_of("[{^$|\\") != std::string::npos || key.starts_with(".*") ||
      key.find("/.*") != std::string::npos) {
    print_note("in --key only * and ? are wildcards; it is not a regular expression");
  }
}

}  // namespace

Result<uint64_t> read_typed_size(std::string_view text) {
  TRY_ASSIGN(const uint64_t bytes, parse_size(text));
  if (bytes != 0 && bytes < kMiB && text.find_first_not_of("+0123456789 ") == text.npos) {
    print_note(fmt::format("{0} has no unit, so it is {1}; for more, write {0}M or {0}G", text,
                           count_of(bytes, "byte")));
  }
  return bytes;
}

Status check_not_relative(std::string_view what, std::string_view text) {
  if (!trim(text).starts_with('+')) return {};
  return Error(
      Code::kInvalidArgument,
      fmt::format("{} is the whole value, not an increase: '{}' has a plus sign", what, text));
}

Status read_bucket_and_key(GivenOptions& given) {
  std::string bucket;
  if (const auto url = given.find("bucket"); url != given.end() && !url->second.empty()) {
    TRY_ASSIGN(bucket, bucket_in_url(url->second, "write --bucket NAME --key 'PREFIX*'"));
    url->second = bucket;
  }
  if (const auto key = given.find("key"); key != given.end()) {
    TRY(faults::check_key_pattern(key->second));
    note_unlikely_key(bucket, key->second);
  }
  return {};
}

}  // namespace strata::app
