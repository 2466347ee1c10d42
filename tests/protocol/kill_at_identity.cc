// Preloaded into a server, kills it just before it replaces an identity file.
//
// KILL_AT_IDENTITY names a file. While that is not empty, each identity takes a byte off it, and
// the last byte is the kill.
#include <dlfcn.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <string_view>

extern "C" int renameat(int from_folder, const char* from, int to_folder, const char* to) noexcept {
  const char* const counter = std::getenv("KILL_AT_IDENTITY");
  struct stat left{};
  if (std::string_view(to).ends_with("identity") && counter != nullptr &&
      ::stat(counter, &left) == 0 && left.st_size > 0) {
    if (::truncate(counter, left.st_size - 1) != 0 || left.st_size == 1) (void)std::raise(SIGKILL);
  }
  using Rename = int (*)(int, const char*, int, const char*);
  return reinterpret_cast<Rename>(::dlsym(RTLD_NEXT, "renameat"))(from_folder, from, to_folder, to);
}
