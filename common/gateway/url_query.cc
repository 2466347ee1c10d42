// Drops duplicates of unknown query parameters.
#include "common/gateway/url_query.h"

#include <algorithm>
#include <set>
#include <string>

#include "common/base/codec/text.h"
#include "common/base/parse.h"

namespace strata::gateway {
namespace {

std::string without_unknown_repeats(std::string_view query, IsKnownName known) {
  std::string kept;
  std::set<std::string> seen;
  while (!query.empty()) {
    const std::string_view piece = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(piece.size() + 1, query.size()));
    const auto name = codec::uri_decode(piece.substr(0, piece.find('=')), true);
    if (name && !seen.insert(*name).second) {
      const std::string lower = ascii_lower(*name);
      if (!lower.starts_with("x-") && !lower.starts_with("if") && !known(*name)) continue;
    }
    kept.append(piece).push_back('&');
  }
  return kept;
}

}  // namespace

Result<Parameters> parse_url_query(std::string_view raw_query, IsKnownName known,
                                   std::string_view list) {
  Result<Parameters> parsed = Parameters::parse(raw_query, list);
  if (!parsed.ok() && parsed.error().reason != kBadQueryReason) {
    parsed = Parameters::parse(without_unknown_repeats(raw_query, known), list);
  }
  return parsed;
}

bool has_word_any_case(std::string_view words, std::string_view name) noexcept {
  while (!words.empty()) {
    const std::string_view word = words.substr(0, words.find(' '));
    if (ascii_iequals(word, name)) return true;
    words.remove_prefix(std::min(word.size() + 1, words.size()));
  }
  return false;
}

}  // namespace strata::gateway
