#include "blockdev/rbd/link.h"

#include <algorithm>
#include <cerrno>
#include <utility>

namespace strata::rbd {
namespace {

// What Ceph answers to a client that was fenced: its EBLOCKLISTED.
constexpr int kFencedError = -ESHUTDOWN;

}  // namespace

Result<std::shared_ptr<Link>> Link::open(const std::string& pool,
                                         std::shared_ptr<ceph::Cluster> cluster) {
  TRY_ASSIGN(const RbdFunctions* const api, rbd_functions());
  if (cluster == nullptr) {
    TRY_ASSIGN(cluster, ceph::Cluster::connect());
  }
  TRY_ASSIGN(auto opened, cluster->open_pool(pool));
  return std::shared_ptr<Link>(new Link(*api, std::move(opened)));
}

void Link::note(int64_t result) noexcept {
  if (result == kFencedError) lost_.store(true, std::memory_order_relaxed);
}

Error Link::error(int64_t result, std::string_view what) noexcept {
  note(result);
  if (result == kFencedError) {
    return Error(Code::kIo, "cluster_fenced",
                 "the Ceph cluster takes nothing more from this connection: another gateway has "
                 "taken a volume over, because this one did not answer in time");
  }
  return errno_error(static_cast<int>(-result), what);
}

Result<std::shared_ptr<Link>> DiskLinks::take() {
  {
    const std::lock_guard lock(mutex_);
    const std::shared_ptr<Link>* best = nullptr;
    size_t sound = 0;
    for (const std::shared_ptr<Link>& link : links_) {
      if (link->lost()) continue;
      ++sound;
      if (best == nullptr || link.use_count() < best->use_count()) best = &link;
    }
    if (best != nullptr && (best->use_count() == 1 || sound >= kLinksMax)) return *best;
  }
  TRY_ASSIGN(std::shared_ptr<Link> link, Link::open(pool_, nullptr));
  const std::lock_guard lock(mutex_);
  links_.push_back(link);
  return link;
}

void DiskLinks::end_spare() {
  std::vector<std::shared_ptr<Link>> ending;  // after the lock
  const std::lock_guard lock(mutex_);
  bool has_spare = false;
  for (std::shared_ptr<Link>& link : links_) {
    if (link.use_count() > 1) continue;
    if (link->lost() || std::exchange(has_spare, true)) ending.push_back(std::move(link));
  }
  std::erase(links_, nullptr);
}

}  // namespace strata::rbd
