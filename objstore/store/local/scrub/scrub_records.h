// RecordVerifier: the part of the scrub that compares the replicas of one record, and repairs bad,
// stale and missing ones.
//
// A drive may lack a record because it was deleted, which its log shows if it reaches back far
// enough. If no log decides, a record that at least half of its drives have is copied to the
// others. One with fewer copies is reported and left alone.
//
// Thread rule: one thread, which may block.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "objstore/store/local/core.h"
#include "objstore/store/local/healer.h"
#include "objstore/store/local/scrub/scrub_counts.h"
#include "objstore/store/local/scrub/union_walk.h"

namespace strata::store::local {

// Gives the target the blob's bytes again, from whichever other drive has a good copy; may take
// long. observed_at: as in RecordRepair.
[[nodiscard]] Status copy_data(Core& core, const drive::BlobName& name, uint64_t placement,
                               size_t target, uint64_t observed_at);

class RecordVerifier {
 public:
  RecordVerifier(Core& core, std::shared_ptr<ScrubCounts> counts)
      : core_(core), counts_(std::move(counts)) {}

  // Each gets every drive's copy as a walk found it, repairs what it can and counts.
  void row(const std::string& key, const std::vector<HeldCopy>& copies);
  void blob(const std::string& key, const std::vector<HeldCopy>& copies);
  void log_entry(const std::string& key, const std::vector<HeldCopy>& copies);
  void dropped(const std::string& key, const std::vector<HeldCopy>& copies);
  void meta_record(const std::string& name, const std::vector<HeldCopy>& copies);

 private:
  // What a row's or a blob's record says of itself.
  struct RecordInfo {
    uint64_t sequence = 0;
    uint64_t placement = 0;
  };
  // A copy on a drive that should have one.
  struct ObservedCopy {
    size_t member = 0;
    std::string raw;                 // raw_record
    std::optional<RecordInfo> info;  // of a good copy
    std::optional<Error> error;      // of a bad one; neither: there is none
  };
  [[nodiscard]] Result<RecordInfo> info_of(drive::Table table, std::string_view key,
                                           std::string_view record) const;
  [[nodiscard]] ObservedCopy read(size_t member, drive::Table table, const std::string& key) const;
  void owned(drive::Table table, const std::string& key, const std::vector<HeldCopy>& copies);
  void settle(drive::Table table, const std::string& key, uint64_t placement);
  void settle_missing(drive::Table table, const std::string& key,
                      const std::vector<ObservedCopy>& all, const ObservedCopy& truth,
                      uint64_t observed_at);
  void put(drive::Table table, const std::string& key, const ObservedCopy& target,
           const ObservedCopy& truth, uint64_t observed_at);
  void copy_blob(const std::string& key, size_t target, const ObservedCopy& truth,
                 uint64_t observed_at);
  // The copies that do not decode; `decode` gives a status for a record.
  template <typename Decode>
  [[nodiscard]] std::vector<BadCopy> bad_of(const std::vector<HeldCopy>& copies, Decode decode);
  void repair_from(drive::Table table, const std::string& key, const std::vector<BadCopy>& bad,
                   const std::optional<std::string>& good, std::string_view kind);

  Core& core_;
  std::shared_ptr<ScrubCounts> counts_;
};

// Does the repair, and counts and logs how it went.
void repair_and_count(Core& core, ScrubCounts& counts, struct RecordRepair repair,
                      std::string_view kind);

}  // namespace strata::store::local
