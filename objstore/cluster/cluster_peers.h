// The locks and calls of common/worker/peers.h, as leases and calls of a store's gateways.
#pragma once

#include <memory>

#include "common/async/loop_threads.h"
#include "common/worker/peers.h"
#include "objstore/replica/store.h"

namespace strata::cluster {

// others: null for a store that no other process uses. It and the loops outlive the result, whose
// answers are taken back before it is destroyed.
[[nodiscard]] std::unique_ptr<worker::Peers> make_peers(replica::Gateways* others,
                                                        async::LoopThreads& loops);

}  // namespace strata::cluster
