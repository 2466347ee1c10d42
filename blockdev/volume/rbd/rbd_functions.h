// The functions of librbd that Strata calls, with the types of Ceph's own header.
//
// The library is loaded when volumes on RBD are first used, and never linked.
#pragma once

#ifndef STRATA_WITHOUT_CEPH
#include <rbd/librbd.h>
#endif

#include "common/base/result.h"
#include "common/net/ceph/library.h"

namespace strata::rbd {

struct RbdFunctions {
  SharedLibrary library;

  CEPH_FUNCTION(rbd, create4);
  CEPH_FUNCTION(rbd, image_options_create);
  CEPH_FUNCTION(rbd, image_options_destroy);
  CEPH_FUNCTION(rbd, image_options_set_uint64);
  CEPH_FUNCTION(rbd, image_options_set_string);
  CEPH_FUNCTION(rbd, remove);
  CEPH_FUNCTION(rbd, rename);
  CEPH_FUNCTION(rbd, list2);
  CEPH_FUNCTION(rbd, image_spec_list_cleanup);

  CEPH_FUNCTION(rbd, open);
  CEPH_FUNCTION(rbd, open_by_id);
  CEPH_FUNCTION(rbd, open_by_id_read_only);
  CEPH_FUNCTION(rbd, close);
  CEPH_FUNCTION(rbd, get_id);
  CEPH_FUNCTION(rbd, get_name);
  CEPH_FUNCTION(rbd, get_size);
  CEPH_FUNCTION(rbd, stat);
  CEPH_FUNCTION(rbd, get_stripe_count);
  CEPH_FUNCTION(rbd, get_block_name_prefix);
  CEPH_FUNCTION(rbd, get_data_pool_id);
  CEPH_FUNCTION(rbd, resize2);
  CEPH_FUNCTION(rbd, metadata_get);
  CEPH_FUNCTION(rbd, metadata_set);
  CEPH_FUNCTION(rbd, config_image_list);
  CEPH_FUNCTION(rbd, config_image_list_cleanup);
  CEPH_FUNCTION(rbd, watchers_list);
  CEPH_FUNCTION(rbd, watchers_list_cleanup);

  CEPH_FUNCTION(rbd, lock_acquire);
  CEPH_FUNCTION(rbd, lock_release);
  CEPH_FUNCTION(rbd, lock_get_owners);
  CEPH_FUNCTION(rbd, lock_get_owners_cleanup);
  // Blocklists the owner before it breaks the lock.
  CEPH_FUNCTION(rbd, lock_break);

  CEPH_FUNCTION(rbd, snap_list);
  CEPH_FUNCTION(rbd, snap_list_end);
  CEPH_FUNCTION(rbd, snap_create);
  CEPH_FUNCTION(rbd, snap_remove);
  CEPH_FUNCTION(rbd, snap_rollback);
  CEPH_FUNCTION(rbd, snap_get_timestamp);
  CEPH_FUNCTION(rbd, diff_iterate2);

  CEPH_FUNCTION(rbd, write);
  CEPH_FUNCTION(rbd, aio_write);
  CEPH_FUNCTION(rbd, aio_read);
  CEPH_FUNCTION(rbd, aio_write_zeroes);
  CEPH_FUNCTION(rbd, aio_create_completion);
  CEPH_FUNCTION(rbd, aio_get_return_value);
  CEPH_FUNCTION(rbd, aio_release);
};

// kUnsupported, saying what to install, where the library is missing or too old. Any thread.
[[nodiscard]] Result<const RbdFunctions*> rbd_functions();

}  // namespace strata::rbd
