// Serves the files of the console's page.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/gateway/response.h"
#include "strata/console/page_files.h"

namespace strata::app {

// Thread rule: any thread.
class Page {
 public:
  explicit Page(std::vector<PageFile> files = page_files()) : files_(std::move(files)) {}
  // path: "/", or "/console/NAME"; 404 for what is not there.
  [[nodiscard]] gateway::Response handle(std::string_view path) const;

 private:
  std::vector<PageFile> files_;
};

}  // namespace strata::app
