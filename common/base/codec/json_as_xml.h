// Converts the JSON documents of AWS's tools (`aws s3api put-bucket-cors --cors-configuration`) to
// the XML that S3 takes.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::codec {

// root: "CORSConfiguration". Lists become repeated elements of their singular name.
// kInvalidArgument for what is no object, or holds a value that XML cannot say.
[[nodiscard]] Result<std::string> aws_json_to_xml(std::string_view root,
                                                  const nlohmann::json& document);

}  // namespace strata::codec
