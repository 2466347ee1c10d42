// Export names: the volume and the access options that a client requests.
//
//   db                        the volume; read-only while somebody else writes to it
//   db:ro                     the volume, read-only in any case
//   db:attach-TOKEN[:ro]      the volume, for the attachment of that token: refused, not read-only,
//                             while somebody else writes to it
//
// The suffix of exclusive_name.h may follow; it is ignored here.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace strata::volume {

inline constexpr size_t kTokenBytes = 32;  // lower-case hexadecimal digits

struct ExportName {
  std::string_view volume;  // part of the given text; may be empty: the only volume
  bool read_only = false;
  std::string_view token = {};  // empty: no attachment
};

// Nullopt if the suffix after the volume name is invalid.
[[nodiscard]] std::optional<ExportName> parse_export_name(std::string_view text) noexcept;

// A prefix of an attachment's token, for display; long enough to tell attachments apart.
[[nodiscard]] std::string_view short_token(std::string_view token) noexcept;

// "db:attach-TOKEN" or "db:attach-TOKEN:ro".
[[nodiscard]] std::string attachment_export(std::string_view volume, std::string_view token,
                                            bool read_only);

}  // namespace strata::volume
