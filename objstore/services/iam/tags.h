// Tags of users, roles, managed policies and sessions.
//
// Source: IAM user guide, "Tags for IAM resources", and "IAM and STS quotas".
#pragma once

#include <string_view>

#include "objstore/services/iam/api_call.h"

namespace strata::iam {

inline constexpr size_t kTagsMax = 50;
inline constexpr size_t kTagKeyCharactersMax = 128;
inline constexpr size_t kTagValueCharactersMax = 256;

// Parses Tags.member.N.Key and .Value; the result may be empty. ValidationError for an invalid tag,
// InvalidInput for a reserved or duplicate key (ignoring case), LimitExceeded for more than
// kTagsMax.
[[nodiscard]] Result<Tags> stated_tags(const ApiCall& call);

// The request's Tags.member.N and TagKeys.member.N, unvalidated, for policy conditions.
[[nodiscard]] Tags requested_tags(const Parameters& parameters);
[[nodiscard]] std::vector<std::string> removed_tag_keys(const Parameters& parameters);

// Merges `more` in; an existing key (ignoring case) gets the new value. May fail with
// LimitExceeded.
[[nodiscard]] Status add_tags(Tags& into, const Tags& more);

// The tag's value, or null. Keys are case-insensitive.
[[nodiscard]] const std::string* find_tag(const Tags& tags, std::string_view key);

// Writes the Tags element, unless there are no tags.
void write_tags(codec::XmlWriter& xml, const Tags& tags);

}  // namespace strata::iam
