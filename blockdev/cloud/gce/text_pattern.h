// TextPattern: a regular expression that has to match a whole text, as Compute Engine's filters use
// them.
//
// Of RE2's syntax: letters, ".", sets, "\b \B \d \D \s \S \w \W", groups, "|", "*", "+", "?", "^"
// and "$". It takes time by the length of the text times that of the pattern, whatever they are:
// both come from strangers. Thread rule: immutable once made.
#pragma once

#include <bitset>
#include <cstdint>
#include <string_view>
#include <vector>

#include "common/base/result.h"

namespace strata::cloud {

class TextPattern {
 public:
  static constexpr size_t kStepsMax = 500;

  // kInvalidArgument for other syntax, and for one that is too long.
  [[nodiscard]] static Result<TextPattern> parse(std::string_view text);
  [[nodiscard]] bool matches(std::string_view text) const;

  enum class Step : uint8_t { kByte, kEither, kJump, kEdge, kNoEdge, kBegin, kEnd };
  struct Instruction {
    Step step = Step::kByte;
    int32_t to = 0;    // of kEither the second way, of kJump the only one; from here
    uint32_t set = 0;  // of kByte: which
  };
  using ByteSet = std::bitset<256>;

 private:
  std::vector<Instruction> code_;
  std::vector<ByteSet> sets_;
};

}  // namespace strata::cloud
