// Resolves the argument of `volume attach` and `detach`: a volume name or a raw image file.
#pragma once

#include <string>

#include "common/base/result.h"

namespace strata::app {

struct AttachTarget {
  std::string volume;
  // The real path of the file if no volume is made of it yet; `volume` is then a free name for it.
  std::string new_image = {};
};

// A volume wins over a file of the same name. Needs no server for attached volumes.
// kInvalidArgument if the argument is neither a file nor a valid name.
[[nodiscard]] Result<AttachTarget> find_attach_target(const std::string& data,
                                                      const std::string& name_or_file);

}  // namespace strata::app
