// Placeholders that let the callers of Ceph compile where its headers are missing. They say nothing
// of Ceph's real types and values, and are never used: load_library fails in such a build.
#pragma once

#include <cstdint>
#include <string_view>
#include <type_traits>

namespace strata::ceph {

template <bool kGivesHandle>
struct AbsentFunction {
  AbsentFunction(auto /*symbol*/) {}
  std::conditional_t<kGivesHandle, void*, int> operator()(const auto&... /*arguments*/) const {
    __builtin_trap();
  }
};

}  // namespace strata::ceph

#define CEPH_FUNCTION_TYPE(function) \
  ::strata::ceph::AbsentFunction<std::string_view(#function).starts_with("rados_create_")>

// clang-format off
typedef void *rados_t, *rados_ioctx_t, *rados_completion_t, *rados_write_op_t, *rados_read_op_t,
    *rados_omap_iter_t, *rados_xattrs_iter_t, *rbd_image_t, *rbd_completion_t, *rbd_image_options_t;
struct rbd_snap_info_t { uint64_t id, size; const char* name; };
struct rbd_image_info_t { uint64_t obj_size; };
struct rbd_image_watcher_t {};
struct rbd_config_option_t { char *name, *value; };
struct rbd_image_spec_t { char *id, *name; };
using rbd_lock_mode_t = int;
inline constexpr int LIBRADOS_CMPXATTR_OP_EQ{}, LIBRADOS_OPERATION_FULL_TRY{},
    LIBRADOS_OPERATION_FULL_FORCE{}, RBD_IMAGE_OPTION_DATA_POOL{},
    RBD_LOCK_MODE_EXCLUSIVE{}, RBD_IMAGE_OPTION_FEATURES{}, RBD_WRITE_ZEROES_FLAG_THICK_PROVISION{},
    RBD_FEATURE_LAYERING{}, RBD_FEATURE_EXCLUSIVE_LOCK{}, RBD_FEATURE_OBJECT_MAP{},
    RBD_FEATURE_FAST_DIFF{}, RBD_FEATURE_DEEP_FLATTEN{};
// clang-format on
