// Lists the seed's subfolders, and skips those that cannot be buckets.
#include "strata/serve/gcs_seed.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/log.h"
#include "objstore/object/records/names.h"

namespace strata::app {

std::string seed_document(const std::string& seed) {
  namespace fs = std::filesystem;
  nlohmann::json document;
  std::error_code error;
  for (fs::directory_iterator at(seed, error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    std::error_code unknown;
    if (!at->is_directory(unknown) || name.starts_with('.') || name == "lost+found") continue;
    if (const Status checked = object::check_bucket_name(name); !checked.ok()) {
      log::warning("bucket.folder", {{"folder", at->path().string()},
                                     {"note", "it is not served: " + checked.error().message}});
      continue;
    }
    document["buckets"].push_back({{"name", name}});
    document["objects"].push_back(
        {{"bucket", name}, {"folder", fs::absolute(at->path(), unknown).string()}});
  }
  return document.is_null() ? std::string() : codec::dump_json(document);
}

}  // namespace strata::app
