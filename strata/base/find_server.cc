// Looks for the data folder in options, variables and configuration files.
#include "strata/base/find_server.h"

#include <cstdlib>
#include <filesystem>

#include "common/base/log.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/options/normalize.h"
#include "strata/options/options.h"

namespace strata::app {
namespace {

constexpr const char* kDefaultDataFolder = "./strata-data";
constexpr const char* kSystemConfig = "/etc/strata/strata.toml";
constexpr const char* kServerFileVariable = "STRATA_SERVER_FILE";

std::string path_in_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? std::string() : normalize_path(value);
}

Result<std::string> data_folder_in(io::FileSystem& files, const std::string& config) {
  OptionValues values;
  TRY(read_config_file(files, config, values));
  const std::vector<std::string>& given = values.given("data");
  std::string data = given.empty() ? kDefaultDataFolder : normalize_path(given.front());
  if (data.starts_with('/') || files.info(data).ok()) return data;
  // A relative path refers to the server's working directory, often the file's own folder.
  std::string beside = io::join_path(io::parent_path(normalize_path(config)), data);
  return files.info(beside).ok() ? beside : data;
}

}  // namespace

Result<std::string> find_data_folder(const std::string& data, const std::string& config) {
  if (!data.empty()) return normalize_path(data);
  io::PosixFileSystem files;
  if (const std::string note = path_in_variable(kServerFileVariable); !note.empty()) {
    const Result<ByteVector> noted = io::read_file(files, note, kOptionBytesMax);
    if (noted.ok() && !noted->empty()) return to_string(*noted);
  }
  if (std::string named = path_in_variable("STRATA_DATA"); !named.empty()) return named;
  const std::string file = config.empty() ? path_in_variable("STRATA_CONFIG") : config;
  if (!file.empty()) return data_folder_in(files, file);
  if (!files.info(kDefaultDataFolder).ok()) {
    Result<std::string> of_service = data_folder_in(files, kSystemConfig);
    if (of_service.ok()) return of_service;
  }
  return std::string(kDefaultDataFolder);
}

void record_data_folder(const std::string& data) {
  const std::string note = path_in_variable(kServerFileVariable);
  if (note.empty()) return;
  io::PosixFileSystem files;
  std::error_code unknown;
  const std::string folder = std::filesystem::absolute(data, unknown).string();
  if (const Status noted = io::write_file_atomic(files, note, as_bytes(folder)); !noted.ok()) {
    log::warning("server.file", {{"error", noted.error().message}});
  }
}

}  // namespace strata::app
