// IndexVerifier: the last part of a scrub pass, which verifies the files that a drive needs to
// open: its identity, the manifest, the records to replay, and whole table files.
//
// A damaged file of an index cannot be replaced while it is in use: the drive is marked, and its
// index is rebuilt from the other drives at the next start. Reads that meet the damage meanwhile
// are served by others. A damaged record that a start would replay is made needless at once: the
// tables are written out.
//
// Thread rule: one thread at a time.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "objstore/store/local/core.h"
#include "objstore/store/local/scrub/scrub_counts.h"

namespace strata::store::local {

class IndexVerifier {
 public:
  IndexVerifier(Core& core, std::shared_ptr<ScrubCounts> counts)
      : core_(core), counts_(std::move(counts)) {}

  // Verifies the first item named `from` or later on any drive, or a piece of it. Returns the next
  // name: `from` again while a file is in progress; nullopt at the end.
  [[nodiscard]] std::optional<std::string> step(const std::vector<size_t>& drives,
                                                const std::string& from);
  [[nodiscard]] bool file_in_progress() const noexcept { return work_.has_value(); }
  // The bytes read since the last call.
  [[nodiscard]] uint64_t take_bytes() { return std::exchange(bytes_, 0); }

 private:
  struct Work {
    size_t member = 0;
    drive::IndexFile file;
    drive::IndexFileCheck check;
  };
  [[nodiscard]] std::string next_on(size_t member, const std::string& head,
                                    const std::string& from);
  void begin(size_t member, const drive::IndexFile& file);
  void step_file();
  void check_identity(size_t member);
  void check_manifest(size_t member);
  void check_replay(size_t member);
  [[nodiscard]] bool is_damage(size_t member, const Error& error) const;
  void damaged(size_t member, const Error& error, const std::string& what);

  Core& core_;
  const std::shared_ptr<ScrubCounts> counts_;
  std::optional<Work> work_;
  uint64_t bytes_ = 0;
};

}  // namespace strata::store::local
