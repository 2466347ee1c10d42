// Converts the JSON documents of AWS's tools (`aws s3api put-bucket-cors --cors-configuration`) to
// the XML that S3 takes.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::codec {

// root: "CORSConfiguration". Lists become repeated elements of their singular name.
// kInvalidArgument if the document is not an object, or has a value that XML cannot represent.
[[nodiscard]] Result<std::string> aws_json_to_xml(std::string_view root,
                                                  const nlohmann::json& document);

}  // namespace strata::codec
