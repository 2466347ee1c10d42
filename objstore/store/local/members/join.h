// Join: backfills one drive with the rows and blobs that it should hold, while the store serves.
//
// The drive is given every change from before the join begins, so there is a sequence S0 behind
// which it misses nothing. All that has ended up to S0 is then compared, key by key, with the
// drives that serve, in steps:
//   - a row or blob that the drive lacks, or has from before S0 in another version, is copied,
//     unless a change since S0 deleted it here (the drive remembers those in kGone);
//   - one that it has from before S0 and that nobody else has, by walk and by look-up, is removed.
// Whatever a change since S0 wrote is left alone: the stream of changes ends with the truth. What
// is compared and written is decided on the drive's own writing thread, between changes. A join
// that is cut short begins again, and finds most of it done.
//
// For a returning drive whose own state is consistent, only the keys in the change logs are
// compared, if all logs reach back far enough (changed_keys.h).
//
// Thread rule: one thread at a time, one that may block; percent() from any thread.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "objstore/store/local/core.h"
#include "objstore/store/local/members/changed_keys.h"

namespace strata::store::local {

// One step looks at this many keys at most, and copies at most about so many bytes of small things
// or of one blob's file.
inline constexpr size_t kJoinKeysMax = 4096;
inline constexpr size_t kJoinBytesMax = 1 * kMiB;
inline constexpr size_t kJoinFileBytesMax = 16 * kMiB;
inline constexpr size_t kJoinItemsMax = 512;

class Join {
 public:
  // for_next: backfill the drive's share after the current move, instead of its present share. The
  // view must already send it changes; from now on it keeps tombstones. agreed: the last sequence
  // at which the drive was consistent with the others.
  [[nodiscard]] static Result<std::unique_ptr<Join>> begin(
      Core& core, size_t instance, bool for_next, std::optional<uint64_t> agreed = std::nullopt);

  struct StepResult {
    bool complete = false;
    uint64_t bytes = 0;
  };
  // kIo when the drive, or too many of the others, are out of service.
  [[nodiscard]] Result<StepResult> step();

  [[nodiscard]] size_t instance() const noexcept { return instance_; }
  // Changes up to this one may be missing in the drive's log.
  [[nodiscard]] uint64_t begun_at() const noexcept { return begun_at_; }
  [[nodiscard]] uint32_t percent() const noexcept { return percent_.load(); }
  [[nodiscard]] uint64_t changed() const noexcept { return changed_.load(); }
  [[nodiscard]] uint64_t compared() const noexcept { return keys_seen_; }

 private:
  // The copy or removal planned for one key.
  struct Item {
    std::string key;
    std::string record;  // as on the drives that serve; empty: nobody has it
    std::string small;   // the record in kData of a blob that lives in the index
    drive::BlobName blob;
    bool has_file = false;                        // its file has been copied
    std::shared_ptr<io::SpaceHold> space_hold{};  // for `small`
  };
  // One key as it is on every drive that was asked.
  struct Seen {
    std::string key;
    uint64_t number = 0;  // of keys seen before it
    std::optional<std::string> here;
    std::vector<std::pair<size_t, std::string>> there;  // by instance, among the drives that serve
  };
  struct Apply;
  // A blob file being copied.
  struct Copying {
    struct Source {
      size_t instance;
      drive::BlobFileReader reader;
    };
    Item item;
    uint64_t number = 0;          // of keys seen before it
    std::vector<Source> sources;  // the first one supplies
    Status unread;                // of a source that could not be read, and may have a good copy
    size_t failures = 0;          // of one source after another at the same block
    std::optional<drive::BlobCopy> copy;
  };

  Join(Core& core, size_t instance, bool for_next, uint64_t begun_at,
       std::optional<uint64_t> agreed);
  // The serving drives, except unreadable ones that are not needed.
  [[nodiscard]] Result<std::vector<size_t>> sources() const;
  // Returns the outcome of a read of this drive's index, and remembers a failure.
  [[nodiscard]] Status blame(size_t instance, Status read);
  [[nodiscard]] Result<std::optional<std::string>> look_up(size_t instance, const std::string& key);
  [[nodiscard]] Status look_up_there(const std::vector<size_t>& sources, Seen& seen);
  [[nodiscard]] bool wants(uint64_t placement) const;
  // The next keys that differ; leaves from_ behind the last one looked at.
  [[nodiscard]] Result<std::vector<Seen>> gather(const std::vector<size_t>& sources);
  [[nodiscard]] Result<std::vector<Seen>> gather_changed(const std::vector<size_t>& sources);
  // Once, before the first key.
  [[nodiscard]] Status read_logs(const std::vector<size_t>& sources);
  [[nodiscard]] bool needs_damaged_row(const Seen& seen) const;
  [[nodiscard]] Status decide_row(const Seen& seen, std::vector<Item>& items) const;
  [[nodiscard]] Status decide_blob(const Seen& seen, std::vector<Item>& items);
  // kBusy when there are too many open files for it.
  [[nodiscard]] Status begin_file(Item item, uint64_t number, const std::vector<size_t>& from);
  [[nodiscard]] Status copy_small(const std::vector<size_t>& from, Item& item);
  // Copies the next piece of the current file. True when the item is ready to apply.
  [[nodiscard]] Result<bool> copy_on();
  [[nodiscard]] Result<StepResult> step_of_copy();
  [[nodiscard]] Result<StepResult> step_of_keys();
  void report_bad_source(size_t source, const drive::BlobName& blob, const Error& error) const;
  [[nodiscard]] Status apply(std::vector<Item> items);
  void note_progress(const std::vector<size_t>& sources);

  Core& core_;
  const size_t instance_;
  const bool for_next_;
  const uint64_t begun_at_;
  std::optional<uint64_t> agreed_;      // null when the logs have been read, or say nothing
  std::optional<ChangedKeys> changes_;  // only these keys are compared; null: all
  std::vector<size_t> failed_;          // sources whose index could not be read, the latest first
  drive::Table table_ = drive::Table::kBlobs;
  std::string from_;  // the first key not looked at yet
  bool table_done_ = false;
  std::unique_ptr<Copying> copying_;  // null when no file is in progress
  uint64_t bytes_ = 0;                // read and written in this step
  uint64_t keys_seen_ = 0;
  std::atomic<uint32_t> percent_{0};
  std::atomic<uint64_t> changed_{0};
};

}  // namespace strata::store::local
