// Checks the client's part list against the stored parts, and computes the ETag and checksums.
#include "objstore/object/completion.h"

#include <fmt/format.h>

#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "common/base/moto_mode.h"
#include "common/base/parse.h"
#include "objstore/object/body_ingest.h"
#include "objstore/object/checksums.h"
#include "objstore/object/parts.h"
#include "objstore/object/records/error_variants.h"

namespace strata::object {
namespace {

// Compares the client's part with the stored one. A COMPOSITE upload must repeat each checksum.
Status check_part(const UploadRecord& upload, const CompletePart& named, const PartRecord& stored) {
  if (ascii_lower(named.etag) != codec::to_hex(std::string_view(stored.md5))) {
    return invalid_part(named, "has another ETag: upload it again or name the right one");
  }
  if (upload.checksum_algorithm && !named.checksums.empty() &&
      find_checksum(named.checksums, *upload.checksum_algorithm) == nullptr) {
    return Error(Code::kInvalidArgument, reason::kBadDigest,
                 fmt::format("The {} you specified for part {} did not match what we received.",
                             ascii_lower(digest::checksum_name(named.checksums.front().algorithm)),
                             named.number));
  }
  if (upload.checksum_algorithm && !upload.checksum_full_object &&
      find_checksum(named.checksums, *upload.checksum_algorithm) == nullptr) {
    return Error(
        Code::kInvalidArgument, kReasonChecksumType,
        fmt::format("The upload was created using a {} checksum. The complete request "
                    "must include the checksum for each part. It was missing for part {} "
                    "in the request.",
                    ascii_lower(digest::checksum_name(*upload.checksum_algorithm)), named.number));
  }
  for (const StoredChecksum& stated : named.checksums) {
    const StoredChecksum* kept = find_checksum(stored.checksums, stated.algorithm);
    if (kept == nullptr || kept->value != stated.value) {
      return invalid_part(named, fmt::format("has another {} checksum, or none",
                                             digest::checksum_name(stated.algorithm)));
    }
  }
  return {};
}

Segment segment_of(const NumberedPart& part, std::optional<digest::ChecksumAlgorithm> algorithm) {
  Segment segment;
  segment.part_number = part.number;
  segment.size_bytes = part.record.size_bytes;
  segment.blob = part.record.blob;
  const StoredChecksum* kept =
      find_checksum(part.record.checksums, algorithm.value_or(kDefaultChecksum));
  CHECK(kept != nullptr || !algorithm, "every part of such an upload was stored with its checksum");
  if (kept != nullptr) segment.checksum = kept->value;
  return segment;
}

// The algorithm whose part checksums are combined into the object's: the upload's, or else the
// default, which only parts from an older release lack.
std::optional<digest::ChecksumAlgorithm> checksum_of_parts(const UploadRecord& upload,
                                                           const std::vector<Segment>& segments) {
  if (upload.checksum_algorithm) return upload.checksum_algorithm;
  for (const Segment& segment : segments) {
    if (segment.checksum.empty()) return std::nullopt;
  }
  return kDefaultChecksum;
}

std::vector<StoredChecksum> whole_checksums(const UploadRecord& upload,
                                            const std::vector<Segment>& segments) {
  const std::optional<digest::ChecksumAlgorithm> algorithm = checksum_of_parts(upload, segments);
  if (!algorithm) return {};
  std::vector<PartChecksum> parts;
  parts.reserve(segments.size());
  for (const Segment& segment : segments) parts.push_back({segment.checksum, segment.size_bytes});
  const bool full = upload.checksum_full_object || !upload.checksum_algorithm;
  return {full ? full_object_checksum(*algorithm, parts) : composite_checksum(*algorithm, parts)};
}

// parts: the client's part list, parallel to `segments`.
Status check_sizes(const std::vector<Segment>& segments, const std::vector<CompletePart>& parts,
                   uint64_t total_bytes, bool any_part_size) {
  for (size_t i = 0; !any_part_size && i + 1 < segments.size(); ++i) {
    if (segments[i].size_bytes < kPartBytesMin) {
      Error small =
          Error(Code::kInvalidArgument, reason::kEntityTooSmall,
                fmt::format("part {} has {} bytes; every part but the last needs {} (ETag {})",
                            segments[i].part_number, segments[i].size_bytes, kPartBytesMin,
                            parts[i].etag))
              .with(error_value::kPartNumber, segments[i].part_number)
              .with(error_value::kSizeBytes, segments[i].size_bytes)
              .with(error_value::kLimitBytes, kPartBytesMin)
              .with(error_value::kEtag, parts[i].etag);
      if (!moto_mode::takes_part_of(segments[i].size_bytes)) return small;
      TRY(moto_mode::waive(std::move(small), "a part under 5 MiB that is not the upload's last"));
    }
  }
  if (total_bytes > kObjectBytesMax) return entity_too_large(kObjectBytesMax);
  return {};
}

}  // namespace

Error invalid_part(const CompletePart& named, std::string_view why) {
  constexpr size_t kShownBytesMax = 64;
  const std::string etag = named.etag.substr(0, kShownBytesMax);
  return Error(Code::kInvalidArgument, reason::kInvalidPart,
               fmt::format("part {} {} (ETag {})", named.number, why, etag))
      .with(error_value::kPartNumber, named.number)
      .with(error_value::kEtag, etag);
}

Status check_part_order(const std::vector<CompletePart>& parts) {
  if (parts.empty() || parts.size() > kPartNumberMax) {
    return Error(Code::kInvalidArgument,
                 fmt::format("name 1 to {} parts to complete an upload", kPartNumberMax));
  }
  uint32_t last = 0;
  for (const CompletePart& part : parts) {
    TRY(check_part_number(part.number));
    if (part.number <= last) {
      return Error(Code::kInvalidArgument, reason::kInvalidPartOrder,
                   fmt::format("part {} comes after part {}: name parts in ascending order, each "
                               "once",
                               part.number, last))
          .with(error_value::kVariant, variant::kPartsNotAscending);
    }
    last = part.number;
  }
  return {};
}

std::string multipart_etag(std::span<const std::string> part_md5s) {
  const std::unique_ptr<digest::Hasher> md5 = digest::make_md5();
  for (const std::string& part : part_md5s) md5->update(as_bytes(part));
  return fmt::format("{}-{}", codec::to_hex(std::string_view(md5->finish())), part_md5s.size());
}

Status check_no_gaps(const UploadRecord& upload, const std::vector<CompletePart>& parts) {
  if (!upload.checksum_algorithm || upload.checksum_full_object) return {};
  if (parts.back().number == parts.size()) return {};
  return Error(Code::kInvalidArgument, reason::kInvalidPartOrder,
               "the parts of an upload with a checksum of each are numbered from 1 without a gap");
}

Result<Assembly> assemble(const UploadRecord& upload, const std::vector<CompletePart>& parts,
                          std::span<const store::Row> part_rows, bool any_part_size) {
  Assembly assembly;
  ObjectRecord& record = assembly.record;
  std::vector<std::string> md5s;
  size_t named = 0;  // both lists ascend: one walk over both
  for (const store::Row& row : part_rows) {
    TRY_ASSIGN(const NumberedPart part, numbered_part(row));
    if (named < parts.size() && parts[named].number < part.number) break;
    if (named == parts.size() || parts[named].number > part.number) {
      if (part.record.blob) assembly.unused.push_back(*part.record.blob);
      continue;
    }
    TRY(check_part(upload, parts[named], part.record));
    ++named;
    md5s.push_back(part.record.md5);
    record.size_bytes += part.record.size_bytes;
    record.segments.push_back(segment_of(part, upload.checksum_algorithm));
  }
  if (named < parts.size()) {
    return invalid_part(parts[named], "was never uploaded, or not to this upload");
  }
  TRY(check_sizes(record.segments, parts, record.size_bytes, any_part_size));
  record.etag = multipart_etag(md5s);
  record.attributes = upload.attributes;
  record.extras = upload.extras;
  record.checksums = whole_checksums(upload, record.segments);
  record.part_checksum = checksum_of_parts(upload, record.segments);
  record.parts = static_cast<uint32_t>(parts.size());
  return assembly;
}

}  // namespace strata::object
