// The JSON encoding of CloudMetadata, resource ids, and the limits on tags.
#include "blockdev/api/resources/cloud_metadata.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "blockdev/api/resources/cloud_errors.h"
#include "common/base/codec/json.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr size_t kMetadataBytesMax = 256 * kKiB;
constexpr size_t kDigits = 17;
constexpr size_t kTagKeyMax = 128;
constexpr size_t kTagValueMax = 256;

// String members that are omitted from the JSON when empty.
constexpr std::pair<const char*, std::string CloudMetadata::*> kRareTexts[] = {
    {"link", &CloudMetadata::link},
    {"source_name", &CloudMetadata::source_name},
    {"problem", &CloudMetadata::problem},
    {"kind", &CloudMetadata::kind},
    {"region", &CloudMetadata::region},
    {"zone", &CloudMetadata::zone},
    {"pool", &CloudMetadata::pool},
    {"source_volume", &CloudMetadata::source_volume},
    {"deleted_by", &CloudMetadata::deleted_by}};

std::string text_of(const json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

template <typename T = uint64_t>
T number_of(const json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_number_integer() ? found->get<T>() : T{0};
}

json values_json(const VolumeModification::Values& values) {
  return {{"type", values.type},
          {"gib", values.gib},
          {"iops", values.iops},
          {"throughput", values.throughput}};
}

VolumeModification::Values values_of(const json& object) {
  return {text_of(object, "type"), number_of(object, "gib"), number_of(object, "iops"),
          number_of(object, "throughput")};
}

json image_json(const MachineImageInfo& image) {
  json out = {{"name", image.name},
              {"family", image.family},
              {"architecture", image.architecture},
              {"root_device", image.root_device},
              {"devices", json::array()}};
  for (const ImageDevice& one : image.devices) {
    out["devices"].push_back({{"device", one.device},
                              {"snapshot", one.snapshot},
                              {"gib", one.gib},
                              {"type", one.type},
                              {"ends_with_machine", one.ends_with_machine}});
  }
  return out;
}

MachineImageInfo image_of(const json& in) {
  MachineImageInfo out{.name = text_of(in, "name"),
                       .family = text_of(in, "family"),
                       .architecture = text_of(in, "architecture"),
                       .root_device = text_of(in, "root_device")};
  for (const json& one : in.value("devices", json::array())) {
    if (!one.is_object()) continue;
    out.devices.push_back({text_of(one, "device"), text_of(one, "snapshot"), number_of(one, "gib"),
                           text_of(one, "type"),
                           one.value("ends_with_machine", json(true)) != json(false)});
  }
  return out;
}

json copy_json(const PendingCopy& copy) {
  return {{"snapshot", copy.snapshot}, {"profile", copy.profile},
          {"iops", copy.iops},         {"bytes_per_second", copy.bytes_per_second},
          {"new_key", copy.new_key},   {"problem", copy.problem}};
}

PendingCopy copy_of(const json& in) {
  return {text_of(in, "snapshot"),
          text_of(in, "profile"),
          number_of(in, "iops"),
          number_of(in, "bytes_per_second"),
          in.value("new_key", json()) == json(true),
          text_of(in, "problem")};
}

std::vector<std::string> texts_of(const json& object, const char* name) {
  std::vector<std::string> out;
  for (const json& one : object.value(name, json::array())) {
    if (one.is_string()) out.push_back(one.get<std::string>());
  }
  return out;
}

size_t letters(std::string_view text) {
  return static_cast<size_t>(std::ranges::count_if(
      text, [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; }));
}

}  // namespace

