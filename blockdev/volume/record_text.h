// The text format of a volume's small files: "KEY VALUE\n" lines, followed by their checksum.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/crypto/sealed_key.h"

namespace strata::volume {

// Takes the next line off the text and gives its value; nothing, and the text as it was, if the
// line has another key or no end.
[[nodiscard]] std::optional<std::string_view> take_value(std::string_view& text,
                                                         std::string_view key);

// The three lines of a data key, "cipher", "master" and "data-key".
[[nodiscard]] std::string encode_data_key(const crypto::SealedKey& key);
// Takes them off the text; nothing if they are not what encode_data_key gives.
[[nodiscard]] std::optional<crypto::SealedKey> take_data_key(std::string_view& text);

// XXH3 of the text, 64 bits as 16 hexadecimal digits.
[[nodiscard]] std::string checksum_text(std::string_view text);

}  // namespace strata::volume
