// Chooses the patterns of the data folder's .gitignore, and writes it.
#include "strata/base/git_ignore.h"

#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "common/base/log.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/runtime/io/quarantine.h"

namespace strata::app {
namespace {

constexpr std::string_view kIgnoreFile = ".gitignore";
constexpr uint64_t kIgnoreFileBytesMax = kMiB;
constexpr std::string_view kIgnoreHeading =
    "# Written by Strata: its data, with secret keys, does not belong in a repository.\n";

// All that a server keeps in its data folder, as patterns.
// clang-format off
constexpr auto kServersNames = std::to_array<std::string_view>({
    ".gitignore", "attached", "azure-token-key.pem", "clock", "compare", "control.sock", "drive",
    "drive[1-3]", "drives", "drives.used", "google-accounts", "image-job-*.log",
    "image-tasks.json", "init.done", "init.sock", "instances.json*", "keys", "keys.lock",
    "nbd.sock", "reset.begun", "self-signed.crt", "self-signed.key", "server.id", "server.lock",
    "server.pid", "snapshot-gc", "snapshot-uploads", "testing", "ublk.json", "vhost-user.json",
    "state-volumes", "states", "volumes", "volumes.known", "workers",
    // Clients keep their settings and logins in these after `strata env`.
    "aws-config", "aws-credentials", "azd-config", "azure-config", "boto-config", "gcloud-config",
    "s3cmd-config"});
// clang-format on

// The pattern that matches a path inside the folder and no other; empty for one outside.
std::string pattern_within(const std::string& data, const std::string& path) {
  std::error_code unknown;
  const auto resolved = [&unknown](const std::string& one) {
    return std::filesystem::weakly_canonical(std::filesystem::absolute(one, unknown), unknown);
  };
  std::string inner = resolved(path).lexically_relative(resolved(data)).string();
  if (inner.ends_with('/')) inner.pop_back();
  if (inner == "." || inner == ".." || inner.starts_with("../")) return {};
  std::string pattern;
  for (const char c : inner) {
    if (std::string_view("\\*?[ ").find(c) != std::string_view::npos) pattern += '\\';
    pattern += c == '\n' ? '?' : c;
  }
  return pattern;
}

std::vector<std::string> servers_patterns(const std::string& data,
                                          const std::vector<std::string>& named) {
  std::vector<std::string> patterns(kServersNames.begin(), kServersNames.end());
  for (const std::string& path : named) {
    std::string pattern = pattern_within(data, path);
    if (pattern.empty() || std::ranges::count(patterns, pattern) != 0) continue;
    patterns.push_back(pattern + ".lock");  // beside a key file
    patterns.push_back(std::move(pattern));
  }
  return patterns;
}

bool is_servers(std::string name, const std::vector<std::string>& patterns) {
  for (const std::string_view ending : {io::kTemporarySuffix, io::kQuarantineSuffix}) {
    if (name.ends_with(ending)) name.resize(name.size() - ending.size());
  }
  return name == "lost+found" || std::ranges::any_of(patterns, [&name](const std::string& pattern) {
           return ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
         });
}

std::string ignore_rules(const std::string& data, const std::vector<std::string>& there,
                         const std::vector<std::string>& patterns) {
  std::error_code unknown;
  const bool shared = std::filesystem::equivalent(data, ".", unknown) ||
                      !std::ranges::all_of(there, [&patterns](const std::string& name) {
                        return is_servers(name, patterns);
                      });
  std::string text(kIgnoreHeading);
  if (!shared) return text + "*\n";
  for (const std::string& pattern : patterns) {
    text.append("/").append(pattern).append("\n");
    text.append("/").append(pattern).append(io::kTemporarySuffix).append("\n");
  }
  return text;
}

bool names_the_keys(std::string_view rules) {
  while (!rules.empty()) {
    std::string_view line = trim_lines(take_until(rules, '\n'));
    if (line.starts_with('/')) line.remove_prefix(1);
    if (::fnmatch(std::string(line).c_str(), "keys", 0) == 0) return true;
  }
  return false;
}

Status settle_ignore_file(io::FileSystem& files, const std::string& data,
                          const std::vector<std::string>& named) {
  const std::string path = io::join_path(data, kIgnoreFile);
  TRY_ASSIGN(const std::vector<std::string> there, files.list(data));
  if (std::ranges::count(there, kIgnoreFile) != 0) {
    TRY_ASSIGN(const ByteVector rules, io::read_file(files, path, kIgnoreFileBytesMax));
    if (names_the_keys(as_text(rules))) return {};
    return Error(Code::kAlreadyExists, "it was there before, and does not name the file 'keys'");
  }
  const std::string rules = ignore_rules(data, there, servers_patterns(data, named));
  return io::write_file_atomic(files, path, as_bytes(rules));
}

}  // namespace

void write_gitignore(io::FileSystem& files, const std::string& data,
                     const std::vector<std::string>& named) {
  const Status settled = settle_ignore_file(files, data, named);
  if (settled.ok()) return;
  log::warning("data.gitignore",
               {{"file", io::join_path(data, kIgnoreFile)},
                {"why", settled.error().message},
                {"note",
                 "`git add` may take the master keys and the drives: let git ignore them, or give "
                 "the server a folder of its own with --data"}});
}

}  // namespace strata::app