std::string encode_metadata(const CloudMetadata& metadata) {
  json out = {{"id", metadata.id},
              {"whole_id", metadata.whole_id},
              {"host", metadata.host},
              {"owner", metadata.owner},
              {"made_ms", metadata.made_ms},
              {"tags", metadata.tags},
              {"token", metadata.token},
              {"request", metadata.request},
              {"description", metadata.description},
              {"source", metadata.source},
              {"size_bytes", metadata.size_bytes},
              {"shared_with", metadata.shared_with},
              {"device", metadata.device},
              {"attached_ms", metadata.attached_ms},
              {"key", metadata.key}};
  if (!metadata.scope.empty()) {
    out["name"] = metadata.name;
    out["place"] = metadata.scope;
  }
  for (const auto& [name, member] : kRareTexts) {
    if (!(metadata.*member).empty()) out[name] = metadata.*member;
  }
  if (metadata.modification) {
    out["modification"] = {{"from", values_json(metadata.modification->from)},
                           {"to", values_json(metadata.modification->to)},
                           {"when_ms", metadata.modification->when_ms}};
  }
  if (const auto& ended = metadata.ended) {
    out["ended"] = {{"instance", ended->instance},
                    {"device", ended->device},
                    {"since_ms", ended->since_ms},
                    {"until_ms", ended->until_ms}};
  }
  if (metadata.percent != 0) out["percent"] = metadata.percent;
  if (metadata.fast_ms != 0) out["fast_ms"] = metadata.fast_ms;
  if (!metadata.fast_zones.empty()) out["fast_zones"] = metadata.fast_zones;
  if (metadata.copy) out["copy"] = copy_json(*metadata.copy);
  if (metadata.tiering.archived_ms != 0) {
    out["archived_ms"] = metadata.tiering.archived_ms;
    out["restored_ms"] = metadata.tiering.restored_ms;
    out["restored_until_ms"] = metadata.tiering.until_ms;
  }
  if (metadata.image) out["image"] = image_json(*metadata.image);
  return codec::dump_json(out);
}

Result<CloudMetadata> decode_metadata(Bytes text) {
  const Result<json> parsed = codec::parse_json(as_text(text), kMetadataBytesMax);
  if (!parsed.ok() || !parsed->is_object()) {
    return Error(Code::kCorrupt, "a note of a volume or snapshot is damaged");
  }
  const json& in = *parsed;
  CloudMetadata out;
  out.id = text_of(in, "id");
  out.whole_id = text_of(in, "whole_id");
  out.host = text_of(in, "host");
  out.owner = text_of(in, "owner");
  out.name = text_of(in, "name");
  out.scope = text_of(in, "place");
  for (const auto& [name, member] : kRareTexts) out.*member = text_of(in, name);
  out.made_ms = number_of<int64_t>(in, "made_ms");
  out.token = text_of(in, "token");
  out.request = text_of(in, "request");
  out.description = text_of(in, "description");
  out.source = text_of(in, "source");
  out.size_bytes = number_of(in, "size_bytes");
  out.percent = number_of<unsigned>(in, "percent");
  out.device = text_of(in, "device");
  out.key = text_of(in, "key");
  out.attached_ms = number_of<int64_t>(in, "attached_ms");
  out.fast_ms = number_of<int64_t>(in, "fast_ms");
  const json tags = in.value("tags", json::object());
  for (const auto& [key, value] : tags.items()) {
    if (value.is_string()) out.tags[key] = value.get<std::string>();
  }
  out.shared_with = texts_of(in, "shared_with");
  out.fast_zones = texts_of(in, "fast_zones");
  out.tiering = {number_of<int64_t>(in, "archived_ms"), number_of<int64_t>(in, "restored_ms"),
                 number_of<int64_t>(in, "restored_until_ms")};
  if (const auto copy = in.find("copy"); copy != in.end() && copy->is_object()) {
    out.copy = copy_of(*copy);
  }
  if (const auto ended = in.find("ended"); ended != in.end() && ended->is_object()) {
    out.ended = {text_of(*ended, "instance"), text_of(*ended, "device"),
                 number_of<int64_t>(*ended, "since_ms"), number_of<int64_t>(*ended, "until_ms")};
  }
  if (const auto change = in.find("modification"); change != in.end() && change->is_object()) {
    out.modification = VolumeModification{values_of(change->value("from", json::object())),
                                          values_of(change->value("to", json::object())),
                                          number_of<int64_t>(*change, "when_ms")};
  }
  if (const auto image = in.find("image"); image != in.end() && image->is_object()) {
    out.image = image_of(*image);
  }
  return out;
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
