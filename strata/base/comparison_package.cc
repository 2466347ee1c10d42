// The search paths for the comparison package and its interpreter.
#include "strata/base/comparison_package.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <system_error>
#include <vector>

namespace strata::app {
namespace {

constexpr const char* kFolderVariable = "STRATA_COMPARE_DIR";
constexpr const char* kPackage = "bench/compare/__main__.py";
constexpr const char* kCondaPython = "../../build/conda/bin/python3";  // from build/PRESET

}  // namespace

std::string own_program() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).string();
}

Result<std::string> comparison_python() {
  if (const char* named = std::getenv("STRATA_COMPARE_PYTHON"); named != nullptr && *named != 0) {
    return std::string(named);
  }
  const auto of_checkout = std::filesystem::path(own_program()).parent_path() / kCondaPython;
  if (::access(of_checkout.c_str(), X_OK) == 0) return of_checkout.lexically_normal().string();
  const char* const path = std::getenv("PATH");
  std::istringstream folders(std::string("/usr/bin:") + (path == nullptr ? "" : path));
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::string python = folder + "/python3";
    if (!folder.empty() && ::access(python.c_str(), X_OK) == 0) return python;
  }
  return Error(Code::kNotFound, "the comparison needs Python: install the package python3");
}

Result<std::string> comparison_package() {
  const std::filesystem::path beside = std::filesystem::path(own_program()).parent_path();
  std::vector<std::filesystem::path> candidates;
  if (const char* named = std::getenv(kFolderVariable); named != nullptr && *named != '\0') {
    candidates.emplace_back(named);
  }
  candidates.push_back(beside / "../..");
  candidates.push_back(beside / "../share/strata");
  for (const std::filesystem::path& candidate : candidates) {
    std::error_code error;
    if (!std::filesystem::exists(candidate / kPackage, error)) continue;
    return std::filesystem::canonical(candidate, error).string();
  }
  return Error(
      Code::kNotFound,
      fmt::format("the comparison is not installed here. The image strata-full has it; elsewhere "
                  "copy the folder bench/ of the sources to {}, or name the folder that holds it "
                  "in {}",
                  (beside / "../share/strata/bench").lexically_normal().string(), kFolderVariable));
}

}  // namespace strata::app
