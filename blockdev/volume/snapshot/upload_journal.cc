// UploadJournal: encodes and stores the heads and block pages of uploads.
#include "blockdev/volume/snapshot/upload_journal.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "blockdev/volume/image_file.h"
#include "blockdev/volume/metadata.h"
#include "blockdev/volume/record_text.h"
#include "blockdev/volume/snapshot/chunk_workers.h"
#include "blockdev/volume/snapshot/repository/claims.h"
#include "common/base/digest/checksum.h"
#include "common/base/mutex.h"
#include "common/base/parse.h"

namespace strata::snapshot {
namespace {

constexpr std::string_view kJournalKey = "strata-upload";
constexpr std::string_view kUploadsPrefix = "uploads/";
constexpr size_t kHeadBytesMax = 2 * kKiB;
// Adjacent blocks go to different pages, so that concurrent writes do not contend for one.
constexpr uint32_t kPageStripes = 16;
constexpr uint32_t kPageBlocks = 32;
constexpr size_t kPageBytesMax = 4 * kKiB;
constexpr size_t kPagesMax = repository::kManifestChunksMax;
constexpr size_t kPagesRemovedAtOnce = 128;
constexpr size_t kUploadOwnersMax = 10'000;

Error bad_journal(const std::string& what) {
  return Error(Code::kCorrupt, "snapshot_upload", what);
}

std::string encode_spec(const UploadSpec& spec) {
  std::string text = fmt::format(
      "{} {}\nname {}\nid {}\nsize {}\nparent {}\npatience {}\ncreated {}\n", kJournalKey,
      spec.data_key ? 2 : 1, spec.name, spec.id, spec.size_bytes,
      spec.parent_id.empty() ? "-" : spec.parent_id, spec.timeout.count(), spec.created_ms);
  if (spec.data_key) text += volume::encode_data_key(*spec.data_key);
  text += fmt::format("xxh3 {}\n", volume::checksum_text(text));
  return text;
}

std::optional<uint64_t> take_number(std::string_view& rest, std::string_view key) {
  const auto value = volume::take_value(rest, key);
  return value ? parse_u64(*value) : std::nullopt;
}

// Decodes the UploadSpec at the start of the text, and returns it with its length.
Result<std::pair<UploadSpec, size_t>> decode_spec(std::string_view text) {
  std::string_view rest = text;
  const uint64_t version = take_number(rest, kJournalKey).value_or(0);
  if (version != 1 && version != 2) return bad_journal("it is no journal of an upload");
  UploadSpec spec;
  spec.name = volume::take_value(rest, "name").value_or("");
  spec.id = volume::take_value(rest, "id").value_or("");
  spec.size_bytes = take_number(rest, "size").value_or(0);
  spec.parent_id = volume::take_value(rest, "parent").value_or("");
  if (spec.parent_id == "-") spec.parent_id.clear();
  spec.timeout = std::chrono::minutes(
      std::min<uint64_t>(take_number(rest, "patience").value_or(0), UINT32_MAX));
  spec.created_ms =
      static_cast<int64_t>(std::min<uint64_t>(take_number(rest, "created").value_or(0), INT64_MAX));
  if (version == 2) spec.data_key = volume::take_data_key(rest);
  // Accept only the canonical form, checksum included.
  const std::string again = encode_spec(spec);
  const bool good = text.starts_with(again) && repository::check_snapshot_name(spec.name).ok() &&
                    volume::is_volume_id(spec.id) &&
                    volume::check_image_size(spec.size_bytes).ok() &&
                    (spec.parent_id.empty() || volume::is_volume_id(spec.parent_id));
  if (!good) return bad_journal("its head is damaged");
  return std::pair{std::move(spec), again.size()};
}

Result<UploadHead> decode_head(Bytes text) {
  TRY_ASSIGN(auto found, decode_spec(as_text(text)));
  std::string_view rest = as_text(text).substr(found.second);
  UploadHead head{.spec = std::move(found.first)};
  head.used_ms =
      static_cast<int64_t>(std::min<uint64_t>(take_number(rest, "used").value_or(0), INT64_MAX));
  head.percent = take_number(rest, "percent").value_or(0);
  head.closing = take_number(rest, "closing") == 1U;
  head.imported = take_number(rest, "taken-up") == 1U;
  if (encode_upload_head(head) != as_text(text)) return bad_journal("its head is damaged");
  return head;
}

// A record holds the index, the SHA-256 and, if encrypted, the masked SHA-256 of the plaintext.
size_t record_bytes(const UploadSpec& spec) {
  return sizeof(uint32_t) + repository::kHashBytes * (spec.data_key ? 2 : 1);
}

// False for a block past the end.
bool take_record(const UploadSpec& spec, Bytes record, UploadedBlocks& into) {
  const auto index = load_little<uint32_t>(record.data());
  if (index >= repository::chunks_of(spec.size_bytes)) return false;
  UploadedBlock& block = into[index];
  const Bytes hashes = record.subspan(sizeof index);
  std::memcpy(block.id.hash.data(), hashes.data(), repository::kHashBytes);
  if (spec.data_key) {
    std::memcpy(block.hidden.hash.data(), &hashes[repository::kHashBytes], repository::kHashBytes);
  }
  return true;
}

Status decode_page(const UploadSpec& spec, Bytes page, UploadedBlocks& into) {
  const size_t bytes = record_bytes(spec);
  for (; !page.empty(); page = page.subspan(bytes)) {
    if (page.size() < bytes || !take_record(spec, page.first(bytes), into)) {
      return bad_journal("its list of blocks is damaged");
    }
  }
  return {};
}

std::string encode_page(const UploadSpec& spec, const UploadedBlocks& blocks) {
  std::string out;
  for (const auto& [index, block] : blocks) {
    std::array<std::byte, sizeof(uint32_t)> number;
    store_little<uint32_t>(number.data(), index);
    out.append(as_text(number)).append(as_text(block.id.hash));
    if (spec.data_key) out.append(as_text(block.hidden.hash));
  }
  return out;
}

std::string upload_key(const UploadSpec& spec, std::string_view rest) {
  return fmt::format("{}{}/{}/{}", kUploadsPrefix, spec.name, spec.id, rest);
}

Error no_upload(const std::string& name) {
  return Error(Code::kNotFound, fmt::format("the snapshot '{}' is not being written", name));
}

}  // namespace

std::string encode_upload_head(const UploadHead& head) {
  return fmt::format("{}used {}\npercent {}\nclosing {:d}\ntaken-up {:d}\n", encode_spec(head.spec),
                     head.used_ms, head.percent, head.closing, head.imported);
}

Result<UploadFile> decode_upload_file(Bytes file) {
  TRY_ASSIGN(auto found, decode_spec(as_text(file).substr(0, kHeadBytesMax)));
  UploadFile out{std::move(found.first), {}};
  const size_t bytes = record_bytes(out.spec);
  Bytes rest = file.subspan(found.second);
  // Each record is followed by its XXH3, with its number as the seed.
  for (uint64_t number = 1; rest.size() >= bytes + sizeof(uint64_t); ++number) {
    const Bytes record = rest.first(bytes);
    if (load_little<uint64_t>(&rest[bytes]) != digest::xxh3(record, number)) break;
    if (!take_record(out.spec, record, out.blocks)) break;
    rest = rest.subspan(bytes + sizeof(uint64_t));
  }
  return out;
}

std::string UploadJournal::head_key(const std::string& name) {
  return std::string(repository::kUploadClaims) + name;
}

Result<std::vector<std::string>> UploadJournal::keys(const std::string& prefix, size_t most) {
  std::vector<std::string> out;
  for (;;) {
    TRY_ASSIGN(auto page, backend_.list(prefix, out.empty() ? std::string() : out.back()));
    if (page.empty()) return out;
    for (repository::BackendObject& one : page) out.push_back(std::move(one.key));
    if (out.size() > most) {
      return Error(Code::kTooLarge, fmt::format("there are over {} objects {}*", most, prefix));
    }
  }
}

Result<std::vector<std::string>> UploadJournal::names() {
  TRY_ASSIGN(std::vector<std::string> out, keys(head_key(""), repository::kClaimsMax));
  for (std::string& one : out) one.erase(0, repository::kUploadClaims.size());
  return out;
}

Result<UploadHead> UploadJournal::head(const std::string& name) {
  const auto text = backend_.get(head_key(name), kHeadBytesMax);
  if (text.ok()) return decode_head(*text);
  return text.error().code == Code::kNotFound ? no_upload(name) : text.error();
}

Result<UploadHead> UploadJournal::change(const std::string& name,
                                         const std::function<void(UploadHead& head)>& edit) {
  UploadHead head;
  const auto edited = [&](const ByteVector* before) -> Result<std::string> {
    if (before == nullptr) return no_upload(name);
    TRY_ASSIGN(head, decode_head(*before));
    edit(head);
    return encode_upload_head(head);
  };
  TRY(backend_.update(head_key(name), kHeadBytesMax, edited));
  return head;
}

Status UploadJournal::add(const UploadSpec& spec, const UploadedBlocks& blocks) {
  std::map<uint32_t, UploadedBlocks> pages;
  for (const auto& [index, block] : blocks) {
    pages[index / (kPageStripes * kPageBlocks) * kPageStripes + index % kPageStripes][index] =
        block;
  }
  for (const auto& page : pages) {
    const auto edited = [&](const ByteVector* before) -> Result<std::string> {
      UploadedBlocks all;
      if (before != nullptr) TRY(decode_page(spec, *before, all));
      for (const auto& [index, block] : page.second) all[index] = block;
      return encode_page(spec, all);
    };
    TRY(backend_.update(upload_key(spec, fmt::format("blocks-{:06x}", page.first)), kPageBytesMax,
                        edited));
  }
  return {};
}

Result<UploadedBlocks> UploadJournal::blocks(const UploadSpec& spec) {
  TRY_ASSIGN(const std::vector<std::string> pages, keys(upload_key(spec, "blocks-"), kPagesMax));
  struct {
    Mutex mutex;
    UploadedBlocks blocks GUARDED_BY(mutex);
  } found;
  const ChunkWork read = [&](size_t item, MutableBytes buffer) -> Status {
    TRY_ASSIGN(const size_t length, backend_.get_into(pages[item], buffer.first(kPageBytesMax)));
    const MutexLock lock(found.mutex);
    return decode_page(spec, buffer.first(length), found.blocks);
  };
  TRY(run_chunk_workers(
      pages.size(), [&]() -> Result<ChunkWork> { return read; }, [] { return Status(); }));
  const MutexLock lock(found.mutex);
  return std::move(found.blocks);
}

Status UploadJournal::keep_parent(const UploadSpec& spec, const repository::Manifest& parent) {
  return backend_.put(upload_key(spec, "parent"), repository::encode_manifest(parent), false);
}

Result<repository::Manifest> UploadJournal::parent(const UploadSpec& spec) {
  TRY_ASSIGN(const ByteVector bytes,
             backend_.get(upload_key(spec, "parent"), repository::kManifestBytesMax));
  return repository::decode_manifest(bytes);
}

Result<std::vector<UploadSpec>> UploadJournal::owners() {
  std::vector<UploadSpec> out;
  std::string after;
  for (size_t looked = 0; looked < kUploadOwnersMax; ++looked) {
    TRY_ASSIGN(const auto page, backend_.list(std::string(kUploadsPrefix), after));
    if (page.empty()) break;
    after = page.front().key;
    const std::string rest = after.substr(kUploadsPrefix.size());
    const size_t slash = rest.find('/');
    if (slash == std::string::npos) continue;
    UploadSpec one{.name = rest.substr(0, slash),
                   .id = rest.substr(slash + 1, repository::kIdDigits)};
    if (!after.starts_with(upload_key(one, ""))) continue;
    after = std::max(after, upload_key(one, "~"));
    out.push_back(std::move(one));
  }
  return out;
}

Result<bool> UploadJournal::remove_some(const UploadSpec& spec) {
  TRY_ASSIGN(const auto page, backend_.list(upload_key(spec, ""), ""));
  const size_t count = std::min(page.size(), kPagesRemovedAtOnce);
  for (size_t i = 0; i < count; ++i) TRY(backend_.remove(page[i].key));
  return count < page.size();
}

}  // namespace strata::snapshot
