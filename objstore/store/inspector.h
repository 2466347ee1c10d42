// Inspector: the interface for reading and verifying every replica of a row or blob on demand. It
// serves verification receipts; ordinary reads do not need it.
//
// Thread rule: from any thread that may block; not from a pool thread that others wait for.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/codec/json_codec.h"
#include "common/base/result.h"
#include "objstore/store/store.h"

namespace strata::store {

// One copy on one drive that should have it.
struct CopyReport {
  enum class State {
    kGood,
    kBad,          // it does not match its checksum, or cannot be read
    kMissing,      // the drive has none
    kUnavailable,  // the drive is out of service, or too many files are open to read it
  };
  std::string drive_path;
  std::string drive_id;
  State state = State::kMissing;
  std::string error;        // for people, unless it is good
  uint64_t checksum = 0;    // of a row: xxh3 of its record as stored
  uint64_t sequence = 0;    // of the change that wrote it
  bool flushed = true;      // false: with relaxed durability, of a row that may not be flushed yet
  int64_t verified_ms = 0;  // a scrub verified it after this time; 0: none did since it was written
  std::optional<std::string> value;  // of a good row
};
JSON_NAMES(CopyReport::State, "good", "bad", "missing", "unavailable")

// A drive that a start would find damaged.
struct DriveDamage {
  std::string drive_path;
  std::string drive_id;
  std::string error;  // for people
};

class Inspector {
 public:
  virtual ~Inspector() = default;

  // Every copy of the row, after all changes that were in flight have ended. kTimeout when they do
  // not.
  [[nodiscard]] virtual Result<std::vector<CopyReport>> row(const std::string& placement,
                                                            const std::string& key) = 0;
  // Every copy of an owned blob, in the same order. `data`: called with the number of the copy and
  // its next bytes, verified; false ends everything with kClosed.
  using Sink = std::function<bool(size_t copy, Bytes bytes)>;
  [[nodiscard]] virtual Result<std::vector<CopyReport>> blob(const std::string& placement,
                                                             const BlobRef& blob,
                                                             const Sink& data) = 0;
  // Keys in [from, to) of which any drive has a copy, good or bad, in order; at most `most`.
  // kIo when a key could be missed because its drives are out of service.
  [[nodiscard]] virtual Result<std::vector<std::string>> keys(const std::string& from,
                                                              const std::string& to,
                                                              size_t most) = 0;
  // Verifies the files that each drive in service needs at startup. kClosed if go_on returns false.
  [[nodiscard]] virtual Result<std::vector<DriveDamage>> damaged_drives(
      const std::function<bool()>& go_on) = 0;
  // Whether commits may be acknowledged before they are flushed.
  [[nodiscard]] virtual bool is_relaxed() const = 0;
  // As Store::pin.
  [[nodiscard]] virtual std::unique_ptr<ReadPin> pin() = 0;
};

}  // namespace strata::store
