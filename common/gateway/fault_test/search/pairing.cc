// Takes out what the good runs have in common, one level of forms after the other.
#include "common/gateway/fault_test/search/pairing.h"

#include <algorithm>
#include <map>
#include <numeric>

#include "common/auth/access/pattern.h"

namespace strata::fault_test {
namespace {

constexpr size_t kFormGlobBytesMax = 1024;
constexpr size_t kFormGlobsMax = 100'000;  // tried at one level

using ByForm = std::multimap<std::string_view, size_t>;

std::vector<size_t> all_indexes(const std::vector<Forms>& things) {
  std::vector<size_t> indexes(things.size());
  std::iota(indexes.begin(), indexes.end(), size_t{0});
  return indexes;
}

// Moves the things that all good runs have equally often from `unstable` to `expected`.
void expect_common(const std::vector<const std::vector<Forms>*>& good, size_t level, Pairing& out) {
  std::map<std::string_view, std::vector<size_t>> counts;
  for (size_t run = 0; run < good.size(); ++run) {
    for (const size_t index : out.unstable[run]) {
      ++counts.try_emplace((*good[run])[index][level], good.size()).first->second[run];
    }
  }
  for (size_t run = 0; run < good.size(); ++run) {
    std::vector<size_t> left;
    for (const size_t index : out.unstable[run]) {
      const std::vector<size_t>& each = counts.at((*good[run])[index][level]);
      if (std::ranges::min(each) != std::ranges::max(each)) {
        left.push_back(index);
      } else if (run == 0) {
        out.expected.push_back({index, level});
      }
    }
    out.unstable[run] = std::move(left);
  }
}

// Otherwise a * could stand for a whole record of JSON or CSV.
size_t field_ends_in(std::string_view form) {
  return static_cast<size_t>(std::ranges::count_if(form, [](char c) {
    return std::string_view(" \t\n,;|\"<").find(c) != std::string_view::npos;
  }));
}

// A random word may happen to have no digit, and is then not masked.
ByForm::iterator find_by_glob(ByForm& offered, std::string_view form, size_t& tried) {
  if (form.size() > kFormGlobBytesMax || form.find('*') == form.npos) return offered.end();
  const size_t fields = field_ends_in(form);
  for (auto one = offered.begin(); one != offered.end() && ++tried <= kFormGlobsMax; ++one) {
    if (one->first.size() <= kFormGlobBytesMax && field_ends_in(one->first) == fields &&
        access::glob_matches(form, one->first)) {
      return one;
    }
  }
  return offered.end();
}

void find_expected(const std::vector<Forms>& good, const std::vector<Forms>& run, size_t level,
                   Pairing& out) {
  ByForm offered;
  for (const size_t index : out.extra) offered.emplace(run[index][level], index);
  size_t globs = 0;
  for (const bool by_glob : {false, true}) {
    for (Pairing::Expected& one : out.expected) {
      if (one.level != level || one.found || (by_glob && level == 0)) continue;
      const std::string_view form = good[one.index][level];
      const auto match = by_glob ? find_by_glob(offered, form, globs) : offered.find(form);
      one.found = match != offered.end();
      if (one.found) offered.erase(match);
    }
  }
  out.extra.clear();
  for (const auto& [form, index] : offered) out.extra.push_back(index);
  std::ranges::sort(out.extra);
}

}  // namespace

Pairing pair_up(const std::vector<const std::vector<Forms>*>& good, const std::vector<Forms>& run) {
  Pairing out;
  out.extra = all_indexes(run);
  for (const std::vector<Forms>* const one : good) out.unstable.push_back(all_indexes(*one));
  const std::vector<Forms>& first = *good.front();
  for (size_t level = 0; !out.unstable.front().empty() && level < first.front().size(); ++level) {
    expect_common(good, level, out);
    find_expected(first, run, level, out);
  }
  return out;
}

}  // namespace strata::fault_test
