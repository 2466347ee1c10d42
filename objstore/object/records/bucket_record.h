// Encodes and decodes bucket records. docs/internals/object-format.md has the grammar and a worked
// example.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"
#include "objstore/object/records/bucket_settings.h"
#include "objstore/object/records/types.h"

namespace strata::object {

struct BucketRecord {
  WallTime created{};
  std::string region;
  std::string owner;  // the account's number; empty: the account created at first start
  BucketSettings settings;
};

// Uses the oldest format version that can represent the record, so that each record has one
// encoding.
[[nodiscard]] std::string encode(const BucketRecord& record);
// kUnsupported for a newer format, with advice; kCorrupt for an invalid record.
[[nodiscard]] Result<BucketRecord> decode_bucket(std::string_view value);

}  // namespace strata::object
