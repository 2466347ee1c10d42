// The survey, the first phase of a salvage: one pass over the old index's files. Readable records
// go to Traces, and Survey describes the unreadable ranges.
//
// An index has two sources. Its tables hold the state up to some record. Its history, the segments
// and before them the write-ahead logs of format 1, holds every record that has not been removed
// yet, often from long before that point. Each makes up for damage to the other.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "objstore/services/salvage/manifest.h"
#include "objstore/services/salvage/traces.h"
#include "objstore/store/local/drive/record_format.h"

namespace strata::salvage {

// A key range whose puts and deletes are lost from a table file.
struct Hole {
  struct Bound {
    std::string key;
    bool included = false;
  };
  std::string file;             // empty: a missing file that the manifest does not list
  std::optional<Bound> from{};  // absent: unbounded
  std::optional<Bound> to{};
  uint64_t level = kUnknownLevel;
  uint64_t first_write = 0;  // as in ListedTable
  uint64_t last_write = UINT64_MAX;
  [[nodiscard]] bool has(std::string_view key) const;
};

// Records that the history lacks: they are damaged, or were removed with their segment.
struct Gap {
  uint64_t from = 0;  // positions
  uint64_t to = 0;
  std::string what;
  bool in_tables = false;  // the tables are known to hold all these records
};

struct Survey {
  // Positions order the history. Those of write-ahead logs count records, and come first.
  [[nodiscard]] static constexpr uint64_t position_of(drive::SegmentPoint point) {
    return uint64_t{point.segment} << 32 | point.offset;
  }
  static constexpr uint64_t kEnd = UINT64_MAX;

  // Tables.
  Manifest manifest;
  // Set if tables outside the manifest were used. The listed ones hold records up to this position.
  std::optional<uint64_t> listed_to;
  bool unproven = false;  // a table file may be gone without leaving a hole
  std::array<bool, drive::kFamilies> has_table{};
  std::array<std::vector<Hole>, drive::kFamilies> holes;
  uint64_t tables_from = 0;     // the tables hold every record before this position
  uint64_t tables_through = 0;  // and some up to this one
  bool has_exact_point = false;
  uint64_t tables_sequence = 0;  // of the tables' last log entry

  // History.
  std::vector<Gap> gaps;
  uint64_t first_sequence = 0;  // of the first change in the segments
  // The end of the last record whose change is in the tables' log, and the start of the first later
  // record whose change is not.
  uint64_t last_known_change = 0;
  uint64_t first_new_change = kEnd;
  bool has_write_ahead_log = false;
  // The history has no gap from here to the tables' end, so its last record of a key wins.
  uint64_t unbroken_from = 0;

  std::vector<std::string> damage;  // human-readable; bounded in number
  uint64_t damage_not_listed = 0;

  void record_damage(std::string text);
  [[nodiscard]] const std::vector<Hole>& holes_of(drive::Table table) const {
    return holes[static_cast<size_t>(table)];
  }
  [[nodiscard]] bool has_lost_changes() const;
};

// The input (the old index) and the outputs of a survey.
struct SurveyJob {
  io::FileSystem& files;
  std::string folder;
  std::vector<std::string> names;  // of its files
  uint32_t format = 0;
  drive::RecordSeed seed;
  Traces& traces;
  Survey survey{};

  // The numbers of its files "NUMBER.suffix", ascending.
  [[nodiscard]] std::vector<uint64_t> numbered(std::string_view suffix) const;
  [[nodiscard]] Result<DamagedFile> open(std::string_view name) const;
};
// "000012.sst"
[[nodiscard]] std::string numbered_name(uint64_t number, std::string_view suffix);
inline constexpr std::string_view kValueFileSuffix = ".blob";

// Whether the records of this table are salvaged by their traces. `data` and `locations` become
// copies, and what `dropped` and `gone` hold is of no use to a new drive.
[[nodiscard]] bool is_traced(uint64_t table);
// The sequence of the marker of a cluster's first start.
[[nodiscard]] uint64_t first_marker();

[[nodiscard]] Status run_survey(SurveyJob& job);
// The survey's steps, in this order.
[[nodiscard]] Status survey_tables(SurveyJob& job);
[[nodiscard]] Status survey_format1(SurveyJob& job);
[[nodiscard]] Status survey_segments(SurveyJob& job);

}  // namespace strata::salvage
