// The control API route that ends the NBD connections of `strata volume attach`.
//
//   POST /v1/attachments/end  {"volume": "db", "token": "0123..."}: closes the NBD connections of
//                             that attachment. 200, {} when their requests have ended, also if
//                             there were none.
#pragma once

#include <functional>
#include <string>

#include "blockdev/volume/catalog.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"

namespace strata::app {

// Closes the NBD connections that asked for this export, without waiting for that.
using DisconnectExport = std::function<void(const std::string& export_name)>;

// The volumes outlive the route.
[[nodiscard]] ControlRoute attachments_route(const volume::Catalog& volumes,
                                             DisconnectExport disconnect);

}  // namespace strata::app
