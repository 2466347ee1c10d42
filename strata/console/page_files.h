// The web console's static files, embedded in the program at build time.
#pragma once

#include <string_view>
#include <vector>

namespace strata::app {

struct PageFile {
  std::string_view name;  // index.html, or NAME.HASH.EXTENSION, where the hash is of the content
  std::string_view gzip;  // the file, compressed; it lives as long as the program
};
// Empty when the program was built without the page.
[[nodiscard]] std::vector<PageFile> page_files();
// The tools to install to build the page; empty if the page is built in.
[[nodiscard]] std::string_view page_missing();

}  // namespace strata::app
