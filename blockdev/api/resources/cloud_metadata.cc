// The JSON encoding of CloudMetadata, resource ids, and the limits on tags.
#include "blockdev/api/resources/cloud_metadata.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "blockdev/api/resources/cloud_errors.h"
#include "common/base/codec/json.h"

namespace strata::cloud {
namespace {

constexpr size_t kDigits = 17;
constexpr size_t kTagKeyMax = 128;
constexpr size_t kTagValueMax = 256;

size_t letters(std::string_view text) {
  return static_cast<size_t>(std::ranges::count_if(
      text, [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; }));
}

}  // namespace

std::string encode_metadata(const CloudMetadata& metadata) {
  nlohmann::json out = codec::write_json(metadata);
  if (metadata.tiering.archived_ms == 0) {
    for (const char* name : {"archived_ms", "restored_ms", "restored_until_ms"}) out.erase(name);
  }
  return codec::dump_json(out);
}

Result<CloudMetadata> decode_metadata(Bytes text) {
  auto read = codec::decode_json<CloudMetadata>(as_text(text), codec::kOwnJson);
  if (read.ok()) return read;
  return Error(Code::kCorrupt, "a note of a volume or snapshot is damaged");
}

std::string id_digits(std::string_view prefix, std::string_view id) {
  if (!is_cloud_id(prefix, id) || id.size() != prefix.size() + kDigits) return {};
  return std::string(id.substr(prefix.size()));
}

std::string cloud_id(std::string_view prefix, std::string_view whole_id) {
  return std::string(prefix) + std::string(whole_id.substr(0, kDigits));
}

bool is_cloud_id(std::string_view prefix, std::string_view id) noexcept {
  constexpr size_t kDigitsMax = 32;
  if (!id.starts_with(prefix)) return false;
  id.remove_prefix(prefix.size());
  return !id.empty() && id.size() <= kDigitsMax &&
         id.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

Status merge_tags(CloudTags& into, const CloudTags& added) {
  for (const auto& [key, value] : added) {
    if (key.empty() || letters(key) > kTagKeyMax || letters(value) > kTagValueMax) {
      return cloud::error(cloud::kValue,
                          "Tag keys have 1 to 128 characters, and values up to 256.");
    }
    if (key.starts_with("aws:")) {
      return cloud::error(cloud::kValue, "Tag keys starting with 'aws:' are reserved.");
    }
    into[key] = value;
  }
  if (into.size() <= kCloudTagsMax) return {};
  return cloud::error(cloud::kTagLimit, "A resource has at most 50 tags.");
}

}  // namespace strata::cloud
