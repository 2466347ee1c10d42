// Finds chunks by their names, and compares them with what the OVF and the manifest announce.
#include "blockdev/device/image/ova_chunks.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>

#include "blockdev/device/image/image_type.h"
#include "common/base/codec/xml.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::image {
namespace {

constexpr size_t kChunkDigits = 9;
constexpr uint64_t kOvaTextBytesMax = 2 * kMiB;  // of the OVF and the manifest together

struct ChunkName {
  std::string file;
  uint64_t number = 0;
};

struct ChunkedFile {
  std::map<uint64_t, std::string> chunks;  // the members that are there, by number
  uint64_t announced = 0;                  // there must be at least so many
  uint64_t size_bytes = 0;                 // by the OVF; 0: not known
  uint64_t chunk_bytes = 0;                // likewise
};
using ChunkedFiles = std::map<std::string, ChunkedFile>;

std::optional<ChunkName> parse_chunk_name(std::string_view name) {
  if (name.ends_with(".gz")) name = name.substr(0, name.rfind('.'));
  const size_t dot = name.rfind('.');
  if (dot == std::string_view::npos || name.size() - dot - 1 != kChunkDigits) return std::nullopt;
  const auto number = parse_u64(name.substr(dot + 1));
  if (!number || *number >= kTarEntriesMax) return std::nullopt;
  return ChunkName{std::string(name.substr(0, dot)), *number};
}

std::string member_beside(const std::string& member, std::string_view name) {
  return (std::filesystem::path(member).parent_path() / name).lexically_normal().string();
}

// A disk opens without its OVF, so one that cannot be parsed is no error.
void note_ovf_files(const std::string& member, std::string_view text, ChunkedFiles& files) {
  const Result<codec::XmlElement> root = codec::parse_xml(text);
  const codec::XmlElement* const references = root.ok() ? root->child("References") : nullptr;
  if (references == nullptr) return;
  for (const codec::XmlElement& one : references->children) {
    const uint64_t chunk_bytes = parse_u64(one.attribute("chunkSize").value_or("")).value_or(0);
    if (chunk_bytes == 0) continue;
    ChunkedFile& file = files[member_beside(member, one.attribute("href").value_or(""))];
    file.size_bytes = parse_u64(one.attribute("size").value_or("")).value_or(0);
    file.chunk_bytes = chunk_bytes;
    const uint64_t count = file.size_bytes == 0 ? 1 : (file.size_bytes - 1) / chunk_bytes + 1;
    file.announced = std::max(file.announced, count);
  }
}

// Its lines are "SHA256(NAME)= DIGEST".
void note_manifest_files(const std::string& member, std::string_view text, ChunkedFiles& files) {
  for (std::string_view line : split(text, '\n')) {
    (void)take_until(line, '(');
    const auto chunk = parse_chunk_name(line.substr(0, line.rfind(')')));
    const auto file = chunk ? files.find(member_beside(member, chunk->file)) : files.end();
    if (file == files.end()) continue;
    file->second.announced = std::max(file->second.announced, chunk->number + 1);
  }
}

Result<ChunkedFiles> find_chunked_files(ImageFile& archive, const TarMembers& members) {
  ChunkedFiles files;
  for (const auto& [name, member] : members) {
    if (const auto chunk = parse_chunk_name(name)) files[chunk->file].chunks[chunk->number] = name;
  }
  uint64_t text_left = kOvaTextBytesMax;
  for (const auto& [name, member] : members) {
    const bool is_ovf = ascii_lower(name).ends_with(".ovf");
    if (member.size_bytes > text_left || !(is_ovf || ascii_lower(name).ends_with(".mf"))) continue;
    text_left -= member.size_bytes;
    TarMemberFile file(archive, member);
    TRY_ASSIGN(const ByteVector text, read_up_to(file, 0, member.size_bytes));
    (is_ovf ? note_ovf_files : note_manifest_files)(name, as_text(text), files);
  }
  return files;
}

Status check_no_chunk_missing(const std::string& name, const ChunkedFile& file) {
  uint64_t missing = 0;
  while (file.chunks.contains(missing)) ++missing;
  if (missing == file.chunks.size() && missing >= file.announced) return {};
  return Error(Code::kCorrupt,
               fmt::format("the archive is incomplete: the chunk {}.{:0{}} is missing", name,
                           missing, kChunkDigits));
}

// gzip checks its own length, and the OVF may count the bytes before or after it.
Status check_joined_size(ImageFile& archive, const TarMember& joined, const ChunkedFile& file) {
  if (file.size_bytes == 0 || file.size_bytes == joined.size_bytes) return {};
  TarMemberFile content(archive, joined);
  TRY_ASSIGN(const ByteVector magic, read_up_to(content, 0, 2));
  if (as_text(magic) == "\x1f\x8b") return {};
  return Error(Code::kCorrupt,
               fmt::format("the archive is damaged: the chunks of {} have {} bytes, and its OVF "
                           "says {}",
                           joined.name, joined.size_bytes, file.size_bytes));
}

}  // namespace

Status join_chunks(ImageFile& archive, TarMembers& members) {
  TRY_ASSIGN(const ChunkedFiles files, find_chunked_files(archive, members));
  for (const auto& [name, file] : files) {
    // A single file may have such a name for another reason.
    const bool is_single = file.chunk_bytes == 0 && file.chunks.size() == 1 && file.announced == 0;
    if (members.contains(name) || (is_single && !file.chunks.contains(0))) continue;
    TRY(check_no_chunk_missing(name, file));
    TarMember joined{.name = name, .size_bytes = 0, .runs = {}};
    for (const auto& [number, member] : file.chunks) {
      const TarMember& chunk = members.at(member);
      for (const TarRun& run : chunk.runs)
        joined.runs.push_back({joined.size_bytes + run.offset, run.length, run.archive_offset});
      joined.size_bytes += chunk.size_bytes;
      members.erase(member);
    }
    TRY(check_joined_size(archive, joined, file));
    members[name] = std::move(joined);
  }
  return {};
}

}  // namespace strata::image
