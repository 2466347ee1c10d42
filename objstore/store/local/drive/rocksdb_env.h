// A RocksDB Env on top of io::FileSystem, so that crash and fault tests cover the index too.
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <rocksdb/env.h>
#include <rocksdb/io_status.h>

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <thread>

#include "common/base/deadline.h"
#include "common/base/descriptor_shortage.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::drive {

class ReserveFile;

// Whether RocksDB sees a manifest's torn last record. Only with the `head` file can Index::open
// tell such a record from a flushed one that was lost.
enum class TornRecord { kShown, kHidden };

// An Env for an index whose files live on `files`, which outlives it; threads and time are
// RocksDB's own. reserve: space for when the disk is full, or null; outlives the Env.
// before_manifest: called before each write to the manifest, which fails if this does.
[[nodiscard]] std::unique_ptr<rocksdb::Env> make_rocksdb_env(
    io::FileSystem& files, ReserveFile* reserve, std::function<Status()> before_manifest,
    TornRecord torn = TornRecord::kShown);

// Calls open() again while it ends with kBusy, for some seconds. Meanwhile idle connections are
// closed, which frees descriptors.
template <typename Open>
[[nodiscard]] auto with_descriptor(Open open) {
  const Deadline end = Deadline::after(std::chrono::seconds(10));
  for (;;) {
    auto file = open();
    if (file.ok() || file.error().code != Code::kBusy) return file;
    if (end.passed(std::chrono::steady_clock::now())) return file;
    report_descriptor_shortage();
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

// Convert between Error and RocksDB's status. kNoSpace and kBusy survive the round trip. Damage,
// and a file that another one names and that is not there, is kCorrupt with kReasonIndexDamaged.
[[nodiscard]] rocksdb::IOStatus to_io_status(const Error& error);
[[nodiscard]] rocksdb::IOStatus to_io_status(const Status& status);
[[nodiscard]] Error to_error(const rocksdb::Status& status, std::string_view what);

// Calls open(), in which RocksDB starts threads. Turns a failure to create one into kBusy.
[[nodiscard]] Result<rocksdb::Status> with_threads(std::unique_ptr<rocksdb::Env>& env,
                                                   const std::function<rocksdb::Status()>& open);

// Within its scope, this thread's reads through make_rocksdb_env use only the page cache, and
// return Busy on a miss.
class CachedReadsOnly {
 public:
  CachedReadsOnly() noexcept;
  ~CachedReadsOnly();
  CachedReadsOnly(const CachedReadsOnly&) = delete;
  CachedReadsOnly& operator=(const CachedReadsOnly&) = delete;
};

// Whether a thread waits for a descriptor to open a file of any index. It may hold a lock of
// RocksDB's table cache meanwhile, on which even a read under CachedReadsOnly would block.
[[nodiscard]] bool an_index_awaits_a_descriptor() noexcept;

// Whether the job that this thread of RocksDB began last is a flush, not a merge. On a full disk a
// flush waits for space, and a merge fails. The index's listener sets it.
inline thread_local bool thread_flushes = false;
// Whether that job failed fatally, so that its index accepts no more writes.
inline thread_local bool thread_failed_for_good = false;

}  // namespace strata::drive
