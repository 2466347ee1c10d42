// The parts of Ring that both engines share.
#include "common/runtime/ring/ring.h"

#include "common/runtime/ring/command.h"

namespace strata::ring {

void send_command(Ring& ring, Operation& op, int fd, uint32_t number, Bytes bytes,
                  uint64_t address) noexcept {
  CHECK(bytes.size() <= kCommandBytesMax);
  ring.command(op, fd, number, bytes, address);
}

void Ring::set_timer(Timer& timer, SteadyTime due) {
  timers_.set(timer, due);
}

void Ring::clear_timer(Timer& timer) noexcept {
  timers_.clear(timer);
}

}  // namespace strata::ring
