// The functions of librados that Strata calls, with the types of Ceph's own header.
//
// The library is loaded when a cluster is first used, and never linked. So the program starts
// without it, and one build works with every release since Pacific (16, of 2021).
#pragma once

#ifndef STRATA_WITHOUT_CEPH
#include <rados/librados.h>
#endif

#include "common/base/result.h"
#include "common/net/ceph/library.h"

namespace strata::ceph {

struct RadosFunctions {
  SharedLibrary library;

  CEPH_FUNCTION(rados, create);
  CEPH_FUNCTION(rados, conf_read_file);
  CEPH_FUNCTION(rados, conf_parse_env);
  CEPH_FUNCTION(rados, conf_set);
  CEPH_FUNCTION(rados, conf_get);
  CEPH_FUNCTION(rados, connect);
  CEPH_FUNCTION(rados, shutdown);
  CEPH_FUNCTION(rados, getaddrs);
  CEPH_FUNCTION(rados, get_instance_id);
  CEPH_FUNCTION(rados, wait_for_latest_osdmap);
  CEPH_FUNCTION(rados, mon_command);
  CEPH_FUNCTION(rados, buffer_free);

  CEPH_FUNCTION(rados, ioctx_create);
  CEPH_FUNCTION(rados, ioctx_create2);
  CEPH_FUNCTION(rados, ioctx_destroy);
  CEPH_FUNCTION(rados, ioctx_get_id);
  CEPH_FUNCTION(rados, ioctx_get_pool_name);
  CEPH_FUNCTION(rados, ioctx_set_namespace);
  CEPH_FUNCTION(rados, set_pool_full_try);
  CEPH_FUNCTION(rados, getxattr);

  CEPH_FUNCTION(rados, aio_create_completion2);
  CEPH_FUNCTION(rados, aio_release);
  CEPH_FUNCTION(rados, aio_get_return_value);
  CEPH_FUNCTION(rados, aio_stat);

  CEPH_FUNCTION(rados, create_write_op);
  CEPH_FUNCTION(rados, release_write_op);
  CEPH_FUNCTION(rados, write_op_assert_exists);
  CEPH_FUNCTION(rados, write_op_cmpxattr);
  CEPH_FUNCTION(rados, write_op_setxattr);
  CEPH_FUNCTION(rados, write_op_create);
  CEPH_FUNCTION(rados, write_op_write_full);
  CEPH_FUNCTION(rados, write_op_remove);
  CEPH_FUNCTION(rados, write_op_omap_cmp2);
  CEPH_FUNCTION(rados, write_op_omap_set2);
  CEPH_FUNCTION(rados, write_op_omap_rm_keys2);
  CEPH_FUNCTION(rados, aio_write_op_operate);

  CEPH_FUNCTION(rados, create_read_op);
  CEPH_FUNCTION(rados, release_read_op);
  CEPH_FUNCTION(rados, read_op_assert_exists);
  CEPH_FUNCTION(rados, read_op_read);
  CEPH_FUNCTION(rados, read_op_getxattrs);
  CEPH_FUNCTION(rados, getxattrs_next);
  CEPH_FUNCTION(rados, getxattrs_end);
  CEPH_FUNCTION(rados, read_op_omap_get_keys2);
  // This function and the next truncate a name at its first NUL.
  CEPH_FUNCTION(rados, read_op_omap_get_vals2);
  CEPH_FUNCTION(rados, read_op_omap_get_vals_by_keys2);
  CEPH_FUNCTION(rados, omap_get_next2);
  CEPH_FUNCTION(rados, omap_get_end);
  CEPH_FUNCTION(rados, aio_read_op_operate);

  CEPH_FUNCTION(rados, lock_exclusive);
  CEPH_FUNCTION(rados, write_op_exec);
  CEPH_FUNCTION(rados, write_op_operate);

  CEPH_FUNCTION(rados, watch3);
  CEPH_FUNCTION(rados, watch_check);
  CEPH_FUNCTION(rados, unwatch2);
  CEPH_FUNCTION(rados, watch_flush);
  CEPH_FUNCTION(rados, notify2);
  CEPH_FUNCTION(rados, aio_notify);
  CEPH_FUNCTION(rados, notify_ack);

  // Blocklists a client. Ceph 15 has the second name.
  CEPH_FUNCTION_TYPE(rados_blocklist_add)
  blocklist_add = library.find({"rados_blocklist_add", "rados_blacklist_add"});
};

// kUnsupported, saying what to install, where the library is missing or too old. Any thread.
[[nodiscard]] Result<const RadosFunctions*> rados_functions();

}  // namespace strata::ceph
