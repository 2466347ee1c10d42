// Expands MinIO's {1...n} folder patterns, and maps its addresses and certificates.
#include "strata/serve/minio_arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/runtime/io/file_system.h"

namespace strata::app {
namespace {

// With several folders, each drive is this subfolder, so that other data can be kept beside it.
constexpr std::string_view kDriveFolder = "drive";

Error bad_folder(std::string_view pattern, std::string_view why) {
  return Error(Code::kInvalidArgument, fmt::format("'{}': {}", pattern.substr(0, 200), why));
}

Status expand(const std::string& pattern, std::vector<std::string>& into) {
  const size_t open = pattern.find('{');
  if (open == std::string::npos) {
    if (into.size() == kDrivesMax) {
      return bad_folder(pattern, fmt::format("there are more than {} folders", kDrivesMax));
    }
    into.push_back(pattern);
    return {};
  }
  const size_t close = pattern.find('}', open);
  const size_t dots = pattern.find("...", open);
  if (close == std::string::npos || dots == std::string::npos || dots > close) {
    return bad_folder(pattern, "a range of folders is written as in /disk{1...4}");
  }
  const std::string first = pattern.substr(open + 1, dots - open - 1);
  const auto from = parse_u64(first);
  const auto to = parse_u64(pattern.substr(dots + 3, close - dots - 3));
  if (!from || !to || *to < *from || *to - *from >= kDrivesMax) {
    return bad_folder(pattern, fmt::format("a range goes up, over at most {} numbers", kDrivesMax));
  }
  for (uint64_t number = *from; number <= *to; ++number) {
    const std::string digits = fmt::format("{:0{}}", number, first.size());
    TRY(expand(pattern.substr(0, open) + digits + pattern.substr(close + 1), into));
  }
  return {};
}

void set_unless_given(ServeArguments& into, std::string_view key, std::vector<std::string> values) {
  std::vector<std::string>& there = into.values.at(find_option_by_key(key).value());
  if (there.empty()) there = std::move(values);
}

constexpr std::string_view kGeneralSwitches = "quiet anonymous json compat no-compat";
constexpr std::string_view kGeneralOptions = "certs-dir S config-dir C";

// "name" of "-name" and "--name=value"; empty if the word is no flag.
std::string_view minio_flag_name(std::string_view word) {
  if (!word.starts_with('-')) return {};
  word.remove_prefix(word.starts_with("--") ? 2 : 1);
  return word.substr(0, word.find('='));
}

}  // namespace

void normalize_minio_arguments(std::vector<std::string>& arguments) {
  auto command = arguments.begin();
  for (bool is_value = false; command != arguments.end(); ++command) {
    if (std::exchange(is_value, false)) continue;
    const std::string_view name = minio_flag_name(*command);
    if (has_word(kGeneralSwitches, name)) continue;
    if (!has_word(kGeneralOptions, name)) break;
    is_value = command->find('=') == std::string::npos;
  }
  if (command == arguments.end() || *command != "server") return;
  std::rotate(arguments.begin(), command, command + 1);
  for (std::string& word : arguments) {
    const std::string_view name = minio_flag_name(word);
    if (name.size() < 2 || word.starts_with("--")) continue;
    if (has_word(kGeneralSwitches, name) || has_word(kGeneralOptions, name) ||
        has_word(kMinioTuningFlags, name) || has_word("address console-address", name)) {
      word.insert(word.begin(), '-');
    }
  }
}

Result<std::vector<std::string>> expand_folders(const std::vector<std::string>& patterns) {
  std::vector<std::string> folders;
  for (const std::string& pattern : patterns) {
    if (pattern.find("://") != std::string::npos) {
      return bad_folder(pattern, "a server here is one machine: name its own folders");
    }
    TRY(expand(pattern, folders));
  }
  return folders;
}

Status translate(const MinioCommand& command, ServeArguments& into) {
  TRY_ASSIGN(const std::vector<std::string> folders, expand_folders(command.folders));
  const auto warn_if_given = [&into](std::string_view key, const char* option, bool applies) {
    if (!applies || into.values.at(find_option_by_key(key).value()).empty()) return;
    into.warnings.push_back({option, fmt::format("it has no effect beside --{}", key)});
  };
  warn_if_given("data", "FOLDER", folders.size() == 1);
  warn_if_given("drive", "each FOLDER after the first", folders.size() > 1);
  warn_if_given("s3", "--address", command.address != MinioCommand().address);
  warn_if_given("admin", "--console-address", !command.console_address.empty());
  if (!folders.empty()) set_unless_given(into, "data", {folders.front()});
  if (folders.size() > 1) {
    std::vector<std::string> drives;
    drives.reserve(folders.size());
    for (const std::string& folder : folders) {
      drives.push_back(io::join_path(folder, std::string(kDriveFolder)));
    }
    set_unless_given(into, "drive", std::move(drives));
  }
  set_unless_given(into, "like", {"minio"});
  into.of_minio = true;
  into.s3_names_no_host = command.address.starts_with(':');
  set_unless_given(into, "s3", {command.address});
  if (!command.console_address.empty()) {
    into.admin_names_no_host = command.console_address.starts_with(':');
    set_unless_given(into, "admin", {command.console_address});
  }
  if (!command.certificates.empty()) {
    set_unless_given(into, "tls_cert", {io::join_path(command.certificates, "public.crt")});
    set_unless_given(into, "tls_key", {io::join_path(command.certificates, "private.key")});
  }
  return {};
}

}  // namespace strata::app
