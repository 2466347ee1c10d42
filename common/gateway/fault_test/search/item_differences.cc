// Compares one object, file or output with the same of the good runs.
#include <fmt/format.h>

#include <algorithm>

#include "common/base/parse.h"
#include "common/base/plural.h"
#include "common/base/strings.h"
#include "common/gateway/fault_test/search/differences.h"
#include "common/gateway/fault_test/search/text_forms.h"

namespace strata::fault_test {
namespace {

using GoodItems = std::vector<const Change*>;

constexpr size_t kNoNumbersLevel = 3;  // of line_forms()
constexpr size_t kContrastContextBytes = 30;
// Of content that varies, only a loss of more than half counts, and of a few bytes only all.
constexpr uint64_t kShrinkSlackBytes = 16;
// Good runs hardly measure so many seconds or tries, and all the same number.
constexpr uint64_t kUnmeasuredNumberMin = 10;

template <typename Get>
bool all_agree(const GoodItems& good, const Get& get) {
  const auto first = get(*good.front());
  return std::ranges::all_of(good, [&](const Change* one) { return get(*one) == first; });
}

bool has_text(const Change* change) {
  return !change->item.text.empty() || change->item.bytes == 0;
}

std::vector<Forms> line_forms(std::string_view text, bool after_last_bar) {
  const ShownOutput shown = shown_output(text);
  std::vector<Forms> lines;
  for (size_t i = after_last_bar ? shown.last_bar.value_or(0) : 0; i < shown.lines.size(); ++i) {
    const std::string& line = shown.lines[i];
    lines.push_back({masked(line, Mask::kTimings), masked(line, Mask::kIds),
                     masked(line, Mask::kGenerated), masked(line, Mask::kNumbers), ""});
  }
  return lines;
}

// Pairs the forms that `get` gives for each item.
template <typename Get>
Pairing pair_parts(const GoodItems& good, const std::vector<Forms>& run, const Get& get) {
  std::vector<std::vector<Forms>> parts(good.size());
  std::vector<const std::vector<Forms>*> pointers(good.size());
  for (size_t i = 0; i < good.size(); ++i) {
    parts[i] = get(good[i]->item.text);
    pointers[i] = &parts[i];
  }
  return pair_up(pointers, run);
}

std::string lines_text(const std::vector<std::string_view>& lines) {
  return excerpt(lines.front()) +
         (lines.size() > 1 ? " and " + count_of(lines.size() - 1, "more line") : "");
}

// In any order, since threads print as they finish.
void add_line_differences(const GoodItems& good, const Item& item, const Leeway& leeway,
                          Differences& out) {
  // A display of progress may have many lines, and prints them more often in a longer run.
  const auto has_bar = [](const Item& one) { return shown_output(one.text).last_bar.has_value(); };
  const bool shows_progress = std::ranges::all_of(good, has_bar, &Change::item);
  const auto forms = [=](std::string_view text) { return line_forms(text, shows_progress); };
  const std::vector<Forms> lines = forms(item.text);
  const std::vector<Forms> expected = forms(good.front()->item.text);
  const Pairing pairing = pair_parts(good, lines, forms);
  const std::string label = label_of(item);
  if (shows_progress) out.varying.insert(label + " up to its last progress bar");
  std::vector<std::string_view> missing;
  for (const Pairing::Expected& one : pairing.expected) {
    const std::string& line = expected[one.index].front();
    if (!one.found) missing.emplace_back(line);
    if (one.level > 0) out.varying.insert("parts of " + label);
    if (one.level < kNoNumbersLevel &&
        std::ranges::any_of(expected[one.index][one.level], is_alphanumeric))
      ++out.compared;
  }
  if (!missing.empty()) out.wrong.push_back(label + " lacks " + lines_text(missing));
  if (std::ranges::any_of(pairing.unstable, [](const auto& left) { return !left.empty(); })) {
    out.varying.insert("parts of " + label);
    return;
  }
  if (pairing.extra.empty()) return;
  std::vector<std::string_view> extra;
  extra.reserve(pairing.extra.size());
  for (const size_t index : pairing.extra) extra.emplace_back(lines[index].front());
  // A warning may come with a stack trace, and with the lines of the step that is repeated.
  if (missing.empty() && (has_bar(item) || std::ranges::any_of(extra, mentions_trouble))) {
    out.harmless.insert(label + " has more lines, about errors, retries or progress");
  } else if (missing.empty() && leeway.logs_again) {
    out.harmless.insert(label + " has more lines, after a second delivery or a restart");
  } else {
    out.wrong.push_back(label + " has " + lines_text(extra) + (missing.empty() ? " too" : ""));
  }
}

// For content that varies: whether it is as the good runs have it, as far as they agree.
bool resembles(const GoodItems& good, const Change& run, Differences& out) {
  const auto outline = [](std::string_view text) {
    return std::vector<Forms>{{std::string(text), masked(text, Mask::kStamps),
                               masked(text, Mask::kIds), masked(text, Mask::kGenerated)}};
  };
  if (std::ranges::all_of(good, has_text)) {
    const Pairing pairing = pair_parts(good, outline(run.item.text), outline);
    const std::string fixed =
        pairing.expected.empty()
            ? ""
            : outline(good.front()->item.text).front()[pairing.expected.front().level];
    const bool fits = has_text(&run) || good.front()->item.bytes < kItemTextBytesMax / 2;
    if (fits && std::ranges::any_of(fixed, is_alphanumeric)) {
      out.varying.insert("times and ids in " + label_of(run.item));
      ++out.compared;
      return pairing.expected.front().found;
    }
  }
  out.varying.insert("the content of " + label_of(run.item));
  const uint64_t enough = run.item.bytes == 0 ? 0 : 2 * run.item.bytes + kShrinkSlackBytes;
  return std::ranges::any_of(good, [&](const Change* one) { return one->item.bytes <= enough; });
}

// For texts that differ only in what looks like timings: "seconds": 1800 may be a customer's.
bool differs_in_stored_number(std::string_view text, std::string_view good) {
  auto at = static_cast<size_t>(std::ranges::mismatch(good, text).in1 - good.begin());
  while (at > 0 && (is_digit(good[at - 1]) || good[at - 1] == '.')) --at;
  const size_t end = std::min(good.find_first_not_of("0123456789", at), good.size());
  const std::string name =
      ascii_lower(good.substr(0, good.substr(0, at).find_last_not_of("\":= ") + 1));
  if (name.ends_with("ms") || trim(good.substr(end)).starts_with("ms")) return false;
  return parse_u64(good.substr(at, end - at)).value_or(0) >= kUnmeasuredNumberMin;
}

// Such as the list of the messages that a consumer has seen.
bool differs_only_in_order(const GoodItems& good, const Change& run) {
  if (run.item.text.empty() || !std::ranges::all_of(good, has_text)) return false;
  for (const Mask mask : {Mask::kStamps, Mask::kIds, Mask::kGenerated}) {
    const auto form = [mask](const Change& one) { return masked(one.item.text, mask); };
    if (!all_agree(good, form)) continue;
    return has_same_words(run.item.text, good.front()->item.text) ||
           (form(run) != form(*good.front()) && has_same_words(form(run), form(*good.front())));
  }
  return false;
}

void add_content_differences(const GoodItems& good, const Change& run, const Leeway& leeway,
                             Differences& out) {
  const Change& first = *good.front();
  const bool is_stable = all_agree(good, [](const Change& one) { return one.content; });
  const bool is_copy =
      !first.source.empty() && all_agree(good, [](const Change& one) { return one.source; });
  bool is_right = is_stable && run.content == first.content;
  if (is_copy) {
    is_right = run.source == first.source || run.item.digest == first.item.digest;
  } else if (!is_right && is_log(run.item) && has_text(&run) &&
             std::ranges::all_of(good, has_text)) {
    add_line_differences(good, run.item, leeway, out);
    return;
  } else if (!is_stable) {
    is_right = resembles(good, run, out);
  } else if (is_right && run.item.digest != first.item.digest) {
    is_right = !all_agree(good, [](const Change& one) { return one.item.digest; }) ||
               !differs_in_stored_number(run.item.text, first.item.text);
    if (is_right) out.harmless.insert(run.shape + " differs in a duration or a count of tries");
  }
  if ((is_copy || is_stable) && (first.item.bytes > 0 || !is_log(first.item))) ++out.compared;
  if (is_right) return;
  if (leeway.reordered && !is_copy && differs_only_in_order(good, run)) {
    out.harmless.insert(run.shape + " has its words in another order, as the messages came");
    return;
  }
  out.wrong.push_back(fmt::format("{} has {}{}", label_of(run.item),
                                  content_contrast(run.item, first.item),
                                  is_copy ? "; it should equal " + first.source : ""));
}

}  // namespace

std::string content_contrast(const Item& item, const Item& good) {
  if (item.text.empty() || good.text.empty()) {
    if (item.bytes == good.bytes) return "other content of the same size";
    return fmt::format("{}, not {}", count_of(item.bytes, "byte"), good.bytes);
  }
  const auto equal =
      static_cast<size_t>(std::ranges::mismatch(item.text, good.text).in1 - item.text.begin());
  const auto show = [equal](const std::string& text) {
    if (equal <= 2 * kContrastContextBytes) return excerpt(text);
    return excerpt("..." + text.substr(equal - kContrastContextBytes));
  };
  return fmt::format("{}, not {}", show(item.text), show(good.text));
}

void add_item_differences(const std::vector<const Change*>& good, const Change& run,
                          const Leeway& leeway, Differences& out) {
  add_content_differences(good, run, leeway, out);
  std::set<std::string> names;
  for (const Change* const one : {good.front(), &run}) {
    for (const auto& [name, value] : one->item.metadata) names.insert(name);
  }
  for (const std::string& name : names) {
    const auto value = [&name](const Change& one) -> std::optional<std::string> {
      const auto found = one.item.metadata.find(name);
      if (found == one.item.metadata.end()) return std::nullopt;
      return found->second;
    };
    const std::optional<std::string> expected = value(*good.front());
    const std::optional<std::string> actual = value(run);
    if (!all_agree(good, value)) {
      out.varying.insert(fmt::format("{} of {}", name, run.shape));
    } else if (actual != expected) {
      out.wrong.push_back(fmt::format("{}: {} is {}, not {}", label_of(run.item), name,
                                      actual ? excerpt(*actual) : "unset",
                                      expected ? excerpt(*expected) : "unset"));
    }
  }
}

}  // namespace strata::fault_test
