// UploadJournal: encodes and stores the heads and block pages of uploads.
#include "blockdev/snapshot/upload_journal.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "blockdev/chunks/claims.h"
#include "blockdev/snapshot/chunk_crew.h"
#include "blockdev/volume/metadata.h"
#include "blockdev/volume/record_text.h"
#include "common/base/mutex.h"
#include "common/base/parse.h"
#include "common/digest/checksum.h"

namespace strata::snapshot {
namespace {

constexpr std::string_view kJournalKey = "strata-upload";
constexpr std::string_view kUploadsPrefix = "uploads/";
constexpr size_t kHeadBytesMax = 2 * kKiB;
// Blocks that a client writes side by side go to different pages, and do not race for one.
constexpr uint32_t kPageLanes = 16;
constexpr uint32_t kPageBlocks = 32;
constexpr size_t kPageBytesMax = 4 * kKiB;
constexpr size_t kPagesMax = chunks::kManifestChunksMax;
constexpr size_t kPagesRemovedAtOnce = 128;
constexpr size_t kUploadOwnersMax = 10'000;

Error bad_journal(const std::string& what) {
  return Error(Code::kCorrupt, "snapshot_upload", what);
}

std::string encode_wish(const UploadWish& wish) {
  std::string text = fmt::format(
      "{} {}\nname {}\nid {}\nsize {}\nparent {}\npatience {}\ncreated {}\n", kJournalKey,
      wish.data_key ? 2 : 1, wish.name, wish.id, wish.size_bytes,
      wish.parent_id.empty() ? "-" : wish.parent_id, wish.patience.count(), wish.created_ms);
  if (wish.data_key) text += volume::encode_data_key(*wish.data_key);
  text += fmt::format("xxh3 {}\n", volume::checksum_text(text));
  return text;
}

std::optional<uint64_t> take_number(std::string_view& rest, std::string_view key) {
  const auto value = volume::take_value(rest, key);
  return value ? parse_u64(*value) : std::nullopt;
}

// Decodes the UploadSpec at the start of the text, and returns it with its length.
Result<std::pair<UploadWish, size_t>> decode_wish(std::string_view text) {
  std::string_view rest = text;
  const uint64_t version = take_number(rest, kJournalKey).value_or(0);
  if (version != 1 && version != 2) return bad_journal("it is no journal of an upload");
  UploadWish wish;
  wish.name = volume::take_value(rest, "name").value_or("");
  wish.id = volume::take_value(rest, "id").value_or("");
  wish.size_bytes = take_number(rest, "size").value_or(0);
  wish.parent_id = volume::take_value(rest, "parent").value_or("");
  if (wish.parent_id == "-") wish.parent_id.clear();
  wish.patience = std::chrono::minutes(
      std::min<uint64_t>(take_number(rest, "patience").value_or(0), UINT32_MAX));
  wish.created_ms =
      static_cast<int64_t>(std::min<uint64_t>(take_number(rest, "created").value_or(0), INT64_MAX));
  if (version == 2) wish.data_key = volume::take_data_key(rest);
  // Accept only the canonical form, checksum included.
  const std::string again = encode_wish(wish);
  const bool good = text.starts_with(again) && chunks::check_snapshot_name(wish.name).ok() &&
                    volume::is_volume_id(wish.id) &&
                    volume::check_volume_size(wish.size_bytes).ok() &&
                    (wish.parent_id.empty() || volume::is_volume_id(wish.parent_id));
  if (!good) return bad_journal("its head is damaged");
  return std::pair{std::move(wish), again.size()};
}

Result<UploadHead> decode_head(Bytes text) {
  TRY_ASSIGN(auto found, decode_wish(as_text(text)));
  std::string_view rest = as_text(text).substr(found.second);
  UploadHead head{.wish = std::move(found.first)};
  head.used_ms =
      static_cast<int64_t>(std::min<uint64_t>(take_number(rest, "used").value_or(0), INT64_MAX));
  head.percent = take_number(rest, "percent").value_or(0);
  head.closing = take_number(rest, "closing") == 1U;
  head.taken_up = take_number(rest, "taken-up") == 1U;
  if (encode_upload_head(head) != as_text(text)) return bad_journal("its head is damaged");
  return head;
}

// Index, SHA-256, and of an encrypted upload the hidden one of the plain bytes.
size_t record_bytes(const UploadWish& wish) {
  return sizeof(uint32_t) + chunks::kHashBytes * (wish.data_key ? 2 : 1);
}

// False for a block past the end.
bool take_record(const UploadWish& wish, Bytes record, UploadedBlocks& into) {
  const auto index = load_little<uint32_t>(record.data());
  if (index >= chunks::chunks_of(wish.size_bytes)) return false;
  UploadedBlock& block = into[index];
  const Bytes hashes = record.subspan(sizeof index);
  std::memcpy(block.id.hash.data(), hashes.data(), chunks::kHashBytes);
  if (wish.data_key) {
    std::memcpy(block.hidden.hash.data(), &hashes[chunks::kHashBytes], chunks::kHashBytes);
  }
  return true;
}

Status decode_page(const UploadWish& wish, Bytes page, UploadedBlocks& into) {
  const size_t bytes = record_bytes(wish);
  for (; !page.empty(); page = page.subspan(bytes)) {
    if (page.size() < bytes || !take_record(wish, page.first(bytes), into)) {
      return bad_journal("its list of blocks is damaged");
    }
  }
  return {};
}

std::string encode_page(const UploadWish& wish, const UploadedBlocks& blocks) {
  std::string out;
  for (const auto& [index, block] : blocks) {
    std::array<std::byte, sizeof(uint32_t)> number;
    store_little<uint32_t>(number.data(), index);
    out.append(as_text(number)).append(as_text(block.id.hash));
    if (wish.data_key) out.append(as_text(block.hidden.hash));
  }
  return out;
}

std::string upload_key(const UploadWish& wish, std::string_view rest) {
  return fmt::format("{}{}/{}/{}", kUploadsPrefix, wish.name, wish.id, rest);
}

Error no_upload(const std::string& name) {
  return Error(Code::kNotFound, fmt::format("the snapshot '{}' is not being written", name));
}

}  // namespace

std::string encode_upload_head(const UploadHead& head) {
  return fmt::format("{}used {}\npercent {}\nclosing {:d}\ntaken-up {:d}\n", encode_wish(head.wish),
                     head.used_ms, head.percent, head.closing, head.taken_up);
}

Result<UploadFile> decode_upload_file(Bytes file) {
  TRY_ASSIGN(auto found, decode_wish(as_text(file).substr(0, kHeadBytesMax)));
  UploadFile out{std::move(found.first), {}};
  const size_t bytes = record_bytes(out.wish);
  Bytes rest = file.subspan(found.second);
  // Each record is followed by its XXH3, with its number as the seed.
  for (uint64_t number = 1; rest.size() >= bytes + sizeof(uint64_t); ++number) {
    const Bytes record = rest.first(bytes);
    if (load_little<uint64_t>(&rest[bytes]) != digest::xxh3(record, number)) break;
    if (!take_record(out.wish, record, out.blocks)) break;
    rest = rest.subspan(bytes + sizeof(uint64_t));
  }
  return out;
}

std::string UploadJournal::head_key(const std::string& name) {
  return std::string(chunks::kUploadClaims) + name;
}

Result<std::vector<std::string>> UploadJournal::keys(const std::string& prefix, size_t most) {
  std::vector<std::string> out;
  for (;;) {
    TRY_ASSIGN(auto page, place_.list(prefix, out.empty() ? std::string() : out.back()));
    if (page.empty()) return out;
    for (chunks::PlacedObject& one : page) out.push_back(std::move(one.key));
    if (out.size() > most) {
      return Error(Code::kTooLarge, fmt::format("there are over {} objects {}*", most, prefix));
    }
  }
}

Result<std::vector<std::string>> UploadJournal::names() {
  TRY_ASSIGN(std::vector<std::string> out, keys(head_key(""), chunks::kClaimsMax));
  for (std::string& one : out) one.erase(0, chunks::kUploadClaims.size());
  return out;
}

Result<UploadHead> UploadJournal::head(const std::string& name) {
  const auto text = place_.get(head_key(name), kHeadBytesMax);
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
  TRY(place_.update(head_key(name), kHeadBytesMax, edited));
  return head;
}

Status UploadJournal::add(const UploadWish& wish, const UploadedBlocks& blocks) {
  std::map<uint32_t, UploadedBlocks> pages;
  for (const auto& [index, block] : blocks) {
    pages[index / (kPageLanes * kPageBlocks) * kPageLanes + index % kPageLanes][index] = block;
  }
  for (const auto& page : pages) {
    const auto edited = [&](const ByteVector* before) -> Result<std::string> {
      UploadedBlocks all;
      if (before != nullptr) TRY(decode_page(wish, *before, all));
      for (const auto& [index, block] : page.second) all[index] = block;
      return encode_page(wish, all);
    };
    TRY(place_.update(upload_key(wish, fmt::format("blocks-{:06x}", page.first)), kPageBytesMax,
                      edited));
  }
  return {};
}

Result<UploadedBlocks> UploadJournal::blocks(const UploadWish& wish) {
  TRY_ASSIGN(const std::vector<std::string> pages, keys(upload_key(wish, "blocks-"), kPagesMax));
  struct {
    Mutex mutex;
    UploadedBlocks blocks GUARDED_BY(mutex);
  } found;
  const ChunkWork read = [&](size_t item, MutableBytes buffer) -> Status {
    TRY_ASSIGN(const size_t length, place_.get_into(pages[item], buffer.first(kPageBytesMax)));
    const MutexLock lock(found.mutex);
    return decode_page(wish, buffer.first(length), found.blocks);
  };
  TRY(run_chunk_crew(
      pages.size(), [&]() -> Result<ChunkWork> { return read; }, [] { return Status(); }));
  const MutexLock lock(found.mutex);
  return std::move(found.blocks);
}

Status UploadJournal::keep_parent(const UploadWish& wish, const chunks::Manifest& parent) {
  return place_.put(upload_key(wish, "parent"), chunks::encode_manifest(parent), false);
}

Result<chunks::Manifest> UploadJournal::parent(const UploadWish& wish) {
  TRY_ASSIGN(const ByteVector bytes,
             place_.get(upload_key(wish, "parent"), chunks::kManifestBytesMax));
  return chunks::decode_manifest(bytes);
}

Result<std::vector<UploadWish>> UploadJournal::owners() {
  std::vector<UploadWish> out;
  std::string after;
  for (size_t looked = 0; looked < kUploadOwnersMax; ++looked) {
    TRY_ASSIGN(const auto page, place_.list(std::string(kUploadsPrefix), after));
    if (page.empty()) break;
    after = page.front().key;
    const std::string rest = after.substr(kUploadsPrefix.size());
    const size_t slash = rest.find('/');
    if (slash == std::string::npos) continue;
    UploadWish one{.name = rest.substr(0, slash), .id = rest.substr(slash + 1, chunks::kIdDigits)};
    if (!after.starts_with(upload_key(one, ""))) continue;
    after = std::max(after, upload_key(one, "~"));
    out.push_back(std::move(one));
  }
  return out;
}

Result<bool> UploadJournal::remove_some(const UploadWish& wish) {
  TRY_ASSIGN(const auto page, place_.list(upload_key(wish, ""), ""));
  const size_t count = std::min(page.size(), kPagesRemovedAtOnce);
  for (size_t i = 0; i < count; ++i) TRY(place_.remove(page[i].key));
  return count < page.size();
}

}  // namespace strata::snapshot
