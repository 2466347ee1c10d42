// Finds the required settings that `rbd config` has overridden, and sets them on the image.
#include "blockdev/volume/rbd/settings.h"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "common/base/log.h"

namespace strata::rbd {
namespace {

// A pool's or an image's value is listed as it was typed, so "0" counts as other than "false".
Result<std::vector<ceph::Preference>> overridden_settings(Image& image) {
  TRY_ASSIGN(const auto present, image.settings());
  std::vector<ceph::Preference> overridden;
  for (const ceph::Preference& required : kRequiredSettings) {
    const auto found = present.find(required.option);
    if (found != present.end() && found->second != required.value) overridden.push_back(required);
  }
  return overridden;
}

// Writes the row of the image's header that `rbd config image set` writes. librbd's own call would
// take the image's lock, and fence a writer that is only slow.
Status store_setting(Image& image, const ceph::Preference& setting) {
  TRY_ASSIGN(const std::string id, image.id());
  const std::string header = "rbd_header." + id;
  const std::string row = std::string("metadata_conf_") + setting.option;
  const char* const key = row.c_str();
  const size_t key_bytes = row.size();
  const size_t value_bytes = std::string_view(setting.value).size();
  Connection& connection = image.connection();
  const ceph::RadosFunctions& api = connection.pool().api();
  rados_write_op_t op = api.create_write_op();
  api.write_op_assert_exists(op);
  api.write_op_omap_set2(op, &key, &setting.value, &key_bytes, &value_bytes, 1);
  const int result = api.write_op_operate(op, connection.handle(), header.c_str(), nullptr, 0);
  api.release_write_op(op);
  if (result >= 0) return {};
  return connection.error(result, fmt::format("setting {} on an image", setting.option));
}

}  // namespace

Status restore_required_settings(Image& image) {
  TRY_ASSIGN(const auto overridden, overridden_settings(image));
  for (const ceph::Preference& setting : overridden) {
    TRY(store_setting(image, setting));
    TRY_ASSIGN(const std::string name, image.name());
    log::warning("volume.rbd_config_replaced",
                 {{"image", name}, {"setting", setting.option}, {"value", setting.value}});
  }
  return {};
}

Status check_required_settings(Image& image) {
  TRY_ASSIGN(const auto overridden, overridden_settings(image));
  if (overridden.empty()) return {};
  const ceph::Preference& setting = overridden.front();
  TRY_ASSIGN(const std::string name, image.name());
  return Error(Code::kConflict,
               fmt::format("the RBD image '{0}' could lose writes unless {1} is {2}; run `rbd "
                           "config image set {3}/{0} {1} {2}`",
                           name, setting.option, setting.value, image.connection().pool().name()));
}

}  // namespace strata::rbd
