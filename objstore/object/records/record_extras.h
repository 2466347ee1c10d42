// Encodes a version's optional metadata (Extras, VersionMarks) as a list of tagged values.
// docs/internals/object-format.md has the grammar.
#pragma once

#include <optional>

#include "common/base/result.h"
#include "objstore/object/records/record_io.h"
#include "objstore/object/records/types.h"
#include "objstore/store/store.h"

namespace strata::object {

// Where a version stands among the others of its key.
struct VersionMarks {
  bool delete_marker = false;
  // Set in a current version: the stamp of the key's noncurrent "null" version, if there is one.
  std::optional<store::Sequence> null_stamp;
  uint64_t metageneration = 1;  // incremented by each in-place update
  std::optional<SoftDeletion> soft_deleted;
  bool extents = false;       // the segments are extents: see record_extents.h
  bool shares_blobs = false;  // other versions of the key may refer to the same blobs
  bool snapshots = false;     // of a current version: the key may have snapshots
};

// False if there is nothing to write, so that the record needs no list.
[[nodiscard]] bool has_extras(const Extras& extras, const VersionMarks& marks) noexcept;
// Whether there are kinds that the first version of the list lacks.
[[nodiscard]] bool has_later_extras(const Extras& extras, const VersionMarks& marks) noexcept;
void write_extras(RecordWriter& out, const Extras& extras, const VersionMarks& marks);
// The reader fails on unknown or unsorted kinds, on malformed values, and on an empty list unless
// `may_be_empty`. marks: null for record types that have none.
void read_extras(RecordReader& in, Extras& extras, VersionMarks* marks, bool may_be_empty = false);

// The few extras that a listing needs, as views into the record.
struct ExtrasSummary {
  std::string_view owner;
  bool delete_marker = false;
};
// Skips the list; the reader fails on kinds that are unknown or do not ascend.
[[nodiscard]] ExtrasSummary read_extras_summary(RecordReader& in, bool may_be_empty = false);

// Validates a caller's extras: kInvalidArgument/invalid_tag, kTooLarge for the rest.
[[nodiscard]] Status check_extras(const Extras& extras);

}  // namespace strata::object
