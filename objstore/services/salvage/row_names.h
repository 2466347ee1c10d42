// Interprets rows for a salvage: the blobs that they refer to, and their human-readable names.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "objstore/store/local/drive/change.h"

namespace strata::salvage {

// None for a value that does not decode.
[[nodiscard]] std::vector<drive::BlobName> blobs_of_row(std::string_view key,
                                                        std::string_view value);

struct RowLabel {
  std::string what;      // "object", "version", "queue message", ...
  std::string name;      // "BUCKET/KEY", an ARN, ...
  std::string detail{};  // which version, upload or part of it
  // "object photos/a.jpg", "version photos/a.jpg (3sL4...)"
  [[nodiscard]] std::string text() const;
};
// value: empty if it is lost. Nothing of a secret is in the label.
[[nodiscard]] RowLabel label_row(std::string_view key, std::string_view value = {});

// For an object row, the key of its bucket's row; else empty.
[[nodiscard]] std::string bucket_row_of(std::string_view key);
// For a noncurrent version's row, the key of the current version's row; else empty.
[[nodiscard]] std::string current_row_of(std::string_view key);

// Describes the rows between two keys: "some buckets", "all events". An empty key is unbounded.
[[nodiscard]] std::vector<std::string> kinds_between(std::string_view from, std::string_view to);

}  // namespace strata::salvage
