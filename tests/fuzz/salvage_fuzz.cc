// fuzz-deps: objstore_services_salvage objstore_store_local_drive common_base_digest
// fuzz-deps: common_runtime_io common_base
//
// The files of an index as a salvage reads them: table, manifest, write-ahead log, value file and
// segment. The input gets good checksums, so that it reaches what lies behind them. Whatever it is,
// the salvage ends with a new drive.
#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/digest/checksum.h"
#include "common/base/digest/crc32c.h"
#include "objstore/services/salvage/salvage.h"
#include "objstore/store/local/drive/segment_format.h"
#include "tests/disk/memory_file_system.h"

namespace {

using namespace strata;

template <typename T>
std::string little(T value) {
  std::array<std::byte, sizeof value> bytes{};
  store_little(bytes.data(), value);
  return to_string(bytes);
}

std::string as_table_block(const std::string& entries) {
  const std::string block = entries + little<uint32_t>(0) + little<uint32_t>(1);
  return block + '\0' + little(static_cast<uint32_t>(digest::xxh3(as_bytes(block))));
}

std::string as_log_record(const std::string& record) {
  const std::string summed = '\1' + record;
  const uint32_t sum = std::rotr(digest::crc32c(as_bytes(summed)), 15) + 0xa282ead8;
  return little(sum) + little(static_cast<uint16_t>(record.size())) + summed;
}

std::string as_segment_record(const std::string& operations) {
  const drive::RecordHeader header{.operation_bytes = static_cast<uint32_t>(operations.size()),
                                   .operation_sum = digest::crc32c(as_bytes(operations))};
  return to_string(drive::encode_header(header, {})) + operations;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string input(reinterpret_cast<const char*>(data), size);
  io::MemoryFileSystem files({.capacity_bytes = 64 * kMiB});
  CHECK(io::create_directories(files, "/old/index").ok());
  drive::Identity identity;
  identity.drive.bytes[0] = std::byte{1};
  identity.replicas = 1;
  identity.members = {{.slot = {}, .drive = identity.drive}};
  CHECK(drive::write_identity(files, "/old", identity).ok());
  const auto write = [&](const std::string& name, const std::string& bytes) {
    CHECK(io::write_file_atomic(files, "/old/index/" + name, as_bytes(bytes)).ok());
  };
  write("000007.sst", as_table_block(input) + input);
  write("MANIFEST-000005", as_log_record(input));
  write("000004.log", as_log_record(std::string(12, '\0') + input) + input);
  write("000008.blob", std::string(30, '\0') + input);
  write("000001.seg", as_segment_record(input) + input);
  const auto salvaged = salvage::salvage_drive(
      {files, "/old", files, "/new", [](const salvage::Loss& loss) { CHECK(!loss.text.empty()); }});
  const bool newer_format = !salvaged.ok() && input.find("\xf7\xcf\xf4\x85") != std::string::npos;
  CHECK(newer_format || drive::read_identity(files, "/new").ok());
  return 0;
}
