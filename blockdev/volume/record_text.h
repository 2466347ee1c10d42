// The text format of a volume's small files: "KEY VALUE\n" lines, followed by their checksum.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/crypto/sealed_key.h"

namespace strata::volume {

// Consumes the next line and returns its value. If the line has another key or no newline, returns
// nullopt and leaves the text unchanged.
[[nodiscard]] std::optional<std::string_view> take_value(std::string_view& text,
                                                         std::string_view key);

// The three lines of a data key, "cipher", "master" and "data-key".
[[nodiscard]] std::string encode_data_key(const crypto::SealedKey& key);
// Consumes those three lines; nullopt unless they are in encode_data_key's exact form.
[[nodiscard]] std::optional<crypto::SealedKey> take_data_key(std::string_view& text);

// XXH3 of the text, 64 bits as 16 hexadecimal digits.
[[nodiscard]] std::string checksum_text(std::string_view text);

}  // namespace strata::volume
