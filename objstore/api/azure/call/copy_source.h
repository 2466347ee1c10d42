// Resolves and opens the source of a copy: a blob on this server, named by x-ms-copy-source.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/runtime/async/task.h"
#include "objstore/api/azure/call/blob_state.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/call/transfer_body.h"

namespace strata::azure {

struct Source {
  std::string bucket;
  object::ObjectInfo info;
  BlobState state;
  std::string url;                             // without its signature
  object::Tags tags;                           // to be set on the copy
  std::optional<encryption::CustomerKey> key;  // from the request; a read verifies it

  // A request to read all of the source, or a range. The version stays readable meanwhile.
  [[nodiscard]] object::GetRequest read(std::optional<object::ByteRange> range = {}) const;
};

// x-ms-copy-source as "BUCKET/KEY", the form that policies use; empty if it names no blob.
[[nodiscard]] std::string name_of_source(const Call& call);

// The blob of x-ms-copy-source, if the caller may read it and the conditions on it hold.
// CannotVerifyCopySource if it is on another server or may not be read.
enum class Archived : uint8_t { kRefused, kFound };
[[nodiscard]] async::Task<Result<Source>> find_source(const Call& call,
                                                      Archived archived = Archived::kRefused);

// The source blob, opened for the range in x-ms-source-range.
struct SourceBytes {
  object::OpenObject open;
  ExpectedBody stated;  // from the request; TransferBody verifies it
};
[[nodiscard]] async::Task<Result<SourceBytes>> open_source(const Call& call);

// The id of the snapshot that Get Page Ranges compares with, from "prevsnapshot" or
// x-ms-previous-snapshot-url; nullopt without either. The URL must name the call's own blob.
[[nodiscard]] Result<std::optional<std::string>> previous_snapshot(const Call& call);

}  // namespace strata::azure
