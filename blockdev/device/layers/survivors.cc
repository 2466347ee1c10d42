// choose_survivors(): the seeded choice of kept, torn and dropped writes.
#include "blockdev/device/layers/survivors.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/fault_sampling.h"

namespace strata::layers {
namespace {

// In per cent. Some bugs need nearly everything lost, and some a single write.
constexpr auto kSurvivingShares = std::to_array<uint64_t>({10, 50, 50, 90, 98});
constexpr auto kTornShares = std::to_array<uint64_t>({0, 10, 25, 50});

class Draws {
 public:
  explicit Draws(uint64_t seed) noexcept : state_(mix_bits(seed)) {}
  uint64_t below(uint64_t bound) noexcept { return mix_bits(state_++) % bound; }

 private:
  uint64_t state_;
};

// Divides the write at some sector boundaries and keeps every other part.
void keep_parts(size_t index, const UnflushedWrite& write, uint64_t sector_bytes, Draws& draws,
                std::vector<Survivor>& out) {
  const uint64_t end = write.offset + write.length;
  const uint64_t first = write.offset / sector_bytes;
  const uint64_t boundaries = (end - 1) / sector_bytes - first;
  std::vector<uint64_t> edges = {write.offset, end};
  const uint64_t tears = draws.below(2) == 0 ? 1 : 1 + draws.below(2 * kSurvivorsPerWriteMax - 1);
  for (uint64_t tear = 0; tear < tears; ++tear) {
    edges.push_back((first + 1 + draws.below(boundaries)) * sector_bytes);
  }
  std::ranges::sort(edges);
  edges.erase(std::unique(edges.begin(), edges.end()), edges.end());
  for (size_t part = draws.below(2); part + 1 < edges.size(); part += 2) {
    out.push_back({index, edges[part], edges[part + 1] - edges[part]});
  }
}

}  // namespace

std::vector<Survivor> choose_survivors(std::span<const UnflushedWrite> writes,
                                       const SurvivalRule& rule) {
  Draws draws(rule.seed);
  const uint64_t surviving = kSurvivingShares.at(draws.below(kSurvivingShares.size()));
  const uint64_t torn = kTornShares.at(draws.below(kTornShares.size()));
  std::vector<Survivor> out;
  for (size_t index = 0; index < writes.size(); ++index) {
    const UnflushedWrite& write = writes[index];
    const bool certain = write.durable || rule.keep == Keep::kAll;
    if (!certain && (rule.keep == Keep::kNone || draws.below(100) >= surviving)) continue;
    const bool can_tear =
        write.offset / rule.sector_bytes != (write.offset + write.length - 1) / rule.sector_bytes;
    if (!certain && can_tear && draws.below(100) < torn) {
      keep_parts(index, write, rule.sector_bytes, draws, out);
    } else {
      out.push_back({index, write.offset, write.length});
    }
  }
  return out;
}

Status check_sector_bytes(uint64_t bytes) {
  if (bytes == 512 || bytes == 4096) return {};
  return Error(Code::kInvalidArgument,
               fmt::format("writes tear at sectors of 512 or 4096 bytes, not {}", bytes));
}

}  // namespace strata::layers
