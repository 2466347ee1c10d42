// ReceivePause: looks for unread replies, and backs off from a client that keeps up.
#include "blockdev/export/nbd/receive_pause.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <utility>

#include "blockdev/export/nbd/peer.h"

namespace strata::nbd {
namespace {

bool has_unread_replies(int socket) noexcept {
  int bytes = 0;
  return ::ioctl(socket, SIOCOUTQ, &bytes) == 0 && bytes > 0;
}

}  // namespace

ReceivePause::ReceivePause(int socket) noexcept
    : socket_(socket), is_unix_(is_unix_socket(socket)) {}

void ReceivePause::received() noexcept {
  if (skips_left_ > 0) {
    --skips_left_;
    return;
  }
  const bool paused = std::exchange(paused_, false);
  client_is_behind_ = is_unix_ && has_unread_replies(socket_);
  if (!client_is_behind_) {
    skips_left_ = skips_;
    skips_ = std::min(2 * skips_ + 1, kSkipsMax);
  } else if (paused) {
    // About five harmless pauses make up for one that left the client waiting.
    skips_ = skips_ * 7 / 8;
  }
}

bool ReceivePause::begin() noexcept {
  return client_is_behind_ && !std::exchange(paused_, true);
}

}  // namespace strata::nbd
