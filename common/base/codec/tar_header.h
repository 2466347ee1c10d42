// The fields of a tar archive's headers: ustar, pax and GNU's format. Errors are kCorrupt.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/result.h"

namespace strata::codec::tar {

inline constexpr uint64_t kTarBlockBytes = 512;  // a header is one block
inline constexpr size_t kSizeAt = 124;
inline constexpr size_t kKindAt = 156;
inline constexpr size_t kNumberBytes = 12;

[[nodiscard]] Error bad_tar(std::string_view what);
[[nodiscard]] std::string_view up_to_zero(std::string_view field);
// Octal digits, or big-endian bytes after a first byte of 0x80. At most 128 TiB.
[[nodiscard]] Result<uint64_t> number_in(std::string_view field);
// Verifies its checksum.
[[nodiscard]] Status check_header(std::string_view header);
[[nodiscard]] std::string path_in(std::string_view header);

// Takes "LENGTH KEY=VALUE\n" off the front of `text`.
using PaxRecord = std::pair<std::string_view, std::string_view>;
[[nodiscard]] Result<PaxRecord> take_pax_record(std::string_view& text);

}  // namespace strata::codec::tar
