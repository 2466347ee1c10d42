// Translates the command line of `minio server` into this program's options.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "strata/serve/serve.h"

namespace strata::app {

struct MinioCommand {
  std::vector<std::string> folders;  // "/data", or several, as in "/disk{1...4}"
  std::string address = ":9000";
  std::string console_address;  // empty: the default of --admin
  std::string certificates;     // folder of public.crt and private.key; empty: no TLS
};

// The flags of `minio server` that take a value and change nothing here.
inline constexpr std::string_view kMinioTuningFlags =
    "listeners shutdown-timeout idle-timeout read-header-timeout conn-user-timeout dns-cache-ttl "
    "max-idle-conns-per-host memlimit send-buf-size recv-buf-size";

// Rewrites the arguments of `minio` for this program's parser: `server` moves before the general
// flags, and long flags get two dashes. Other commands stay as they are.
void normalize_minio_arguments(std::vector<std::string>& arguments);

// "/disk{1...3}" as /disk1 /disk2 /disk3, with as many digits as the first number has; several
// braces multiply. kInvalidArgument for what is no folder of this machine, and past kDrivesMax.
[[nodiscard]] Result<std::vector<std::string>> expand_folders(
    const std::vector<std::string>& patterns);

// A single folder holds everything. With several, each is a drive and the first also holds the
// other data. Values already in `into` are kept.
[[nodiscard]] Status translate(const MinioCommand& command, ServeArguments& into);

}  // namespace strata::app
