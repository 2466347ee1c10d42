// The list of a server's ublk devices, DATA/ublk.json, replaced as a whole:
//
//   {"version": 1, "devices": [{"volume": "db", "token": "0123...", "read_only": false,
//                               "number": 0, "identity": "0123456789abcdef"}]}
//
// A device is listed from before it appears until it is gone, so that a killed server's devices are
// always found. The kernel stores the identity too, because after a reboot an unrelated device may
// have the same number. A list of a newer version is not touched.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/codec/json_fields.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::exports {

inline constexpr size_t kUblkDevicesMax = 64;

// The codec of an identity: 16 hexadecimal digits, not all 0.
struct UblkIdentityJson : codec::JsonCodec<std::string> {
  static Status read(const codec::JsonInput& in, uint64_t& value);
  static void write(uint64_t value, nlohmann::json& out);
};

struct UblkRecord {
  std::string volume = {};
  std::string token = {};  // of its attachment; empty: none, as of a volume in memory
  bool read_only = false;
  uint32_t number = 0;
  uint64_t identity = 0;
  JSON_FIELDS(UblkRecord, required(volume), required(token), required(read_only), required(number),
              required(via<UblkIdentityJson>(identity)))
};

[[nodiscard]] std::string ublk_list_path(const std::string& data);
// Empty if there is no list. kCorrupt names the file and what to do.
[[nodiscard]] Result<std::vector<UblkRecord>> load_ublk_list(io::FileSystem& files,
                                                             const std::string& path);
[[nodiscard]] Status save_ublk_list(io::FileSystem& files, const std::string& path,
                                    const std::vector<UblkRecord>& records);
// For the server's start: a list that cannot be loaded is quarantined
// (common/runtime/io/quarantine.h) and replaced by those of its records that can be read.
[[nodiscard]] Result<std::vector<UblkRecord>> recover_ublk_list(io::FileSystem& files,
                                                                const std::string& path);

}  // namespace strata::exports
