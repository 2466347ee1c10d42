// The operations of the EBS direct API, and the requests that mean them.
//
// The table is the router. docs/ec2.md is compared with it by a test. Source: EBS direct APIs
// reference.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "blockdev/cloud/disks/cloud_snapshots.h"
#include "blockdev/cloud/disks/volume_types.h"
#include "objstore/s3/request/other_service.h"

namespace strata::cloud {

// One request, understood, and what its operation works with.
struct EbsCall {
  const s3::ServiceCall& request;
  CloudSnapshots& snapshots;
  BufferPool& blocks;    // for answers that are one
  std::string snapshot;  // what the path names; empty: nothing
  std::string block;

  [[nodiscard]] const std::string& account() const noexcept { return request.caller.account; }
  [[nodiscard]] int64_t now_seconds() const { return snapshots.ground().now_ms() / 1000; }
  // A parameter of the query; nothing if it is absent or cannot be decoded.
  [[nodiscard]] std::optional<std::string> query(std::string_view name) const;
  // The same as a number; INVALID_PARAMETER_VALUE for what is none.
  [[nodiscard]] Result<std::optional<uint64_t>> number(std::string_view name) const;
  // Of the path.
  [[nodiscard]] Result<uint32_t> block_index() const;
  // Whether policies allow the operation on a snapshot; null: a new one.
  [[nodiscard]] Status allow(std::string_view action, const CloudSnapshot* snapshot,
                             const CloudTags* new_tags = nullptr) const;
};

struct EbsOperation {
  std::string_view name;
  std::string_view method;
  std::string_view path;  // "{}": the snapshot, "{#}": the block
  Result<s3::ServiceAnswer> (*run)(const EbsCall& call) = nullptr;
};

[[nodiscard]] std::span<const EbsOperation> ebs_operations() noexcept;
// The operation that the request means, with what its path names put into the call; null: none.
[[nodiscard]] const EbsOperation* find_ebs_operation(std::string_view method, std::string_view path,
                                                     EbsCall& call);

// read_calls.cc
[[nodiscard]] Result<s3::ServiceAnswer> list_snapshot_blocks(const EbsCall& call);
[[nodiscard]] Result<s3::ServiceAnswer> list_changed_blocks(const EbsCall& call);
[[nodiscard]] Result<s3::ServiceAnswer> get_snapshot_block(const EbsCall& call);
// write_calls.cc
[[nodiscard]] Result<s3::ServiceAnswer> start_snapshot(const EbsCall& call);
[[nodiscard]] Result<s3::ServiceAnswer> put_snapshot_block(const EbsCall& call);
[[nodiscard]] Result<s3::ServiceAnswer> complete_snapshot(const EbsCall& call);

}  // namespace strata::cloud
