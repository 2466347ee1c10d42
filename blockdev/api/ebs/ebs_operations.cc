// The EBS routing table, path matching, and EbsCall's parameters and authorization.
#include "blockdev/api/ebs/ebs_operations.h"

#include <algorithm>

#include "blockdev/api/ebs/ebs_errors.h"
#include "blockdev/api/resources/cloud_access.h"
#include "common/base/parse.h"

namespace strata::cloud {
namespace {

using namespace gateway::presets;

// More specific paths come before less specific ones.
// clang-format off
constexpr EbsOperation kEbsOperations[] = {
    {{"StartSnapshot", kFreeWrite.not_idempotent()}, "POST", "/snapshots", start_snapshot},
    {{"CompleteSnapshot", kFreeWrite}, "POST", "/snapshots/completion/{}", complete_snapshot},
    {{"ListSnapshotBlocks", kLists.priced(PriceClass::kSnapshotList)}, "GET", "/snapshots/{}/blocks", list_snapshot_blocks},
    {{"ListChangedBlocks", kLists.priced(PriceClass::kSnapshotList)}, "GET", "/snapshots/{}/changedblocks", list_changed_blocks},
    {{"GetSnapshotBlock", kReadsObject.priced(PriceClass::kSnapshotRead)}, "GET", "/snapshots/{}/blocks/{#}", get_snapshot_block},
    {{"PutSnapshotBlock", kWritesPart.priced(PriceClass::kSnapshotWrite)}, "PUT", "/snapshots/{}/blocks/{#}", put_snapshot_block},
};
// clang-format on

// Removes the first segment from the path, and returns it.
std::string_view take_part(std::string_view& path) {
  path.remove_prefix(std::min<size_t>(path.size(), 1));
  const std::string_view part = path.substr(0, path.find('/'));
  path.remove_prefix(part.size());
  return part;
}

bool path_fits(std::string_view pattern, std::string_view path, EbsCall& call) {
  while (!pattern.empty() && !path.empty()) {
    const std::string_view wanted = take_part(pattern);
    const std::string_view given = take_part(path);
    if (wanted == "{}") {
      call.snapshot = given;
    } else if (wanted == "{#}") {
      call.block = given;
    } else if (wanted != given) {
      return false;
    }
  }
  return pattern.empty() && path.empty();
}

}  // namespace

std::span<const EbsOperation> ebs_operations() noexcept {
  return kEbsOperations;
}

const EbsOperation* find_ebs_operation(EbsCall& call) {
  for (const EbsOperation& one : kEbsOperations) {
    if (one.method == call.head.method && path_fits(one.path, call.head.path, call)) return &one;
  }
  return nullptr;
}

Result<std::optional<uint64_t>> EbsCall::number(std::string_view name) const {
  const std::string* const text = query.find(name);
  if (text == nullptr) return std::optional<uint64_t>();
  const auto parsed = parse_u64(*text);
  if (parsed) return parsed;
  return ebs_error(ebs::kValue, std::string(name) + " is not a number.");
}

Result<uint32_t> EbsCall::block_index() const {
  const auto parsed = parse_u64(block);
  if (parsed && *parsed < repository::kVolumeChunksMax) return static_cast<uint32_t>(*parsed);
  return ebs_error(ebs::kBlock, "The block index is invalid.");
}

Status EbsCall::allow(const CloudSnapshot* about) const {
  ConditionKeys info;
  info.tags = &about->metadata.tags;
  info.values.emplace("ebs:volumesize", std::to_string(gib_of(about->size_bytes)));
  info.values.emplace("ebs:description", about->metadata.description);
  const std::string arn = cloud_arn(connection.region, account(), "snapshot", about->id);
  return check_cloud_access(caller, connection, action, arn, info);
}

}  // namespace strata::cloud
