// Collects the keys named by the drives' change logs after a given sequence.
#include "objstore/store/local/members/changed_keys.h"

#include <algorithm>
#include <set>

namespace strata::store::local {

namespace {

class Gathered {
 public:
  // False if there are too many keys, or the log is damaged.
  [[nodiscard]] Result<bool> read(drive::Drive& drive, uint64_t agreed) {
    const Status read =
        drive.records().read_log(agreed, [this](const drive::LogRecord& entry) -> Status {
          if (is_too_much()) return {};
          for (const std::string& key : entry.rows) rows_.insert(key);
          for (const drive::BlobName& blob : entry.blobs) blobs_.insert(std::string(blob.id.key()));
          return {};
        });
    // Then all keys are compared.
    if (!read.ok() && read.error().code == Code::kCorrupt) {
      drive.mark_index_damaged(read.error());
      return false;
    }
    TRY(read);
    // Read the log's start afterwards, to detect entries trimmed before or during the scan.
    TRY_ASSIGN(const uint64_t log_start, drive.records().stored_log_start());
    return !is_too_much() && log_start <= agreed;
  }
  [[nodiscard]] ChangedKeys keys() const {
    return {.blobs = {blobs_.begin(), blobs_.end()}, .rows = {rows_.begin(), rows_.end()}};
  }

 private:
  [[nodiscard]] bool is_too_much() const { return rows_.size() + blobs_.size() > kChangedKeysMax; }
  std::set<std::string> rows_;
  std::set<std::string> blobs_;
};

}  // namespace

Result<std::optional<ChangedKeys>> changed_keys(Core& core, size_t instance,
                                                const std::vector<size_t>& sources,
                                                uint64_t agreed) {
  Gathered gathered;
  std::vector<size_t> instances = sources;
  instances.push_back(instance);  // keys that only this drive has must be removed
  for (const size_t one : instances) {
    TRY_ASSIGN(const bool whole, gathered.read(core.drive(one), agreed));
    if (!whole) return std::optional<ChangedKeys>();
  }
  return std::optional<ChangedKeys>(gathered.keys());
}

}  // namespace strata::store::local
