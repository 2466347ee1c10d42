// Ranks moments by how often their like has come up.
#include "blockdev/crash_test/model/rarity.h"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <unordered_map>

#include "common/base/fault_sampling.h"
#include "common/base/strings.h"

namespace strata::crash_test {

std::string without_numbers(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto length = std::ranges::find_if_not(text, is_alphanumeric) - text.begin();
    const std::string_view word = text.substr(0, std::max<size_t>(1, static_cast<size_t>(length)));
    out += std::ranges::any_of(word, is_digit) ? "#" : word;
    text.remove_prefix(word.size());
  }
  return out;
}

std::vector<size_t> rarest_first(std::span<const Likeness> moments, uint64_t seed) {
  constexpr uint64_t kSuspectWeight = 4;
  std::vector<size_t> order(moments.size());
  std::iota(order.begin(), order.end(), size_t{0});
  // Not std::shuffle, whose result differs between libraries.
  for (size_t left = order.size(); left > 1; --left) {
    std::swap(order[left - 1], order[mix_bits(mix_bits(seed) + left) % left]);
  }
  struct Sort {
    uint64_t size = 0;
    uint64_t taken = 0;
    uint64_t number = 0;  // among the sorts with its coarse hash, from 1
  };
  std::unordered_map<uint64_t, Sort> sorts;
  for (const Likeness& moment : moments) ++sorts[moment.fine].size;
  std::unordered_map<uint64_t, uint64_t> sorts_by_coarse;
  std::vector<std::tuple<uint64_t, uint64_t>> ranks(moments.size());
  for (const size_t index : order) {
    const Likeness& moment = moments[index];
    Sort& sort = sorts[moment.fine];
    if (++sort.taken == 1) sort.number = ++sorts_by_coarse[moment.coarse];
    const uint64_t rank = sort.taken * sort.taken * sort.number;
    ranks[index] = {moment.suspect ? rank : rank * kSuspectWeight, sort.size};
  }
  std::ranges::stable_sort(order, {}, [&ranks](size_t index) { return ranks[index]; });
  return order;
}

}  // namespace strata::crash_test
