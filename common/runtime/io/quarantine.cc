// Renames an unreadable file and logs the reason.
#include "common/runtime/io/quarantine.h"

#include "common/base/log.h"

namespace strata::io {

Status quarantine(io::FileSystem& files, const std::string& path, const Error& why) {
  if (why.code == Code::kBusy) return why;
  const std::string new_path = path + std::string(kQuarantineSuffix);
  log::error("data.list_set_aside", {{"path", new_path}, {"error", why.message}});
  TRY(files.rename(path, new_path));
  return files.sync_directory(io::parent_path(path));
}

}  // namespace strata::io
