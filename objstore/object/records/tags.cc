// S3's limits on the number, length and characters of tags.
#include "objstore/object/records/tags.h"

#include <fmt/format.h>

#include <set>

#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "common/base/strings.h"
#include "objstore/object/records/error_variants.h"

namespace strata::object {
namespace {

Error invalid_tag(std::string why) {
  return {Code::kInvalidArgument, reason::kInvalidTag, std::move(why)};
}

// All non-ASCII characters are accepted, without checking that they are letters or digits.
bool is_allowed(char c) noexcept {
  const auto byte = static_cast<unsigned char>(c);
  if (byte >= 0x80) return true;
  if (is_alphanumeric(c)) return true;
  return std::string_view(" +-=._:/@").find(c) != std::string_view::npos;
}

// of_key: the tag's key if `text` is a value; empty if `text` is a key.
Status check_text(std::string_view text, size_t characters_max, std::string_view of_key) {
  const std::string_view what = of_key.empty() ? "Key" : "Value";
  if (!codec::is_utf8(text) || codec::count_characters(text) > characters_max) {
    return invalid_tag(fmt::format("The Tag{} you have provided is invalid: at most {} characters",
                                   what, characters_max));
  }
  for (const char c : text) {
    if (!is_allowed(c)) {
      return invalid_tag(
                 fmt::format(
                     "The Tag{} you have provided is invalid: in '{}'{}, use letters, digits, "
                     "spaces and + - = . _ : / @",
                     what, text, of_key.empty() ? "" : fmt::format(" of '{}'", of_key)))
          .with(error_value::kVariant,
                of_key.empty() ? variant::kBadTagKeyCharacter : variant::kBadTagValueCharacter)
          .with(error_value::kTagKey, of_key.empty() ? text : of_key)
          .with(error_value::kValue, text);
    }
  }
  return {};
}

}  // namespace

Status check_tags(const Tags& tags, size_t tags_max) {
  if (tags.size() > tags_max) {
    return Error(
        Code::kTooLarge, reason::kTooManyTags,
        fmt::format("{} cannot be greater than {}",
                    tags_max == kBucketTagsMax ? "Bucket tag count" : "Object tags", tags_max));
  }
  std::set<std::string_view> keys;
  for (const auto& [key, value] : tags) {
    if (key.empty()) return invalid_tag("The TagKey you have provided is invalid: it is empty");
    TRY(check_text(key, kTagKeyCharactersMax, {}));
    TRY(check_text(value, kTagValueCharactersMax, key));
    if (key.starts_with("aws:")) {
      const bool of_bucket = tags_max == kBucketTagsMax;
      return invalid_tag(of_bucket ? "System tags cannot be added/updated by requester: " + key
                                   : "Your TagKey cannot be prefixed with aws: (" + key + ")")
          .with(error_value::kVariant,
                of_bucket ? variant::kReservedBucketTag : variant::kReservedObjectTag)
          .with(error_value::kTagKey, key);
    }
    if (!keys.insert(key).second) {
      return invalid_tag("Cannot provide multiple Tags with the same key: " + key)
          .with(error_value::kVariant, variant::kDuplicateTag)
          .with(error_value::kTagKey, key);
    }
  }
  return {};
}

}  // namespace strata::object
