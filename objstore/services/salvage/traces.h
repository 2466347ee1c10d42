// Traces: every surviving version of and reference to each key on the old drive, sorted by key.
//
// They are kept in a temporary index, so that memory does not grow with the drive and each file is
// read once.
//
// Thread rule: one thread. Every call may block.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "objstore/services/salvage/index_writer.h"

namespace strata::salvage {

inline constexpr uint64_t kUnknownLevel = UINT64_MAX;

// A put or a removal in a table file.
struct InTable {
  uint64_t write_number = 0;
  uint64_t level = kUnknownLevel;
  bool removed = false;
};
// A put or a removal in a segment or a write-ahead log.
struct InHistory {
  uint64_t position = 0;  // Survey::position_of
  uint64_t sequence = 0;  // of its change; 0: not known
  bool removed = false;
  bool after_tables = false;  // in a write-ahead log that a start would read
};
// A log entry that names the row.
struct Mention {
  uint64_t sequence = 0;
  bool in_gap = false;  // it was found among damaged bytes, without its change
};
// Where the record of a small blob was written.
struct Copy {
  enum class In : uint8_t { kSegment, kValueFile, kTrace };
  In in = In::kTrace;
  uint64_t file = 0;  // its number
  uint64_t offset = 0;
  uint64_t bytes = 0;
};
// A row that names the blob.
struct Reference {
  uint64_t size_bytes = 0;
  uint64_t sequence = 0;
  uint64_t placement = 0;
  bool in_index = false;
};
// What is wrong with a row. If several apply, the last in this order wins.
enum class Flaw : uint8_t { kMissing, kHidesVersions, kMaybeOutdated, kOutdated, kDamaged };

// A trace, with the record or the row's key that belongs to it.
template <typename Fields>
struct WithText : Fields {
  std::string text;
};

struct KeyTraces {
  std::string key;
  std::optional<WithText<InTable>> in_table;      // the newest
  std::optional<WithText<InHistory>> in_history;  // the last
  Mention mention;                                // the last
  std::vector<WithText<Copy>> copies;
  std::vector<WithText<Reference>> references;
  std::optional<Flaw> flaw;
};

class Traces {
 public:
  explicit Traces(std::unique_ptr<IndexWriter> index) : index_(std::move(index)) {}

  [[nodiscard]] Status add(drive::Table table, std::string_view key, const InTable& trace,
                           std::string_view record);
  // Add these in the order in which they were written.
  [[nodiscard]] Status add(drive::Table table, std::string_view key, const InHistory& trace,
                           std::string_view record);
  // Under kRows.
  [[nodiscard]] Status add(std::string_view row, const Mention& trace);
  // Under kBlobs. record: with Copy::In::kTrace.
  [[nodiscard]] Status add(std::string_view blob, const Copy& trace, std::string_view record = {});
  [[nodiscard]] Status add(std::string_view blob, const Reference& trace, std::string_view row);
  // Under kFlaws.
  [[nodiscard]] Status add(std::string_view row, Flaw flaw);
  static constexpr drive::Table kFlaws = drive::Table::kDropped;

  // Visits, in key order, the traces added before the call.
  [[nodiscard]] Status for_each(drive::Table table,
                                const std::function<Status(const KeyTraces&)>& each);
  // Sees only the traces added before the last for_each began.
  [[nodiscard]] Result<KeyTraces> find(drive::Table table, std::string_view key);

 private:
  std::unique_ptr<IndexWriter> index_;
};

}  // namespace strata::salvage
