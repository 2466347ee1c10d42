// The operations of the EBS direct API, with their methods and paths.
//
// The table is the router. docs/reference/supported-operations.md is made from it. Source: EBS
// direct APIs reference.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "blockdev/api/resources/cloud_snapshots.h"
#include "blockdev/api/resources/volume_types.h"
#include "common/auth/access/caller.h"
#include "common/auth/access/global_context.h"
#include "common/base/buffer_pool.h"
#include "common/gateway/ignored.h"
#include "common/gateway/operation.h"
#include "common/gateway/parameters.h"
#include "common/gateway/response.h"

namespace strata::cloud {

// A parsed request, and the services that its operation uses.
struct EbsCall {
  const http::RequestHead& head;
  const std::string& body;
  const access::Caller& caller;
  const access::RequestInfo& connection;
  http::Summary& summary;
  CloudSnapshots& snapshots;
  BufferPool& blocks;      // buffers for responses that carry a block
  std::string snapshot{};  // from the path; may be empty
  std::string block{};
  gateway::Parameters query{};
  std::string action{};  // of its operation

  [[nodiscard]] const std::string& account() const noexcept { return caller.account; }
  [[nodiscard]] int64_t now_seconds() const { return snapshots.deps().now_ms() / 1000; }
  // A numeric query parameter; INVALID_PARAMETER_VALUE if it is malformed.
  [[nodiscard]] Result<std::optional<uint64_t>> number(std::string_view name) const;
  // The block index in the path.
  [[nodiscard]] Result<uint32_t> block_index() const;
  // Whether policies allow the operation on an existing snapshot.
  [[nodiscard]] Status allow(const CloudSnapshot* snapshot) const;
};

struct EbsOperation : gateway::Operation {
  std::string_view method;
  std::string_view path;  // "{}": the snapshot, "{#}": the block
  Result<gateway::Response> (*run)(const EbsCall& call) = nullptr;
};

[[nodiscard]] std::span<const EbsOperation> ebs_operations() noexcept;
// Routes the request and stores its path parameters in the call. Null if no operation matches.
[[nodiscard]] const EbsOperation* find_ebs_operation(EbsCall& call);

[[nodiscard]] inline gateway::Response ebs_response(int status, std::string json) {
  return gateway::text_response(status, "application/json", std::move(json));
}

// read_calls.cc
[[nodiscard]] Result<gateway::Response> list_snapshot_blocks(const EbsCall& call);
[[nodiscard]] Result<gateway::Response> list_changed_blocks(const EbsCall& call);
[[nodiscard]] Result<gateway::Response> get_snapshot_block(const EbsCall& call);
// write_calls.cc
[[nodiscard]] Result<gateway::Response> start_snapshot(const EbsCall& call);
[[nodiscard]] Result<gateway::Response> put_snapshot_block(const EbsCall& call);
[[nodiscard]] Result<gateway::Response> complete_snapshot(const EbsCall& call);

}  // namespace strata::cloud
