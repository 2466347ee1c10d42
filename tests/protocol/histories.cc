// protocol_histories COUNT SEED: prints COUNT histories of each kind, with what the model expects
// of each event. One begins with "store DRIVES COPIES" and ends with an empty line.
#include <fmt/format.h>

#include "common/base/parse.h"
#include "tests/protocol/search.h"

namespace strata::protocol_model {
namespace {

struct Kind {
  Shape shape;
  Budget budget;
};

constexpr Budget kKilledStarts{.starts = 2, .writes = 1, .faults = 1};
constexpr Budget kKilledCommands{.starts = 1, .writes = 1, .faults = 1, .commands = 1};
constexpr Budget kOutages{.starts = 1, .writes = 1, .outages = 2, .returns = 1, .commands = 1};
constexpr Budget kRefills{.starts = 2, .writes = 1, .returns = 1, .lost_indexes = 1};
constexpr Budget kRestores{.starts = 2, .writes = 2, .restores = 1};
constexpr Budget kLiveBackups{
    .starts = 1, .writes = 1, .outages = 1, .returns = 1, .restores = 1, .live = 1};
constexpr Budget kLosses{.starts = 2, .writes = 1, .outages = 1, .returns = 1, .losses = 1};
constexpr Budget kAcceptedCopies{.starts = 2, .writes = 1, .restores = 1, .losses = 1};

constexpr auto kKinds = std::to_array<Kind>({{{1, 1, 1}, kKilledCommands},
                                             {{2, 2, 1}, kKilledCommands},
                                             {{3, 3, 1}, kKilledCommands},
                                             {{2, 2, 1}, kOutages},
                                             {{3, 3, 1}, kOutages},
                                             {{3, 2, 1}, kOutages},
                                             {{2, 2, 0}, kRefills},
                                             {{4, 4, 0}, kRefills},
                                             {{2, 2, 0}, kRestores},
                                             {{3, 3, 0}, kRestores},
                                             {{3, 3, 0}, kLiveBackups},
                                             {{3, 3, 0}, kLosses},
                                             {{3, 3, 0}, kAcceptedCopies},
                                             {{4, 3, 0}, kKilledStarts},
                                             {{5, 5, 0}, kKilledStarts}});

}  // namespace
}  // namespace strata::protocol_model

int main(int count, char** arguments) {
  using namespace strata;
  const auto samples = count == 3 ? parse_u64(arguments[1]) : std::nullopt;
  const auto seed = count == 3 ? parse_u64(arguments[2]) : std::nullopt;
  if (!samples || !seed) {
    fmt::print(stderr, "usage: protocol_histories COUNT SEED\n");
    return 2;
  }
  for (const auto& [shape, budget] : protocol_model::kKinds) {
    for (const std::string& history : search(shape, budget, *samples, *seed).samples) {
      fmt::print("store {} {}\n{}\n", shape.drives, shape.replicas, history);
    }
  }
  return 0;
}
