// Splits text into lines and words, and recognises times, ids and progress bars.
#include "common/gateway/fault_test/search/text_forms.h"

#include <algorithm>

#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::fault_test {
namespace {

constexpr size_t kCountDigitsMax = 8;  // seconds since 1970 have ten
constexpr size_t kExcerptBytesMax = 72;
constexpr std::string_view kTimingUnits =
    "ns us \u00b5s ms msec millis milliseconds s sec secs second seconds min minute minutes "
    "try tries retry retries attempt attempts";

bool contains_any_of(std::string_view text, std::initializer_list<std::string_view> parts) {
  const std::string lower = ascii_lower(text);
  return std::ranges::any_of(
      parts, [&lower](std::string_view part) { return lower.find(part) != std::string::npos; });
}

// A path, a UUID or a time of day is one word. 0 if the text does not begin with a word.
size_t leading_word_bytes(std::string_view text) {
  size_t end = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (is_alphanumeric(c) || static_cast<unsigned char>(c) >= 0x80) {
      end = i + 1;
      continue;
    }
    if (i == 0) break;
    const bool in_number = is_digit(text[i - 1]) && i + 1 < text.size() && is_digit(text[i + 1]);
    const bool before_millis = c == ',' && i >= 3 && text[i - 3] == ':';
    const bool joins = std::string_view("-_.+/").find(c) != std::string_view::npos;
    if (!joins && !(in_number && (c == ':' || before_millis))) break;
  }
  return end;
}

bool is_timing_unit(std::string_view word) {
  return has_word(kTimingUnits, word) || word.ends_with("/s") || word.ends_with("/sec");
}

// The length of "1.5s", "1m3s", "20 MB/s", "2 tries" or "0:00:01" at the front of the text, or 0.
size_t leading_timing_bytes(std::string_view text, std::string_view word,
                            std::string_view word_before) {
  if (!is_digit(word.front())) return 0;
  if (word.starts_with("0:") || word.starts_with("00:")) return word.size();
  if (const size_t unit = word.find_last_of("0123456789") + 1; unit < word.size()) {
    const bool is_number = word.find_first_not_of("0123456789.hm") >= unit;
    return is_number && is_timing_unit(word.substr(unit)) ? word.size() : 0;
  }
  if (text.substr(word.size()).starts_with(' ')) {
    const std::string_view rest = text.substr(word.size() + 1);
    const std::string_view unit = rest.substr(0, leading_word_bytes(rest));
    if (is_timing_unit(unit)) return word.size() + 1 + unit.size();
  }
  const bool is_named = word_before.ends_with("_ms") ||
                        contains_any_of(word_before, {"elapsed", "duration", "latency", "seconds",
                                                      "took", "retry", "retries", "attempt"});
  return is_named ? word.size() : 0;
}

bool is_masked_word(std::string_view word, Mask mask) {
  if (mask == Mask::kTimings || std::ranges::none_of(word, is_digit)) return false;
  if (mask == Mask::kNumbers || word.starts_with("0.")) return true;
  const auto digits = static_cast<size_t>(std::ranges::find_if_not(word, is_digit) - word.begin());
  if (digits > kCountDigitsMax) return true;
  const std::string_view rest = word.substr(digits);
  if (rest.empty()) return false;
  if (mask == Mask::kStamps)
    return rest.find(':') != std::string_view::npos || std::ranges::count(rest, '-') > 1;
  return mask == Mask::kGenerated || rest.front() != '.' ||
         !std::ranges::all_of(rest.substr(1), is_digit);
}

std::vector<std::string_view> sorted_words_of(std::string_view text) {
  std::vector<std::string_view> words;
  while (!text.empty()) {
    words.push_back(text.substr(0, std::max<size_t>(leading_word_bytes(text), 1)));
    text.remove_prefix(words.back().size());
  }
  std::ranges::sort(words);
  return words;
}

std::string without_colours_and_padding(std::string_view line) {
  std::string out;
  for (size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\x1b') {
      while (i < line.size() && !is_letter(line[i])) ++i;
    } else if (line[i] != ' ' && line[i] != '\t') {
      out += line[i];
    } else if (!out.empty() && out.back() != ' ') {
      out += ' ';
    }
  }
  if (out.ends_with(' ')) out.pop_back();
  return out;
}

bool is_progress_bar(std::string_view line) {
  return line.find('%') != std::string_view::npos &&
         (contains_any_of(line, {"b/s", " eta ", "%|", "==>", "===", "###"}) ||
          ascii_lower(line).starts_with("progress"));
}

// "[2/9] a.txt" depends on which of several threads came first.
void remove_step_counter(std::string& line) {
  const size_t end = line.find_first_not_of("0123456789/ ", 1);
  if (line.starts_with('[') && end != std::string::npos && line[end] == ']' &&
      line.find('/') < end) {
    line.replace(1, end - 1, "*");
  }
}

}  // namespace

std::string masked(std::string_view text, Mask mask) {
  std::string out;
  std::string_view word_before;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, leading_word_bytes(text));
    if (word.empty()) {
      out += text.front();
      text.remove_prefix(1);
      continue;
    }
    const size_t timing = leading_timing_bytes(text, word, word_before);
    out += timing > 0 || is_masked_word(word, mask) ? std::string_view("*") : word;
    text.remove_prefix(std::max(timing, word.size()));
    word_before = word;
  }
  return out;
}

bool has_same_words(std::string_view one, std::string_view other) {
  return sorted_words_of(one) == sorted_words_of(other);
}

ShownOutput shown_output(std::string_view output) {
  ShownOutput shown;
  while (!output.empty()) {
    const bool is_ended = output.find('\n') != std::string_view::npos;
    std::string_view raw = take_until(output, '\n');
    if (is_ended && raw.ends_with('\r')) raw.remove_suffix(1);
    std::string line = without_colours_and_padding(raw.substr(raw.rfind('\r') + 1));
    if (line.find_first_not_of(".#") == std::string::npos) continue;
    if (is_progress_bar(line)) {
      shown.last_bar = shown.lines.size();
      continue;
    }
    remove_step_counter(line);
    shown.lines.push_back(std::move(line));
  }
  return shown;
}

bool mentions_trouble(std::string_view line) {
  return contains_any_of(
      line,
      {"retry",     "retrie",    "attempt",   " again",   "backoff",     "backing off", "waiting",
       "sleeping",  "resuming",  "reconnect", "warn",     "error",       "exception",   "fail",
       "timeout",   "timed out", "throttl",   "slowdown", "unavailable", "debug",       "denied",
       "forbidden", "expired",   "refused",   "conflict", "could not",   "cannot",      "unable",
       "duplicate", "already",   "skipp"});
}

std::string excerpt(std::string_view text) {
  if (text.ends_with('\n')) text.remove_suffix(1);
  std::string out = "\"";
  for (const std::string_view line : split(text.substr(0, kExcerptBytesMax), '\n')) {
    out += escape_text(line) + "\\n";
  }
  out.resize(out.size() - 2);
  return out + (text.size() > kExcerptBytesMax ? "...\"" : "\"");
}

}  // namespace strata::fault_test
