// Validates tags, and implements the Tag, Untag and ListTags operations.
#include "objstore/services/iam/tags.h"

#include <fmt/format.h>
#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/services/iam/operations.h"

namespace strata::iam {

namespace {

Error too_many_tags() {
  return error(code::kLimitExceeded,
               fmt::format("The number of tags has reached the maximum limit of {}.", kTagsMax));
}

constexpr std::string_view kSigns = " _.:/=+-@";

// Letters of any language, digits, spaces and _.:/=+-@.
bool is_tag_text(std::string_view text) {
  const bool letters = std::all_of(text.begin(), text.end(), [](char c) {
    const bool ascii = static_cast<unsigned char>(c) < 0x80;
    return !ascii || is_alphanumeric(c) || kSigns.find(c) != std::string_view::npos;
  });
  return letters && codec::is_utf8(text);
}

Status check_tag(const std::string& key, const std::string& value) {
  if (key.empty() || codec::count_characters(key) > kTagKeyCharactersMax || !is_tag_text(key)) {
    return error(code::kValidationError,
                 "1 validation error detected: Value at 'tags.member.key' failed to satisfy "
                 "constraint: Member must have 1 to 128 letters, digits, spaces and _.:/=+-@");
  }
  if (codec::count_characters(value) > kTagValueCharactersMax || !is_tag_text(value)) {
    return error(code::kValidationError,
                 "1 validation error detected: Value at 'tags.member.value' failed to satisfy "
                 "constraint: Member must have at most 256 letters, digits, spaces and _.:/=+-@");
  }
  if (ascii_lower(key.substr(0, 4)) == "aws:") {
    return error(code::kInvalidInput,
                 "The tag key " + key + " is reserved: keys that begin with aws: are AWS's own.");
  }
  return {};
}

Tags::iterator position_of(Tags& tags, std::string_view key) {
  return std::find_if(tags.begin(), tags.end(),
                      [key](const auto& tag) { return ascii_iequals(tag.first, key); });
}

}  // namespace

Status list_tags(ApiCall& call, const Tags& tags) {
  const auto key = [](const auto& tag) { return ascii_lower(tag.first); };
  return write_unsorted_page(call, "Tags", tags, key, [&](const auto& tag) {
    call.xml.open("member").element("Key", tag.first).element("Value", tag.second).close();
  });
}

Status tag_entity(ApiCall& call, Tags& tags) {
  TRY_ASSIGN(const Tags stated, stated_tags(call));
  return add_tags(tags, stated);
}

Status untag_entity(ApiCall& call, Tags& tags) {
  for (const std::string& key : removed_tag_keys(call.parameters)) {
    const auto found = position_of(tags, key);
    if (found != tags.end()) tags.erase(found);
  }
  return {};
}

Tags requested_tags(const Parameters& parameters) {
  // Read one past the limit to detect too many tags.
  return parameters.tags("Tags.member", kTagsMax + 1);
}

std::vector<std::string> removed_tag_keys(const Parameters& parameters) {
  return parameters.values("TagKeys.member", "", kListItemsMax);
}

Result<Tags> stated_tags(const ApiCall& call) {
  Tags tags;
  for (auto& [key, value] : requested_tags(call.parameters)) {
    TRY(check_tag(key, value));
    if (find_tag(tags, key) != nullptr) {
      return error(code::kInvalidInput,
                   "Duplicate tag keys found. Please note that Tag keys are case insensitive.");
    }
    if (tags.size() == kTagsMax) return too_many_tags();
    tags.emplace_back(key, value);
  }
  return tags;
}

Status add_tags(Tags& into, const Tags& more) {
  for (const auto& one : more) {
    const auto found = position_of(into, one.first);
    if (found != into.end()) {
      *found = one;
      continue;
    }
    if (into.size() == kTagsMax) return too_many_tags();
    into.push_back(one);
  }
  return {};
}

const std::string* find_tag(const Tags& tags, std::string_view key) {
  for (const auto& [name, value] : tags) {
    if (ascii_iequals(name, key)) return &value;
  }
  return nullptr;
}

void write_tags(codec::XmlWriter& xml, const Tags& tags) {
  if (tags.empty()) return;
  xml.open("Tags");
  for (const auto& [key, value] : tags) {
    xml.open("member").element("Key", key).element("Value", value).close();
  }
  xml.close();
}

}  // namespace strata::iam
