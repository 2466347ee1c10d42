// Reads the descriptor limit and checks a descriptor's number against its use's share.
#include "common/base/descriptors.h"

#include <fcntl.h>
#include <sys/resource.h>

namespace strata {

uint64_t descriptors_max() noexcept {
  rlimit files{};
  return getrlimit(RLIMIT_NOFILE, &files) == 0 ? static_cast<uint64_t>(files.rlim_cur) : 0;
}

bool may_use(int fd, DescriptorUse use) noexcept {
  const uint64_t limit = descriptors_max();
  const uint64_t left = limit / (use == DescriptorUse::kConnection ? 4 : 8);
  return fd < 0 || static_cast<uint64_t>(fd) < limit - left;
}

UniqueFd dup_to_lowest(UniqueFd fd) noexcept {
  UniqueFd lower(fcntl(fd.get(), F_DUPFD_CLOEXEC, 0));
  return lower.valid() && lower.get() < fd.get() ? std::move(lower) : std::move(fd);
}

}  // namespace strata
