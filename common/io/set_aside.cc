// Renames an unreadable file and logs the reason.
#include "common/io/set_aside.h"

#include "common/base/log.h"

namespace strata::io {

Status set_aside(io::FileSystem& files, const std::string& path, const Error& why) {
  if (why.code == Code::kBusy) return why;
  const std::string aside = path + std::string(kSetAsideEnding);
  log::error("data.list_set_aside", {{"path", aside}, {"error", why.message}});
  TRY(files.rename(path, aside));
  return files.sync_directory(io::parent_path(path));
}

}  // namespace strata::io
