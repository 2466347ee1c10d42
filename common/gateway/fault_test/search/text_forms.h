// Forms of a text without the parts that differ between two good runs of a program.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace strata::fault_test {

// The words that a * replaces. Each level includes those before it.
enum class Mask : uint8_t {
  // Durations, rates and counts of tries. Good runs may agree on them, and a retry changes them.
  kTimings,
  kStamps,     // dates, times and UUIDs, and fractions below 1, which are often durations
  kIds,        // all words with a digit, but for numbers such as 500 and 10.50
  kGenerated,  // all fractions; whole numbers of up to eight digits stay
  kNumbers,    // every word with a digit
};
[[nodiscard]] std::string masked(std::string_view text, Mask mask);

// Whether the texts have the same words, in any order.
[[nodiscard]] bool has_same_words(std::string_view one, std::string_view other);

// What a terminal would show in the end.
struct ShownOutput {
  std::vector<std::string> lines;  // without colours, padding, empty lines and progress bars
  std::optional<size_t> last_bar;  // the number of lines before the last progress bar
};
[[nodiscard]] ShownOutput shown_output(std::string_view output);

// Whether the line speaks of an error, a retry or a duplicate.
[[nodiscard]] bool mentions_trouble(std::string_view line);

// The beginning of the text on one line, in quotes.
[[nodiscard]] std::string excerpt(std::string_view text);

}  // namespace strata::fault_test
