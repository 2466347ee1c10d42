// Copies blobs to the target store of a migration, and verifies each by reading it back.
//
// Reference arguments outlive the tasks.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/result.h"
#include "common/runtime/async/task.h"
#include "objstore/object/records/record_format.h"
#include "objstore/store/store.h"

namespace strata::migration {

// Thread rule: any thread.
struct Counts {
  std::atomic<uint64_t> rows{0};     // copied or replaced
  std::atomic<uint64_t> removed{0};  // rows that only the target had
  std::atomic<uint64_t> bytes{0};    // of bodies, copied and compared
};

struct Stores {
  store::Store& from;
  store::Store& to;
  Counts& counts;
};

// Maps source blob ids to their copies in the target.
using BodyNames = std::map<store::BlobId, store::BlobRef>;

struct CopiedBody {
  std::shared_ptr<store::BlobWriter> writer;  // for the commit that adopts the blob
  store::BlobRef blob;
  std::string checksum;
};

[[nodiscard]] async::Task<Result<CopiedBody>> copy_body(Stores stores, const std::string& placement,
                                                        store::BlobRef blob);

// Commits the mutation, whose last row refers to the blob, then verifies the blob. On failure the
// row is removed, or a later pass would treat it as a good copy.
[[nodiscard]] async::Task<Status> commit_with_body(Stores stores, store::Mutation mutation,
                                                   const CopiedBody& body);

// Rewrites the record to refer to the target's blobs. Blobs missing from `names` are copied, one
// commit each, as parts of temporary uploads. `last`, the mutation that will write the record,
// deletes these parts. After an interrupted copy the next pass removes them.
[[nodiscard]] async::Task<Status> copy_segments(Stores stores, const object::rows::RowName& name,
                                                object::ObjectRecord& record, BodyNames& names,
                                                store::Mutation& last);

}  // namespace strata::migration
