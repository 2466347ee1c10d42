// Reads and adds the metadata that marks a directory.
#include "objstore/api/azure/call/directory_mark.h"

#include <algorithm>
#include <utility>

#include "common/base/parse.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/request/client_api.h"

namespace strata::azure {

namespace {

constexpr std::string_view kFolderMarkName = "hdi_isfolder";

}  // namespace

bool has_directory_mark(const object::Attributes& attributes) noexcept {
  return std::ranges::any_of(attributes.user_metadata, [](const auto& item) {
    return ascii_iequals(item.first, kFolderMarkName) && ascii_iequals(item.second, "true");
  });
}

void show_directory_mark(const BlobState& state, object::Attributes& attributes) {
  if (!state.directory || has_directory_mark(attributes)) return;
  auto& metadata = attributes.user_metadata;
  std::erase_if(metadata,
                [](const auto& item) { return ascii_iequals(item.first, kFolderMarkName); });
  metadata.emplace_back(kFolderMarkName, "true");
}

void keep_directory(const Call& call, BlobState& state) {
  if (call.service.account.hierarchical || call.operation.of_data_lake ||
      api_of_client(call.head, call.target) == ClientApi::kDataLakeSdk) {
    state.only_marked = false;
  }
}

object::ObjectInfo implied_directory(std::string path, io::WallTime bucket_created) {
  BlobState state;
  state.directory = true;
  object::ObjectInfo info;
  info.key = std::move(path);
  info.modified = bucket_created;
  info.metageneration = 0;
  info.extras.azure = encode(state);
  return info;
}

}  // namespace strata::azure
