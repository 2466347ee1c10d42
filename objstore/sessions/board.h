// Board: small records that change by compare-and-swap. A server that has its store to itself keeps
// them in memory; servers that share a store keep them there.
//
// Thread rule: any loop.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/io/clock.h"
#include "objstore/replica/store.h"

namespace strata::sessions {

// By the board's clock. Only differences mean something.
using Moment = std::chrono::nanoseconds;

// How often a change is tried again that another one got ahead of.
inline constexpr int kSwapsMax = 50;

struct Record {
  std::string name;
  Moment written{};
  std::string text;
  replica::Sequence version;
};

class Board {
 public:
  virtual ~Board() = default;

  [[nodiscard]] virtual bool is_shared() const noexcept = 0;
  [[nodiscard]] virtual Moment now() const = 0;

  [[nodiscard]] virtual async::Task<Result<std::optional<Record>>> find(std::string name) = 0;
  // Those whose names begin so, by name; replica::kScanRowsMax at most.
  [[nodiscard]] virtual async::Task<Result<std::vector<Record>>> list(std::string prefix) = 0;
  // Writes the record with the time of now, or without a text removes it. False, and nothing is
  // changed, if it is no longer as `seen`.
  [[nodiscard]] virtual async::Task<Result<bool>> swap(std::string name, std::optional<Record> seen,
                                                       std::optional<std::string> text) = 0;

  // Whatever the record was. kBusy if others keep changing it.
  [[nodiscard]] async::Task<Status> set(std::string name, std::optional<std::string> text);
  // Of those whose names begin so, removes the ones that were not written for `age`, and all but
  // the `count` that were written last.
  [[nodiscard]] async::Task<Status> trim(std::string prefix, Moment age, size_t count);
};

// The arguments outlive the board.
[[nodiscard]] std::unique_ptr<Board> board_in_memory(const io::Clock& clock);
// In the store if other servers share it, else in memory.
[[nodiscard]] std::unique_ptr<Board> board_for(replica::Store& store, const io::Clock& clock);

// After kSwapsMax.
[[nodiscard]] Error too_many_swaps();

}  // namespace strata::sessions
