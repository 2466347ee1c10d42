// Normalizes user input: file encodings, switches, "~" and mistyped names. Numbers with units are
// in parse.h.
//
// Thread rule: any thread.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace strata {

// A text file as UTF-8 with LF line ends: without a byte order mark, converted from UTF-16 of
// either byte order, and with CRLF and CR replaced. Bytes that are not UTF-8 stay as they are.
[[nodiscard]] std::string decode_text_file(std::string_view raw);

// Without spaces, tabs and line ends at both ends.
[[nodiscard]] std::string_view trim_lines(std::string_view text) noexcept;

// on, true, yes, 1, enabled; or off, false, no, 0, disabled, none; in any letter case.
[[nodiscard]] std::optional<bool> parse_switch(std::string_view text);

// "~" and "~/x" with $HOME for the tilde, which a shell does not expand in files, in variables of
// containers, or after "--option=". A path that exists as it is written stays.
[[nodiscard]] std::string expand_home(const std::string& path);

// The name that a mistyped word most likely means; nullopt if none is close.
[[nodiscard]] std::optional<std::string> nearest_name(std::string_view word,
                                                      std::span<const std::string> names);

// Empty if it is not set.
[[nodiscard]] std::string environment_variable(const char* name);

}  // namespace strata
