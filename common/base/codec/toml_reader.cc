// Scans TOML text against the limits, then parses it with toml++.
#include "common/base/codec/toml_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

namespace strata::codec {
namespace {

// Walks the text without building anything. toml++ bounds only arrays and inline tables, and
// recurses once for each part of a key. This scan agrees with toml++ up to the first syntax error,
// where toml++ stops.
class TomlScanner {
 public:
  explicit TomlScanner(std::string_view text) : text_(text) {}

  std::optional<TomlError> scan() {
    for (; at_ < text_.size(); ++at_) {
      step(text_[at_]);
      if (depth_ > kTomlDepthMax) {
        return fault(fmt::format("keys and values are nested more than {} levels", kTomlDepthMax));
      }
      if (values_ > kTomlValuesMax) {
        return fault(fmt::format("there are more than {} keys and values", kTomlValuesMax));
      }
    }
    return std::nullopt;
  }

 private:
  enum class Position : uint8_t { kKey, kHeader, kValue };
  struct Open {
    bool is_table;
    size_t depth;
  };

  void step(char c) {
    if (c == '"' || c == '\'') {
      skip_string(c);
    } else if (c == '#') {
      at_ = std::min(text_.find('\n', at_), text_.size()) - 1;
    } else if (c == '\n' && open_.empty()) {
      position_ = Position::kKey;
      depth_ = header_depth_;
    } else if (c == '.' && position_ != Position::kValue) {
      descend();
    } else if (position_ == Position::kHeader) {
      if (c == ']') header_depth_ = depth_;
    } else if (c == '[' && position_ == Position::kKey && open_.empty()) {
      position_ = Position::kHeader;
      depth_ = 0;
      descend();
    } else if (c == '=' && position_ == Position::kKey) {
      position_ = Position::kValue;
      descend();
    } else if (c == '[' || c == '{') {
      open_.push_back({c == '{', depth_});
      begin_item();
    } else if (c == ',' && !open_.empty()) {
      begin_item();
    } else if ((c == ']' || c == '}') && !open_.empty()) {
      open_.pop_back();
      position_ = Position::kValue;
    }
  }

  void descend() {
    ++depth_;
    ++values_;
  }

  // Starts an item of the innermost array or inline table. In a table, the key adds the level.
  void begin_item() {
    const Open& inner = open_.back();
    depth_ = std::max(inner.depth, open_.size());
    position_ = inner.is_table ? Position::kKey : Position::kValue;
    if (!inner.is_table) descend();
  }

  // Advances to the string's last character.
  void skip_string(char quote) {
    const std::string three(3, quote);
    const size_t quotes = text_.substr(at_).starts_with(three) ? 3 : 1;
    const std::string_view end(three.data(), quotes);
    at_ += quotes;
    while (at_ < text_.size() && !text_.substr(at_).starts_with(end)) {
      at_ += quote == '"' && text_[at_] == '\\' ? 2 : 1;
    }
    at_ += quotes - 1;
    // A string of several lines may end in two quotes of its own.
    for (size_t own = 1; own < quotes && at_ + 1 < text_.size() && text_[at_ + 1] == quote; ++own) {
      ++at_;
    }
  }

  [[nodiscard]] TomlError fault(std::string why) const {
    return {static_cast<size_t>(std::ranges::count(text_.substr(0, at_), '\n')) + 1,
            std::move(why)};
  }

  std::string_view text_;
  size_t at_ = 0;
  Position position_ = Position::kKey;
  std::vector<Open> open_;
  size_t header_depth_ = 0;
  size_t depth_ = 0;
  size_t values_ = 0;
};

}  // namespace

std::variant<toml::table, TomlError> parse_toml(std::string_view text) {
  if (std::optional<TomlError> fault = TomlScanner(text).scan()) return std::move(*fault);
  // The packaged toml++ reports by exception; it ends here.
  try {
    return toml::parse(text);
  } catch (const toml::parse_error& error) {
    return TomlError{error.source().begin.line, std::string(error.description())};
  }
}

}  // namespace strata::codec
