// EBS calls that list and read blocks, directly from a snapshot's chunks.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/api/ebs/ebs_errors.h"
#include "blockdev/api/ebs/ebs_operations.h"
#include "blockdev/api/ebs/ebs_tokens.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "common/base/codec/text.h"

namespace strata::cloud {
namespace {

constexpr uint64_t kBlocksMin = 100;
constexpr uint64_t kBlocksMax = 10'000;
constexpr uint64_t kBlocksUsual = 1000;

// Where a listing begins, and how much of it is wanted.
struct BlockPage {
  uint32_t begin = 0;
  size_t blocks_max = kBlocksUsual;
};

Result<BlockPage> block_page(const EbsCall& call, std::string_view listing) {
  BlockPage out;
  TRY_ASSIGN(const auto wanted, call.number("maxResults"));
  if (wanted && (*wanted < kBlocksMin || *wanted > kBlocksMax)) {
    return ebs_error(ebs::kValue, "maxResults is from 100 to 10000.");
  }
  out.blocks_max = wanted.value_or(kBlocksUsual);
  TRY_ASSIGN(const auto first, call.number("startingBlockIndex"));
  if (first && *first >= repository::kVolumeChunksMax) {
    return ebs_error(ebs::kValue, "startingBlockIndex is past the end of any volume.");
  }
  out.begin = static_cast<uint32_t>(first.value_or(0));
  if (const std::string_view token = call.query.get("pageToken"); !token.empty()) {
    TRY_ASSIGN(out.begin, read_page_token(token, listing));
  }
  return out;
}

// A block goes out of the buffer that it was read into, in one piece.
class BlockSource final : public async::ByteSource {
 public:
  explicit BlockSource(BufferPool::Buffer block)
      : block_(std::move(block)), left_(block_.bytes()) {}
  [[nodiscard]] async::Task<Result<Bytes>> next() override {
    co_return std::exchange(left_, Bytes());
  }
  [[nodiscard]] bool ended() const noexcept override { return left_.empty(); }

