// Put Block, Put Block List and Get Block List.
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "common/base/parse.h"
#include "objstore/api/azure/blob/new_blob.h"
#include "objstore/api/azure/call/copy_source.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/call/transfer_body.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr uint64_t kBlockBytesMax = 4000 * kMiB;
constexpr size_t kBlockListBytesMax = 8 * kMiB;

Result<std::string> block_id(std::string_view text) {
  std::optional<std::string> raw = codec::from_base64(text);
  if (!raw || raw->empty() || raw->size() > object::kBlockNameBytesMax) {
    return refuse(code::kInvalidBlockId);
  }
  return *std::move(raw);
}

Result<object::Conditions> conditions_of_block(const Call& call) {
  TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  StateEdit edit = [](const object::ObjectInfo* before, BlobState&) -> Status {
    if (before == nullptr) return {};
    TRY_ASSIGN(const BlobState state, state_of(*before));
    return state.type == BlobType::kBlock ? Status() : refuse(code::kInvalidBlobType);
  };
  return conditions_of_change(std::move(conditions), call.now(), Change::kNewVersion,
                              std::move(edit));
}

ResponseTask store_block(const Call& call, async::ByteSource& raw, ExpectedBody stated) {
  object::PutBlockRequest put;
  CO_TRY_ASSIGN(put.name, block_id(call.query.get("blockid")));
  if (stated.bytes.value_or(0) > kBlockBytesMax) co_return Error(Code::kTooLarge, "a block");
  put.bucket = call.bucket.name;
  put.key = call.target.blob;
  put.size_bytes = stated.bytes;
  CO_TRY_ASSIGN(put.conditions, conditions_of_block(call));
  CO_TRY_ASSIGN(put.encryption, encryption_of_new(call));
  TransferBody body(raw, std::move(stated));
  CO_TRY(co_await call.service.composed.put_block(std::move(put), body));
  Response response = empty_response(201);
  body.add_headers(response.head.headers);
  response.head.headers.add("x-ms-request-server-encrypted", "true");
  co_return std::move(response);
}

Result<std::vector<object::BlockChoice>> parse_block_list(const std::string& text) {
  codec::XmlLimits limits;
  limits.bytes_max = kBlockListBytesMax;
  limits.elements_max = object::kExtentsMax + 10;
  const Result<codec::XmlElement> root = codec::parse_xml(text, limits);
  if (!root.ok() || root->name != "BlockList") return refuse(code::kInvalidXml);
  std::vector<object::BlockChoice> blocks;
  blocks.reserve(root->children.size());
  for (const codec::XmlElement& child : root->children) {
    object::BlockChoice& block = blocks.emplace_back();
    TRY_ASSIGN(block.name, block_id(child.text));
    if (child.name == "Committed") {
      block.source = object::BlockSource::kCommitted;
    } else if (child.name == "Uncommitted") {
      block.source = object::BlockSource::kUncommitted;
    } else if (child.name != "Latest") {
      return refuse(code::kInvalidXml);
    }
  }
  return blocks;
}

void write_blocks(codec::XmlWriter& xml, std::string_view name,
                  const std::vector<object::BlockInfo>& blocks) {
  xml.open(name);
  for (const object::BlockInfo& block : blocks) {
    xml.open("Block").element("Name", codec::to_base64(block.name));
    xml.element("Size", block.size_bytes).close();
  }
  xml.close();
}

}  // namespace

ResponseTask put_block(const Call& call) {
  if (!call.head.content_length && !call.head.chunked) co_return refuse(code::kMissingLength);
  if (call.head.content_length == 0) co_return bad_header("content-length");
  CO_TRY_ASSIGN(ExpectedBody stated, expected_body(call.head));
  Result<Response> response = co_await store_block(call, call.body, std::move(stated));
  co_return std::move(response);
}

ResponseTask put_block_from_url(const Call& call) {
  CO_TRY_ASSIGN(SourceBytes source, co_await open_source(call));
  Result<Response> response =
      co_await store_block(call, *source.open.body, std::move(source.stated));
  co_return std::move(response);
}

ResponseTask put_block_list(const Call& call) {
  CO_TRY_ASSIGN(ExpectedBody stated, expected_body(call.head));
  TransferBody body(call.body, std::move(stated));
  CO_TRY_ASSIGN(gateway::Document list, co_await read_document(call, body, kBlockListBytesMax));
  CO_TRY_ASSIGN(NewBlob blob, new_blob(call, ContentType::kOfBlob));
  CO_TRY(
      apply_tier(call.headers().get("x-ms-access-tier"), call.now(), blob.attributes, blob.state));
  auto commit = write_request<object::CommitBlocksRequest>(call, blob);
  CO_TRY_ASSIGN(commit.blocks, parse_block_list(list.text));
  list.parsed_into(0);  // releases the parse tree's memory reservation
  CO_TRY(co_await inherit_as_blob(call, blob, commit.blocks.empty()));
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.composed.commit_blocks(std::move(commit)));
  CO_TRY_ASSIGN(Response response, changed_response(201, info));
  body.add_headers(response.head.headers);
  co_return std::move(response);
}

ResponseTask get_block_list(const Call& call) {
  CO_TRY_ASSIGN(object::VersionName name, named_version(call));
  std::string which = ascii_lower(call.query.get("blocklisttype"));
  if (which.empty()) which = "committed";
  const bool all = which == "all";
  if (!all && which != "committed" && which != "uncommitted") {
    co_return bad_parameter("blocklisttype");
  }
  if (which != "committed") {
    const object::VersionName upload = call.current();
    CO_TRY(co_await require(call, "s3:ListMultipartUploadParts", upload));
  }
  CO_TRY_ASSIGN(const BlobConditions conditions, parse_conditions(call));
  CO_TRY_ASSIGN(const object::BlockLists lists,
                co_await call.service.composed.list_blocks(std::move(name)));
  codec::XmlWriter xml("BlockList", "");
  Response response = empty_response(200);
  if (lists.object) {
    CO_TRY_ASSIGN(const BlobState state, state_of(*lists.object));
    if (state.type != BlobType::kBlock) co_return refuse(code::kInvalidBlobType);
    CO_TRY(check_read(conditions, *lists.object, state, call.now()));
    add_version_headers(*lists.object, state, response.head.headers);
  } else if (conditions.if_match || conditions.tags) {
    co_return refuse(code::kConditionNotMet);
  }
  response.head.headers.add("x-ms-blob-content-length",
                            std::to_string(lists.object ? lists.object->size_bytes : 0));
  response.head.headers.add("content-type", "application/xml");
  if (all || which == "committed") write_blocks(xml, "CommittedBlocks", lists.committed);
  if (all || which == "uncommitted") write_blocks(xml, "UncommittedBlocks", lists.uncommitted);
  response.body = xml.finish();
  co_return std::move(response);
}

}  // namespace strata::azure
