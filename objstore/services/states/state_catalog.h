// Opens the saved states of a store on local drives.
#pragma once

#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/loop_threads.h"
#include "objstore/object/encryption/key_ring.h"
#include "objstore/object/object_store.h"
#include "objstore/object/wipe.h"
#include "objstore/services/iam/directory.h"
#include "objstore/services/states/saved_states.h"
#include "objstore/services/states/tracking_store.h"

namespace strata::states {

// The referenced services outlive the states.
struct CatalogDeps {
  TrackingStore& store;  // the one under `objects` and `directory`
  object::ObjectStore& objects;
  iam::Directory& directory;
  encryption::KeyRing& keys;
  io::FileSystem& files;
  const io::Clock& clock;  // the real one
  async::LoopThreads& loops;
  async::BlockingPool& pool;
  std::string folder;
  std::string key_file;       // empty if it is the user's: states then have no keys
  object::WipeRequest scope;  // what a wipe keeps is in no state
  // Makes the commits so far durable.
  std::function<Status()> flush;
  // Discards what the layers above have yet to write.
  std::function<Status()> before_restore;
};

// Call it before any commit drops a blob. A state whose file cannot be read is listed as damaged.
[[nodiscard]] Result<std::unique_ptr<SavedStates>> open_states(CatalogDeps deps);

}  // namespace strata::states
