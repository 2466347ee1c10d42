// Runs RocksDB's block verification on a single table file.
#include "objstore/store/local/drive/rocksdb_table_check.h"

#include <rocksdb/options.h>
#include <rocksdb/sst_file_reader.h>

#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {

Status check_table_blocks(io::FileSystem& files, const std::string& path) {
  const auto env = make_rocksdb_env(files, nullptr, [] { return Status(); });
  rocksdb::Options options;
  options.env = env.get();
  rocksdb::SstFileReader reader(options);
  rocksdb::Status checked = reader.Open(path);
  if (checked.ok()) checked = reader.VerifyChecksum();
  return checked.ok() ? Status() : to_error(checked, "verifying " + path);
}

}  // namespace strata::drive
