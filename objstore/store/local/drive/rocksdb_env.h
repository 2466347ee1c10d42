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

// What RocksDB sees of a manifest whose last record a power cut tore. Only with the head can an
// opening tell such a record from a flushed one that was lost (Index::open).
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

// Calls what opens an index. RocksDB starts threads there, and throws when the system refuses one:
// kBusy then.
[[nodiscard]] Result<rocksdb::Status> with_threads(std::unique_ptr<rocksdb::Env>& env,
                                                   const std::function<rocksdb::Status()>& open);

// While one lives, reads on this thread of files made by make_rocksdb_env end with Busy
// instead of asking a device: what is in the page cache is found.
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
// Whether that job has ended all writing to its index.
inline thread_local bool thread_failed_for_good = false;

}  // namespace strata::drive
