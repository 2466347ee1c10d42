// Encodes and decodes all versions of the volume metadata file.
#include "blockdev/volume/metadata.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "blockdev/volume/catalog.h"
#include "blockdev/volume/image_file.h"
#include "blockdev/volume/record_text.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"

namespace strata::volume {
namespace {

constexpr std::string_view kFirstKey = "strata-volume";
constexpr std::string_view kChecksumKey = "xxh3";

Error corrupt(std::string_view what) {
  return Error(Code::kCorrupt, "volume_metadata", std::string(what));
}

// The oldest format version that can express the metadata.
uint64_t version_of(const Metadata& metadata) {
  if (!metadata.device && metadata.size_bytes % kVolumeBytesMin != 0) return 9;
  if (!std::ranges::all_of(metadata.provision.layers, layers::fits_format_v7)) return 8;
  if (metadata.device && metadata.device->is_image()) return 7;
  const std::string& profile = metadata.provision.profile;
  if (profile.starts_with("pd-") || profile.starts_with("hyperdisk-")) return 6;
  if (metadata.data_key) return 5;
  if (profile == "io1" || profile == "sc1" || profile == "standard") return 4;
  return metadata.device ? 3 : 2;
}

std::string encode_image_file(const DeviceReference& image) {
  std::string_view access = image.read_only() ? "read" : "write";
  if (image.kind == DiskKind::kOverlaidImage) access = "overlay";
  std::string text =
      fmt::format("file {}\naccess {}\n", codec::uri_encode(image.path, false), access);
  if (image.is_served()) text += fmt::format("format {}\n", image.format);
  if (!image.named_files.empty()) text += fmt::format("named {}\n", image.named_files);
  return text;
}

std::string encode_version(uint64_t version, const Metadata& metadata) {
  std::string text =
      fmt::format("{} {}\nname {}\nid {}\nsize {}\ncreated {}\n", kFirstKey, version, metadata.name,
                  metadata.id, metadata.size_bytes, metadata.created_ms);
  if (version >= 2) {
    const Provision& given = metadata.provision;
    text += fmt::format("profile {}\niops {}\nthroughput {}\nlatency {}\n", given.profile,
                        given.iops, given.bytes_per_second,
                        given.latency ? layers::format_latency(*given.latency) : "profile");
    for (const layers::LayerSpec& layer : given.layers) {
      text += fmt::format("layer {}\n", layers::format_layer(layer));
    }
    if (metadata.device && metadata.device->is_image()) {
      text += encode_image_file(*metadata.device);
    } else if (metadata.device) {
      text +=
          fmt::format("device {}\nidentity {}\n", metadata.device->path, metadata.device->identity);
    }
    if (metadata.data_key) text += encode_data_key(*metadata.data_key);
    if (metadata.growing_to != 0) text += fmt::format("growing {}\n", metadata.growing_to);
    if (!metadata.renaming_to.empty()) text += fmt::format("renaming {}\n", metadata.renaming_to);
  }
  text += fmt::format("{} {}\n", kChecksumKey, checksum_text(text));
  return text;
}

// Consumes the next line, which must have this key, and stores parse(value) in `into`.
template <typename Into, typename Parse>
bool take(std::string_view& rest, std::string_view key, Into& into, Parse parse) {
  const auto value = take_value(rest, key);
  if (!value) return false;
  auto parsed = parse(*value);
  if (!parsed) return false;
  into = std::move(*parsed);
  return true;
}

std::optional<std::string> any_text(std::string_view value) {
  return std::string(value);
}

bool take_first_lines(std::string_view& rest, Metadata& into) {
  uint64_t created = 0;
  const bool taken =
      take(rest, "name", into.name, any_text) && take(rest, "id", into.id, any_text) &&
      take(rest, "size", into.size_bytes, parse_u64) && take(rest, "created", created, parse_u64);
  into.created_ms = static_cast<int64_t>(created);
  return taken && created <= INT64_MAX;
}

bool take_provision(std::string_view& rest, Provision& into) {
  std::string latency;
  if (!take(rest, "profile", into.profile, any_text) || !take(rest, "iops", into.iops, parse_u64) ||
      !take(rest, "throughput", into.bytes_per_second, parse_u64) ||
      !take(rest, "latency", latency, any_text)) {
    return false;
  }
  if (latency != "profile") {
    const auto parsed = layers::parse_latency(latency);
    if (!parsed.ok()) return false;
    into.latency = *parsed;
  }
  while (rest.starts_with("layer ") && into.layers.size() < layers::kLayersMax) {
    if (!take(rest, "layer", into.layers.emplace_back(), layers::parse_layer)) return false;
  }
  return check_provision(into).ok();
}

bool take_image_file(std::string_view& rest, Metadata& into) {
  DeviceReference image;
  std::string access;
  const auto decoded = [](std::string_view value) { return codec::uri_decode(value); };
  if (!take(rest, "file", image.path, decoded) || !take(rest, "access", access, any_text)) {
    return false;
  }
  image.kind = access == "write" ? DiskKind::kImage : DiskKind::kReadOnlyImage;
  if (access == "overlay") image.kind = DiskKind::kOverlaidImage;
  image.format = take_value(rest, "format").value_or("");
  image.named_files = take_value(rest, "named").value_or("");
  if (!check_image_format(image).ok()) return false;
  into.device = std::move(image);
  return check_image_path(into.device->path).ok() && !rest.starts_with("cipher ");
}

bool take_device(std::string_view& rest, Metadata& into) {
  if (rest.starts_with("file ")) return take_image_file(rest, into);
  if (!rest.starts_with("device ")) return true;
  DeviceReference device;
  if (!take(rest, "device", device.path, any_text) ||
      !take(rest, "identity", device.identity, any_text)) {
    return false;
  }
  into.device = std::move(device);
  return check_device_path(into.device->path).ok() &&
         is_device_text(into.device->identity, kDeviceIdentityBytesMax);
}

bool take_change(std::string_view& rest, Metadata& into) {
  if (rest.starts_with("growing ")) {
    return take(rest, "growing", into.growing_to, parse_u64) &&
           check_volume_size(into.growing_to).ok() && into.growing_to > into.size_bytes &&
           !into.device;
  }
  if (rest.starts_with("renaming ")) {
    return take(rest, "renaming", into.renaming_to, any_text) &&
           check_volume_name(into.renaming_to).ok() && into.renaming_to != into.name;
  }
  return true;
}

}  // namespace

bool is_volume_id(std::string_view text) noexcept {
  return text.size() == kIdBytes &&
         text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string encode_metadata(const Metadata& metadata) {
  return encode_version(version_of(metadata), metadata);
}

Result<Metadata> decode_metadata(Bytes file) {
  if (file.size() > kMetadataBytesMax) return corrupt("the file is too long");
  const std::string_view text = as_text(file);
  std::string_view rest = text;
  const auto version_text = take_value(rest, kFirstKey);
  const auto version = version_text ? parse_u64(*version_text) : std::nullopt;
  if (!version || *version == 0) return corrupt("the first line is not 'strata-volume NUMBER'");
  if (*version > kMetadataVersion) {
    return Error(
        Code::kUnsupported, "volume_version",
        fmt::format("the volume has format version {}, newer than the {} that this program "
                    "reads; use a newer Strata",
                    *version, kMetadataVersion));
  }
  // Verify the checksum first, so that later errors can blame a specific value.
  const size_t last = text.rfind(kChecksumKey);
  if (last == std::string_view::npos || last == 0 || text[last - 1] != '\n') {
    return corrupt("the line of the checksum is missing");
  }
  if (text.substr(last) !=
      fmt::format("{} {}\n", kChecksumKey, checksum_text(text.substr(0, last)))) {
    return corrupt("the checksum does not match");
  }
  Metadata metadata;
  const bool on_file = *version >= 7 && text.find("\nfile ") != std::string_view::npos;
  const auto check_size = on_file || *version >= 9 ? check_image_size : check_volume_size;
  if (!take_first_lines(rest, metadata) || !check_volume_name(metadata.name).ok() ||
      !is_volume_id(metadata.id) || !check_size(metadata.size_bytes).ok()) {
    return corrupt(
        "a line is missing, out of order, or has a value that this program never writes");
  }
  bool good =
      *version < 2 || (take_provision(rest, metadata.provision) && take_device(rest, metadata));
  if (good && rest.starts_with("cipher ")) {
    metadata.data_key = take_data_key(rest);
    good = metadata.data_key.has_value();
  }
  if (*version >= 2 &&
      (!good || !take_change(rest, metadata) || *version != version_of(metadata))) {
    return corrupt("a limit, layer, device, key or change is not one that this program writes");
  }
  // Accept only the canonical form: no leading zeroes, ambiguous values or trailing bytes.
  if (encode_version(*version, metadata) != text) return corrupt("it is not in the canonical form");
  return metadata;
}

}  // namespace strata::volume
