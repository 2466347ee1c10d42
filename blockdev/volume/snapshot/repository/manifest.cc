// Encodes, decodes and compares manifests.
#include "blockdev/volume/snapshot/repository/manifest.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/field_reader.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::repository {
namespace {

constexpr std::string_view kMagic = "STRASNAP";
constexpr uint64_t kVolumeBytesUnit = 4096;
constexpr uint32_t k4KnSectorBytes = 4096;
constexpr size_t kFixedBytes = 104;
constexpr size_t kTrailerBytes = kHashBytes;

Error corrupt(std::string_view what) {
  return Error(Code::kCorrupt, "snapshot_manifest", std::string(what));
}

bool is_name(std::string_view name, size_t bytes_max) {
  return !name.empty() && name.size() <= bytes_max && is_alphanumeric(name.front()) &&
         is_alphanumeric_or(name, "._-");
}

// Little-endian fields, one after the other.
class Writer {
 public:
  explicit Writer(size_t bytes) { out_.reserve(bytes); }
  template <typename T>
  void number(T value) {
    const size_t at = out_.size();
    out_.resize(at + sizeof value);
    store_little<T>(out_.data() + at, value);
  }
  void bytes(Bytes raw) { out_.insert(out_.end(), raw.begin(), raw.end()); }
  // 32 hexadecimal digits as 16 bytes; zeroes for none.
  void id(std::string_view digits) {
    const std::string raw = codec::from_hex(digits).value_or("");
    CHECK(raw.size() == kIdDigits / 2 || digits.empty(), "not an id");
    bytes(as_bytes(raw));
    if (digits.empty()) out_.resize(out_.size() + kIdDigits / 2);
  }
  void text(std::string_view text) {
    number(static_cast<uint8_t>(text.size()));
    bytes(as_bytes(text));
  }
  [[nodiscard]] ByteVector& out() { return out_; }

 private:
  ByteVector out_;
};

constexpr uint32_t kPlainVersion = 1;
constexpr uint32_t kEncryptedVersion = 2;
// Of a volume that ends within a block of 4 KiB.
constexpr uint32_t kPlainSectorsVersion = 3;
constexpr uint32_t kEncryptedSectorsVersion = 4;
// Of a volume with sectors of 4 KiB.
constexpr uint32_t kPlain4KnVersion = 5;
constexpr uint32_t kEncrypted4KnVersion = 6;
constexpr size_t kGenerationBytes = crypto::kGenerationDigits / 2;

// The oldest version that can express the manifest.
uint32_t version_of(const Manifest& manifest) {
  if (manifest.sector_bytes == k4KnSectorBytes) {
    return manifest.data_key ? kEncrypted4KnVersion : kPlain4KnVersion;
  }
  if (manifest.size_bytes % kVolumeBytesUnit == 0) {
    return manifest.data_key ? kEncryptedVersion : kPlainVersion;
  }
  return manifest.data_key ? kEncryptedSectorsVersion : kPlainSectorsVersion;
}

void write_key(Writer& writer, const crypto::SealedKey& key) {
  writer.number(static_cast<uint16_t>(key.master.size()));
  writer.bytes(as_bytes(key.master));
  const std::string generation = codec::from_hex(key.generation).value_or("");
  CHECK(generation.size() == kGenerationBytes, "not the generation of a key");
  writer.bytes(as_bytes(generation));
  writer.bytes(key.sealed);
}

std::optional<crypto::SealedKey> read_key(FieldReader& reader) {
  crypto::SealedKey out;
  out.master = reader.bytes(reader.little<uint16_t>());
  out.generation = codec::to_hex(reader.bytes(kGenerationBytes));
  std::ranges::copy(as_bytes(reader.bytes(out.sealed.size())), out.sealed.begin());
  return reader.ok() && is_sealed_key(out) ? std::optional(std::move(out)) : std::nullopt;
}

Status read_entries(FieldReader& reader, uint64_t count, Manifest& out) {
  const uint64_t chunks = chunks_of(out.size_bytes);
  out.chunks.reserve(count);
  for (uint64_t i = 0; i < count; ++i) {
    ManifestEntry entry;
    entry.index = reader.little<uint32_t>();
    std::ranges::copy(as_bytes(reader.bytes(kHashBytes)), entry.id.hash.begin());
    if (entry.index >= chunks) return corrupt("a chunk lies past the end of the volume");
    if (!out.chunks.empty() && out.chunks.back().index >= entry.index) {
      return corrupt("the chunks are not in order");
    }
    out.chunks.push_back(entry);
  }
  return {};
}

Result<Manifest> read_fields(Bytes covered) {
  FieldReader reader(as_text(covered));
  (void)reader.bytes(kMagic.size());
  const auto version = reader.little<uint32_t>();
  if (reader.little<uint32_t>() != 0) return corrupt("reserved bytes are not zero");
  Manifest out;
  out.id = codec::to_hex(reader.bytes(kIdDigits / 2));
  out.volume_id = codec::to_hex(reader.bytes(kIdDigits / 2));
  out.parent_id = codec::to_hex(reader.bytes(kIdDigits / 2));
  if (out.parent_id == std::string(kIdDigits, '0')) out.parent_id.clear();
  out.size_bytes = reader.little<uint64_t>();
  const auto created = reader.little<uint64_t>();
  out.new_bytes = reader.little<uint64_t>();
  const auto count = reader.little<uint64_t>();
  (void)reader.little<uint64_t>();  // reserved
  out.name = reader.bytes(reader.little<uint8_t>());
  out.volume_name = reader.bytes(reader.little<uint8_t>());
  if (!is_name(out.name, kSnapshotNameBytesMax) || !is_name(out.volume_name, kVolumeNameBytesMax)) {
    return corrupt("a name is not one");
  }
  if (version >= kPlain4KnVersion) out.sector_bytes = k4KnSectorBytes;
  if (version == kEncryptedVersion || version == kEncryptedSectorsVersion ||
      version == kEncrypted4KnVersion) {
    out.data_key = read_key(reader);
    if (!out.data_key) return corrupt("its data key is not one");
  }
  if (out.size_bytes == 0 || out.size_bytes > kVolumeChunksMax * kChunkBytes ||
      out.size_bytes % out.sector_bytes != 0 || created > INT64_MAX) {
    return corrupt("a value is not one that this program writes");
  }
  out.created_ms = static_cast<int64_t>(created);
  if (count > kManifestChunksMax || reader.rest().size() != count * kManifestEntryBytes) {
    return corrupt("the number of chunks does not fit the length");
  }
  TRY(read_entries(reader, count, out));
  return out;
}

}  // namespace

