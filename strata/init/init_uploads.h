// Uploads a folder into a bucket for `--init`.
#pragma once

#include <functional>
#include <string>

#include "common/net/http/server.h"
#include "strata/init/init_plan.h"

namespace strata::app {

inline constexpr size_t kInitFilesMax = 100'000;

using SendCall = std::function<Result<http::ClientResponse>(const InitCall&)>;

// Every regular file below the entry's folder, which is relative to `folder`, becomes the object
// PREFIX + its path, with the media type that its name says. An object that is there stays,
// unless `replace` is set.
[[nodiscard]] Status upload_folder(const InitUpload& upload, const std::string& folder,
                                   bool replace, const SendCall& send);

}  // namespace strata::app
