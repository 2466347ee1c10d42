// Random ids, progress of transitional states, and waking of workers.
#include "blockdev/cloud/disks/cloud_ground.h"

#include <array>

#include "common/base/log.h"
#include "common/codec/text.h"

namespace strata::cloud {

std::string CloudGround::random_id() const {
  std::array<std::byte, volume::kIdBytes / 2> raw;
  random.fill(raw);
  return codec::to_hex(Bytes(raw));
}

unsigned CloudGround::percent_past(int64_t began_ms) const {
  constexpr unsigned kAll = 100;
  const int64_t past = now_ms() - began_ms;
  // A clock that was set back must not prolong a state.
  if (past < 0 || past >= state_delay.count()) return kAll;
  return static_cast<unsigned>(past * kAll / state_delay.count());
}

void CloudGround::hurry(const char* worker) const {
  const Status begun = crew.begin(worker);
  if (begun.ok() || begun.error().code == Code::kConflict) return;
  log::warning("disks.worker", {{"worker", worker}, {"error", begun.error().message}});
}

}  // namespace strata::cloud
