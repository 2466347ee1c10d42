// The other spellings that a rule's patterns may have.
#include "common/gateway/faults/name_patterns.h"

#include "common/auth/access/pattern.h"

namespace strata::faults {

bool bucket_matches(std::string_view pattern, std::string_view bucket) {
  return pattern.empty() || access::glob_matches(pattern, bucket, access::CaseMatch::kAnyCase);
}

bool key_matches(std::string_view pattern, std::string_view key) {
  if (pattern.empty() || access::glob_matches(pattern, key)) return true;
  return pattern.front() == '/' && pattern.find_first_not_of('*', 1) != std::string_view::npos &&
         access::glob_matches(pattern.substr(1), key);
}

bool arn_matches(std::string_view pattern, std::string_view arn) {
  if (pattern.empty()) return true;
  if (arn.empty()) return false;
  if (access::glob_matches(pattern, arn)) return true;
  const bool names_end = pattern == "root" || pattern.find('/') != std::string_view::npos;
  return names_end && access::glob_matches(pattern, arn.substr(arn.rfind(':') + 1));
}

}  // namespace strata::faults
