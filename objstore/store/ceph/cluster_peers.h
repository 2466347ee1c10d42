// Implements the blocking locks and calls of common/runtime/worker/peers.h on top of a store's
// Coordinator.
#pragma once

#include <memory>

#include "common/runtime/async/loop_threads.h"
#include "common/runtime/worker/peers.h"
#include "objstore/store/store.h"

namespace strata::ceph_store {

// others: null for a store that no other process uses. It and the loops outlive the result, whose
// handlers must be removed before it is destroyed.
[[nodiscard]] std::unique_ptr<worker::Peers> make_peers(store::Coordinator* others,
                                                        async::LoopThreads& loops);

}  // namespace strata::ceph_store
