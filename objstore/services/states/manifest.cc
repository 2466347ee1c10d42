// Encodes a manifest as two checksummed frames, and checks each row of one that is read.
#include "objstore/services/states/manifest.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "common/base/digest/checksum.h"
#include "objstore/object/encryption/key_ring.h"
#include "objstore/object/records/bucket_record.h"
#include "objstore/object/records/event_record.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/record_format.h"
#include "objstore/object/records/record_io.h"
#include "objstore/services/iam/directory.h"
#include "objstore/services/migration/row_copy.h"

namespace strata::states {
namespace {

using RowKind = object::rows::RowName::Kind;

constexpr std::string_view kManifestMagic = "strata state\n";
constexpr uint64_t kManifestVersion = 1;
// Leaves room for later stamps, which clients see as signed numbers.
constexpr uint64_t kSavedStampMax = uint64_t{1} << 62;
constexpr uint64_t kSavedMsMax = 253'402'300'799'999;  // the end of the year 9999

void append_number(std::string& to, uint64_t number) {
  std::array<std::byte, sizeof number> bytes{};
  store_little(bytes.data(), number);
  to += as_text(bytes);
}

void append_frame(std::string& to, std::string_view content) {
  append_number(to, content.size());
  to += content;
  append_number(to, digest::xxh3(as_bytes(content)));
}

Result<uint64_t> read_number(const ReadBytes& in) {
  std::array<std::byte, sizeof(uint64_t)> bytes{};
  TRY(in(bytes));
  return load_little<uint64_t>(bytes.data());
}

// The buffer grows as bytes arrive, so a false length takes no memory.
Result<std::string> read_frame(const ReadBytes& in) {
  TRY_ASSIGN(const uint64_t length, read_number(in));
  if (length > kMemoryBytesMax) return damaged_state("a length is out of range");
  std::string content;
  while (content.size() < length) {
    const size_t filled = content.size();
    content.resize(std::min(length, filled + kMiB));
    TRY(in(std::as_writable_bytes(std::span(content)).subspan(filled)));
  }
  TRY_ASSIGN(const uint64_t sum, read_number(in));
  if (sum != digest::xxh3(as_bytes(content))) return damaged_state("a checksum does not match");
  return content;
}

// Unlike that of object::blobs_in_row, this order stays when the blobs get other ids.
Result<std::vector<store::BlobRef>> blobs_by_position(const SavedRow& row) {
  const std::optional<object::rows::RowName> name = object::rows::parse(row.key);
  if (!name || !name->holds_object()) return object::blobs_in_row(row.key, row.value);
  TRY_ASSIGN(const object::ObjectRecord record, object::decode_object(row.value));
  std::vector<store::BlobRef> refs;
  for (const object::Segment& segment : record.segments) {
    if (segment.blob) refs.push_back(*segment.blob);
  }
  return refs;
}

// blobs_of() decodes objects and parts. Queues check their rows when they use them.
Status check_saved_row(const SavedRow& row, iam::State& directory) {
  if (migration::placement_of_row(row.key).empty()) {
    return Error(Code::kCorrupt, "a row is of an unknown kind");
  }
  if (row.key.front() == iam::kRowKind) return directory.load(row.key.substr(1), row.value);
  const std::optional<object::rows::RowName> name = object::rows::parse(row.key);
  if (!name || name->kind == RowKind::kMetadataRecord) return {};
  if (name->kind == RowKind::kEvent) {
    TRY(object::decode_event(row.key, row.value));
    return {};
  }
  if (name->kind == RowKind::kBucket) {
    TRY(object::decode_bucket(row.value));
    return object::check_bucket_name(name->bucket);
  }
  if (name->kind == RowKind::kUpload) TRY(object::decode_upload(row.value));
  return object::check_names(name->bucket, name->key);
}

Status check_manifest(const Manifest& manifest) {
  if (!manifest.keys.empty() && !encryption::parse_keys(manifest.keys).ok()) {
    return Error(Code::kCorrupt, "its master keys do not decode");
  }
  iam::State directory;
  for (const SavedRow& row : manifest.rows) TRY(check_saved_row(row, directory));
  TRY_ASSIGN(const std::vector<PlacedBlob> used, blobs_of(manifest.rows));
  if (used != manifest.blobs) return Error(Code::kCorrupt, "its blobs are not those of its rows");
  return {};
}

}  // namespace

Error damaged_state(std::string_view why) {
  return {Code::kInvalidArgument, fmt::format("the saved state is damaged: {}", why)};
}

Error states_too_large() {
  return {Code::kTooLarge,
          fmt::format("the metadata and messages of all saved states may take {} MiB together: "
                      "remove a state, or save less",
                      kMemoryBytesMax / kMiB)};
}

ReadBytes read_from(Bytes bytes) {
  return [bytes](MutableBytes buffer) mutable -> Status {
    if (buffer.size() > bytes.size()) return damaged_state("it is cut off");
    std::ranges::copy(bytes.first(buffer.size()), buffer.begin());
    bytes = bytes.subspan(buffer.size());
    return {};
  };
}

const std::string* Manifest::find(std::string_view key) const {
  const auto found = std::ranges::lower_bound(rows, key, std::less<>(), &SavedRow::key);
  return found != rows.end() && found->key == key ? &found->value : nullptr;
}

uint64_t Manifest::memory_bytes() const {
  uint64_t bytes = sizeof(Manifest) + keys.size() + attachment.size();
  for (const SavedRow& row : rows) bytes += row.memory_bytes();
  for (const PlacedBlob& blob : blobs) bytes += sizeof blob + blob.placement.size();
  return bytes;
}

StateInfo Manifest::info(std::string name) const {
  StateInfo counted{.name = std::move(name), .saved_ms = saved_ms};
  // The rows of buckets sort first. That of the snapshots' hidden bucket is in no state.
  std::set<std::string, std::less<>> buckets;
  for (const SavedRow& row : rows) {
    const std::optional<object::rows::RowName> parsed = object::rows::parse(row.key);
    if (parsed && parsed->kind == RowKind::kBucket) buckets.emplace(parsed->bucket);
    if (parsed && parsed->holds_object() && buckets.contains(parsed->bucket)) ++counted.objects;
  }
  counted.buckets = buckets.size();
  for (const PlacedBlob& blob : blobs) counted.bytes += blob.ref.size_bytes;
  return counted;
}

void Manifest::replace_blobs(std::vector<PlacedBlob> copies) {
  CHECK(copies.size() == blobs.size());
  std::map<store::BlobId, store::BlobRef> copy_of;
  for (size_t i = 0; i < blobs.size(); ++i) copy_of.emplace(blobs[i].ref.id, copies[i].ref);
  const auto replace = [&copy_of](std::optional<store::BlobRef>& blob) {
    if (blob) blob = copy_of.at(blob->id);
  };
  for (SavedRow& row : rows) {
    const std::optional<object::rows::RowName> name = object::rows::parse(row.key);
    if (name && name->holds_object()) {
      object::ObjectRecord record = object::decode_object(row.value).value();
      for (object::Segment& segment : record.segments) replace(segment.blob);
      row.value = object::encode(record);
    } else if (name && name->holds_part()) {
      object::PartRecord part = object::decode_part(row.value).value();
      replace(part.blob);
      row.value = object::encode(part);
    }
  }
  blobs = std::move(copies);
}

Result<std::vector<PlacedBlob>> blobs_of(std::span<const SavedRow> rows) {
  std::vector<PlacedBlob> blobs;
  std::map<store::BlobId, size_t> positions;
  uint64_t bytes = 0;
  for (const SavedRow& row : rows) {
    TRY_ASSIGN(const std::vector<store::BlobRef> refs, blobs_by_position(row));
    for (const store::BlobRef& ref : refs) {
      PlacedBlob blob{migration::placement_of_row(row.key), ref};
      const auto [position, is_new] = positions.emplace(ref.id, blobs.size());
      if (is_new) {
        bytes += sizeof blob + blob.placement.size();
        if (bytes > kMemoryBytesMax) return states_too_large();
        blobs.push_back(std::move(blob));
      } else if (blobs[position->second] != blob) {
        return Error(Code::kCorrupt, "two rows disagree about a blob");
      }
    }
  }
  return blobs;
}

std::string encode_blob_list(std::span<const PlacedBlob> blobs) {
  object::RecordWriter out;
  for (const PlacedBlob& blob : blobs) {
    out.text(blob.placement);
    out.raw(as_text(blob.ref.id.bytes));
    out.varint(blob.ref.size_bytes);
    out.boolean(blob.ref.in_index);
  }
  std::string encoded(kManifestMagic);
  append_number(encoded, kManifestVersion);
  append_frame(encoded, std::move(out).take());
  return encoded;
}

std::string encode_manifest(const Manifest& manifest) {
  object::RecordWriter out;
  out.varint(static_cast<uint64_t>(manifest.saved_ms));
  out.varint(manifest.stamp.value());
  out.text(manifest.account);
  out.text(manifest.keys);
  out.text(manifest.attachment);
  for (const SavedRow& row : manifest.rows) {
    out.text(row.key);
    out.text(row.value);
  }
  std::string encoded = encode_blob_list(manifest.blobs);
  append_frame(encoded, std::move(out).take());
  return encoded;
}

Result<std::vector<PlacedBlob>> read_blob_list(const ReadBytes& in) {
  std::array<std::byte, kManifestMagic.size()> magic{};
  TRY(in(magic));
  if (as_text(magic) != kManifestMagic) {
    return Error(Code::kInvalidArgument, "this is not a saved state of Strata");
  }
  TRY_ASSIGN(const uint64_t version, read_number(in));
  if (version != kManifestVersion) {
    return Error(Code::kInvalidArgument,
                 fmt::format("the saved state has format {}, and this program reads format {}: "
                             "use the release that wrote it",
                             version, kManifestVersion));
  }
  TRY_ASSIGN(const std::string frame, read_frame(in));
  object::RecordReader fields(frame);
  std::vector<PlacedBlob> blobs;
  for (uint64_t bytes = 0; !fields.at_end();) {
    PlacedBlob& blob = blobs.emplace_back();
    blob.placement = fields.text(store::kRowKeyBytesMax);
    std::ranges::copy(as_bytes(fields.raw(blob.ref.id.bytes.size())), blob.ref.id.bytes.begin());
    blob.ref.size_bytes = fields.varint();
    blob.ref.in_index = fields.boolean();
    bytes += sizeof blob + blob.placement.size();
    if (bytes > kMemoryBytesMax) return states_too_large();
  }
  if (!fields.ok()) return damaged_state("its list of blobs does not decode");
  return blobs;
}

Result<Manifest> read_manifest(const ReadBytes& in) {
  Manifest manifest;
  TRY_ASSIGN(manifest.blobs, read_blob_list(in));
  TRY_ASSIGN(const std::string frame, read_frame(in));
  object::RecordReader fields(frame);
  manifest.saved_ms = static_cast<int64_t>(fields.varint(kSavedMsMax));
  manifest.stamp = store::Sequence(fields.varint(kSavedStampMax));
  manifest.account = fields.text(object::kAccountBytesMax);
  manifest.keys = fields.text(encryption::kKeyFileBytesMax);
  manifest.attachment = fields.text(kMemoryBytesMax);
  for (uint64_t bytes = manifest.memory_bytes(); !fields.at_end();) {
    SavedRow row;
    row.key = fields.text(store::kRowKeyBytesMax);
    row.value = fields.text(store::kRowValueBytesMax);
    if (!manifest.rows.empty() && row.key <= manifest.rows.back().key) fields.fail();
    bytes += row.memory_bytes();
    if (bytes > kMemoryBytesMax) return states_too_large();
    manifest.rows.push_back(std::move(row));
  }
  if (!fields.ok()) return damaged_state("its rows do not decode");
  const Status checked = check_manifest(manifest);
  if (!checked.ok()) {
    return Error(Code::kInvalidArgument,
                 "the saved state cannot be used: " + checked.error().message);
  }
  return manifest;
}

}  // namespace strata::states