const ChunkId* Manifest::find(uint64_t index) const noexcept {
  const auto at = std::ranges::lower_bound(chunks, index, {}, &ManifestEntry::index);
  return at != chunks.end() && at->index == index ? &at->id : nullptr;
}

Status check_snapshot_name(std::string_view name) {
  if (is_name(name, kSnapshotNameBytesMax)) return {};
  return Error(Code::kInvalidArgument, "snapshot_name",
               fmt::format("a snapshot's name is a letter or digit, then letters, digits, '.', '_' "
                           "or '-', at most {} in all",
                           kSnapshotNameBytesMax));
}

ByteVector encode_manifest(const Manifest& manifest) {
  CHECK(manifest.chunks.size() <= kManifestChunksMax);
  Writer writer(512 + manifest.chunks.size() * kManifestEntryBytes);
  writer.bytes(as_bytes(kMagic));
  writer.number(version_of(manifest));
  writer.number(uint32_t{0});
  writer.id(manifest.id);
  writer.id(manifest.volume_id);
  writer.id(manifest.parent_id);
  writer.number(manifest.size_bytes);
  writer.number(static_cast<uint64_t>(manifest.created_ms));
  writer.number(manifest.new_bytes);
  writer.number(static_cast<uint64_t>(manifest.chunks.size()));
  writer.number(uint64_t{0});
  writer.text(manifest.name);
  writer.text(manifest.volume_name);
  if (manifest.data_key) write_key(writer, *manifest.data_key);
  for (const ManifestEntry& entry : manifest.chunks) {
    writer.number(entry.index);
    writer.bytes(entry.id.hash);
  }
  const std::string checksum = digest::sha256(writer.out());
  writer.bytes(as_bytes(checksum));
  return std::move(writer.out());
}

Result<Manifest> decode_manifest(Bytes file) {
  if (file.size() > kManifestBytesMax) return corrupt("it is longer than any manifest");
  if (file.size() < kFixedBytes + kTrailerBytes || !as_text(file).starts_with(kMagic)) {
    return corrupt("it does not begin as a manifest");
  }
  // The version comes before the checksum, so that a newer format may change even that.
  const auto version = load_little<uint32_t>(file.data() + kMagic.size());
  if (version > kManifestVersion) {
    return Error(Code::kUnsupported, "newer_format",
                 fmt::format("manifest version {} is newer than this program's {}; use a newer "
                             "strata",
                             version, kManifestVersion));
  }
  const Bytes covered = file.first(file.size() - kTrailerBytes);
  if (digest::sha256(covered) != as_text(file.last(kTrailerBytes))) {
    return corrupt("the checksum does not match");
  }
  TRY_ASSIGN(Manifest manifest, read_fields(covered));
  // Accept only the canonical form.
  const ByteVector again = encode_manifest(manifest);
  if (!std::equal(again.begin(), again.end(), file.begin(), file.end())) {
    return corrupt("it is not in the canonical form");
  }
  return manifest;
}

std::vector<ChangedRange> changed_ranges(const Manifest& from, const Manifest& to) {
  const uint64_t end = std::max(from.size_bytes, to.size_bytes);
  std::vector<ChangedRange> out;
  const auto add = [&](uint32_t index) {
    const uint64_t offset = index * kChunkBytes;
    const uint64_t length = std::min(kChunkBytes, end - offset);
    if (!out.empty() && out.back().offset + out.back().length == offset) {
      out.back().length += length;
    } else {
      out.push_back({offset, length});
    }
  };
  auto a = from.chunks.begin();
  auto b = to.chunks.begin();
  while (a != from.chunks.end() || b != to.chunks.end()) {
    if (b == to.chunks.end() || (a != from.chunks.end() && a->index < b->index)) {
      add((a++)->index);
    } else if (a == from.chunks.end() || b->index < a->index) {
      add((b++)->index);
    } else {
      if (a->id != b->id) add(a->index);
      ++a;
      ++b;
    }
  }
  return out;
}

}  // namespace strata::repository
