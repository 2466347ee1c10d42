// Collector: mark-and-sweep garbage collection of the chunks in a repository.
//
// A pass takes a collect claim, marks the chunks of every manifest (including those in the claims
// of lazily restored volumes), looks up each known snapshot that the listing omitted, and removes
// the unmarked chunks. It aborts if a manifest is unreadable or was not listed, a snapshot begins,
// or the backend fails. An abort or crash is safe at any point, since only unneeded chunks are
// removed.
//
// Thread rule: one thread at a time; every step blocks.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "blockdev/volume/snapshot/repository/chunk_store.h"
#include "blockdev/volume/snapshot/repository/claims.h"

namespace strata::repository {

// Chunks that the manifests of one backend may name together: 4 TiB of different data.
inline constexpr size_t kMarkedChunksMax = 8 * kMiB;

class Collector {
 public:
  struct Totals {
    uint64_t manifests = 0;
    uint64_t kept = 0;
    uint64_t removed = 0;
  };
  // Both outlive this.
  Collector(ChunkStore& store, Claims& claims) : store_(store), claims_(claims) {}
  ~Collector();
  Collector(const Collector&) = delete;
  Collector& operator=(const Collector&) = delete;

  // Does one bounded step of a pass: some manifests, or one page of chunks. False: the pass is
  // over. kBusy: it was aborted for another claim. After an error the next step begins a new pass.
  [[nodiscard]] Result<bool> step();
  // For the current pass, or else the last one.
  [[nodiscard]] const Totals& totals() const noexcept { return totals_; }

 private:
  enum class Phase { kIdle, kMark, kLookUp, kSweep };
  [[nodiscard]] Status begin();
  [[nodiscard]] Result<bool> run();
  [[nodiscard]] Status list_unmarked();
  [[nodiscard]] Status mark_next();
  [[nodiscard]] Status begin_look_ups();
  [[nodiscard]] Status look_up_next();
  [[nodiscard]] Result<bool> sweep_page();
  [[nodiscard]] bool marked(const ChunkId& id) const;

  ChunkStore& store_;
  Claims& claims_;
  CollectClaim claim_;
  Phase phase_ = Phase::kIdle;
  Totals totals_;
  std::vector<std::string> to_mark_;  // keys of manifests
  std::set<std::string> read_;        // those whose chunks are marked
  std::set<std::string> vanished_;    // those that were listed and then not found
  std::vector<ChunkId> marks_;        // sorted
  std::string after_;
  std::set<std::string> unlisted_;  // snapshot names still to be looked up
};

}  // namespace strata::repository