 private:
  const BufferPool::Buffer block_;
  Bytes left_;
};

// The closing JSON members of both listings. next: the first block of the next page, if any.
std::string listing_end(const OpenSnapshot& open, int64_t expires, std::string_view listing,
                        std::optional<uint32_t> next) {
  std::string out = fmt::format("],\"ExpiryTime\":{},\"VolumeSize\":{},\"BlockSize\":{}", expires,
                                gib_of(open.manifest->size_bytes), repository::kChunkBytes);
  if (next) out += fmt::format(",\"NextToken\":\"{}\"", page_token(listing, *next));
  return out + "}";
}

// The indexes of up to `most` chunks in which the manifests differ, ascending from `begin`.
std::vector<uint32_t> changed_blocks(const repository::Manifest& first,
                                     const repository::Manifest& second, uint32_t begin,
                                     size_t most) {
  std::vector<uint32_t> out;
  for (const repository::ChangedRange& range : repository::changed_ranges(first, second)) {
    const uint64_t end = repository::chunks_of(range.offset + range.length);
    uint64_t at = std::max<uint64_t>(range.offset / repository::kChunkBytes, begin);
    for (; at < end && out.size() < most; ++at) out.push_back(static_cast<uint32_t>(at));
    if (out.size() == most) break;
  }
  return out;
}

}  // namespace

Result<gateway::Response> list_snapshot_blocks(const EbsCall& call) {
  TRY_ASSIGN(const auto open, call.snapshots.open(call.account(), call.snapshot));
  TRY(call.allow(&open->snapshot));
  const std::string listing = "blocks " + open->snapshot.id;
  TRY_ASSIGN(const BlockPage page, block_page(call, listing));
  const int64_t expires = call.now_seconds() + kTokenLifeSeconds;
  const auto& chunks = open->manifest->chunks;
  auto at = std::ranges::lower_bound(chunks, page.begin, {}, &repository::ManifestEntry::index);
  std::string body = R"({"Blocks":[)";
  for (size_t count = 0; at != chunks.end() && count < page.blocks_max; ++at, ++count) {
    body += fmt::format(R"({}{{"BlockIndex":{},"BlockToken":"{}"}})", count == 0 ? "" : ",",
                        at->index, block_token(at->id, expires));
  }
  const auto next = at == chunks.end() ? std::nullopt : std::optional(at->index);
  return ebs_response(200, body + listing_end(*open, expires, listing, next));
}

Result<gateway::Response> list_changed_blocks(const EbsCall& call) {
  TRY_ASSIGN(const auto second, call.snapshots.open(call.account(), call.snapshot));
  TRY(call.allow(&second->snapshot));
  const std::string first_id(call.query.get("firstSnapshotId"));
  repository::Manifest nothing;
  nothing.size_bytes = second->manifest->size_bytes;
  const repository::Manifest* before = &nothing;
  std::shared_ptr<const OpenSnapshot> first;
  if (!first_id.empty()) {
    TRY_ASSIGN(first, call.snapshots.open(call.account(), first_id));
    TRY(call.allow(&first->snapshot));
    TRY_ASSIGN(const bool related, call.snapshots.related(*first->manifest, *second->manifest));
    if (!related) {
      return ebs_error(ebs::kUnrelated, "The snapshots are not of the same volume lineage.");
    }
    before = first->manifest.get();
  }
  const std::string listing = "changes " + first_id + " " + second->snapshot.id;
  TRY_ASSIGN(const BlockPage page, block_page(call, listing));
  const int64_t expires = call.now_seconds() + kTokenLifeSeconds;
  std::vector<uint32_t> changed =
      changed_blocks(*before, *second->manifest, page.begin, page.blocks_max + 1);
  std::optional<uint32_t> next;
  if (changed.size() > page.blocks_max) {
    next = changed.back();
    changed.pop_back();
  }
  std::string body = R"({"ChangedBlocks":[)";
  for (const uint32_t index : changed) {
    body += fmt::format(R"({}{{"BlockIndex":{})", index == changed.front() ? "" : ",", index);
    const repository::ChunkId* const old = before->find(index);
    const repository::ChunkId* const now = second->manifest->find(index);
    if (old != nullptr)
      body += fmt::format(R"(,"FirstBlockToken":"{}")", block_token(*old, expires));
    if (now != nullptr) {
      body += fmt::format(R"(,"SecondBlockToken":"{}")", block_token(*now, expires));
    }
    body += "}";
  }
  return ebs_response(200, body + listing_end(*second, expires, listing, next));
}

Result<gateway::Response> get_snapshot_block(const EbsCall& call) {
  TRY_ASSIGN(const uint32_t index, call.block_index());
  TRY_ASSIGN(const auto open, call.snapshots.open(call.account(), call.snapshot));
  TRY(call.allow(&open->snapshot));
  const repository::ChunkId* const chunk = open->manifest->find(index);
  TRY(check_block_token(call.query.get("blockToken"), chunk, call.now_seconds()));
  BufferPool::Buffer block = call.blocks.take();
  const auto sha256 = call.snapshots.read_block(*open, index, block.bytes());
  if (!sha256.ok()) {
    if (sha256.error().code != Code::kNotFound) return sha256.error();
    // Either the snapshot was deleted meanwhile, or it has lost a block.
    TRY(call.snapshots.find(call.account(), open->snapshot.id));
    return Error(Code::kCorrupt, sha256.error().message);
  }
  gateway::Response out;
  out.length = block.bytes().size();
  out.stream = std::make_unique<BlockSource>(std::move(block));
  out.head.headers.add("content-type", "application/octet-stream");
  out.head.headers.add("x-amz-data-length", std::to_string(repository::kChunkBytes));
  out.head.headers.add("x-amz-checksum", codec::to_base64(as_text(sha256->hash)));
  out.head.headers.add("x-amz-checksum-algorithm", "SHA256");
  return out;
}

}  // namespace strata::cloud
