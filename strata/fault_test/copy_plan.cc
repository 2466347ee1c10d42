// Measures the parts of a folder against a budget.
#include "strata/fault_test/copy_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <functional>

#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "strata/base/temporary_folder.h"
#include "strata/fault_test/file_walk.h"

namespace strata::app {
namespace {

struct CopySize {
  uint64_t files = 0;
  uint64_t bytes = 0;
};

constexpr CopySize kNamedCopyMax{20'000, 4 * kGiB};
constexpr CopySize kOtherCopyMax{20'000, 256 * kMiB};
// So that a home folder with many large trees is planned within a second.
constexpr uint64_t kMeasuredFilesMax = 300'000;

// Installed packages and caches, which runs may share, and the data of our own servers.
bool is_shared_folder(const std::string& path) {
  const std::string name = std::filesystem::path(path).filename();
  if (has_word("node_modules site-packages strata-data", name)) return true;
  for (const char* const mark : {"pyvenv.cfg", "conda-meta", "CACHEDIR.TAG"}) {
    if (link_status(entry_path(path, mark))) return true;
  }
  return TemporaryFolder::is_or_was(path);
}

// Also those within "--out=data", or within the script of `sh -c`. Absolute; links are not
// followed.
std::set<std::string> paths_in_arguments(const std::vector<std::string>& command,
                                         const std::filesystem::path& folder) {
  std::set<std::string> paths;
  const auto add = [&](std::string_view word) {
    if (word.starts_with("file://")) word.remove_prefix(word.find("//") + 2);
    paths.insert(folder / word);
  };
  const auto ends_path = [](char c) {
    return std::string_view("=,;&|<>'\"\n*").find(c) != std::string_view::npos;
  };
  for (size_t i = 1; i < command.size(); ++i) {
    std::string argument = command[i];
    add(argument);
    std::ranges::replace_if(argument, ends_path, ' ');
    for (const std::string_view word : split(argument, ' ')) add(word);
  }
  return paths;
}

bool lies_in_tree(const std::string& path, const std::string& top) {
  return (path + "/").starts_with(top.ends_with('/') ? top : top + "/");
}

// Only by a whole argument, since "." in a script is more often the shell's command.
bool names_whole_folder(const std::vector<std::string>& command, const std::string& folder) {
  return std::ranges::any_of(command, [&folder](const std::string& word) {
    std::error_code no_path;
    return std::filesystem::equivalent(word, folder, no_path);
  });
}

class FolderCopyPlanner {
 public:
  FolderCopyPlanner(const std::string& folder, const std::vector<std::string>& command)
      : plan_{.folder = folder},
        device_(link_status(folder).value_or(FileStatus()).st_dev),
        names_all_(names_whole_folder(command, folder)) {
    for (const std::string& name : {folder, environment_variable("PWD")}) {
      std::error_code gone;
      if (name.size() > 1 && name.starts_with('/') &&
          std::filesystem::equivalent(name, folder, gone))
        plan_.names.insert(name);
    }
    for (const std::string& path : paths_in_arguments(command, folder)) add_named(path);
  }

  Result<FolderCopyPlan> make() {
    TRY(take_named(""));
    left_ = kOtherCopyMax;
    for (const uint64_t share : {256U, 16U, 1U}) {
      std::erase_if(others_, [&](const std::string& path) { return take(path, share, false); });
    }
    plan_.too_large = others_;
    plan_.linked.merge(others_);
    for (const std::string& path : named_) note_if_outside(path);
    return std::move(plan_);
  }

 private:
  void add_named(const std::filesystem::path& given) {
    std::error_code no_path;
    std::string path =
        std::filesystem::weakly_canonical(given, no_path).lexically_relative(plan_.folder);
    if (path.ends_with('/')) path.pop_back();
    if (path.empty()) return;
    // Also as it is spelled, since only such a path is led to the copy.
    const auto is_below = [&given](const std::string& top) {
      return lies_in_tree(given, top) && lies_in_tree(given.lexically_normal(), top) &&
             !turns_back_outside(given, top);
    };
    if (!is_below(plan_.folder) && std::ranges::none_of(plan_.names, is_below))
      from_outside_.insert(path);
    named_.insert(std::move(path));
  }

  // A file that exists is most likely a script or an input, and "/key" no path at all.
  void note_if_outside(const std::string& path) {
    std::error_code gone;
    std::filesystem::path whole =
        std::filesystem::weakly_canonical(entry_path(plan_.folder, path), gone);
    if (!link_status(whole)) whole = whole.parent_path();
    if (!whole.has_relative_path() || !std::filesystem::is_directory(whole, gone)) return;
    const auto is_below = std::bind_front(lies_in_tree, path);
    if (is_below("..") || from_outside_.contains(path) ||
        std::ranges::any_of(plan_.linked, is_below))
      plan_.outside.insert(whole);
  }

  // Takes the path from the budget, if it needs at most 1/share of what is left.
  bool take(const std::string& top, uint64_t share, bool is_named) {
    CopySize size;
    std::set<std::string> linked;
    const auto measure = [&](const std::string& path, const FileStatus& status) -> Result<bool> {
      const bool is_linked =
          S_ISDIR(status.st_mode) && ((status.st_dev != device_ && !is_named) ||
                                      is_shared_folder(entry_path(plan_.folder, path)));
      if (is_linked) linked.insert(path);
      if (S_ISREG(status.st_mode)) size.bytes += static_cast<uint64_t>(status.st_size);
      if (++size.files > left_.files / share || size.bytes > left_.bytes / share ||
          ++measured_ > kMeasuredFilesMax) {
        return Error(Code::kTooLarge, "beyond the budget");
      }
      return !is_linked;
    };
    if (!walk_files(plan_.folder, top, measure).ok()) return false;
    left_ = {left_.files - size.files, left_.bytes - size.bytes};
    plan_.linked.merge(linked);
    return true;
  }

  [[nodiscard]] bool leads_to_named(const std::string& path) const {
    const auto below = named_.lower_bound(path + "/");
    if (below == named_.end() || !below->starts_with(path + "/")) return false;
    const std::string whole = entry_path(plan_.folder, path);
    return S_ISDIR(link_status(whole).value_or(FileStatus()).st_mode) && !is_shared_folder(whole);
  }

  Status take_named(const std::string& folder) {
    for (const std::string& name : names_in_folder(entry_path(plan_.folder, folder))) {
      const std::string path = entry_path(folder, name);
      if (named_.contains(path) || (names_all_ && name != ".git")) {
        if (!take(path, 1, true)) return does_not_fit(path);
      } else if (leads_to_named(path)) {
        TRY(take_named(path));
      } else {
        others_.insert(path);
      }
    }
    return others_.size() > kOtherCopyMax.files ? does_not_fit(folder) : Status();
  }

  [[nodiscard]] Error does_not_fit(const std::string& path) const {
    return {Code::kTooLarge,
            fmt::format("the command runs in a copy of this folder, and {} does not fit into {} "
                        "files and {} GiB. Use less data, or --run, which works on the real files",
                        entry_path(plan_.folder, path), kNamedCopyMax.files,
                        kNamedCopyMax.bytes / kGiB)};
  }

  FolderCopyPlan plan_;
  std::set<std::string> named_;
  std::set<std::string> from_outside_;  // of those; a link out there leads to the real folder
  const dev_t device_;
  const bool names_all_;
  std::set<std::string> others_;  // not yet taken
  CopySize left_ = kNamedCopyMax;
  uint64_t measured_ = 0;
};

}  // namespace

Result<FolderCopyPlan> plan_folder_copy(const std::vector<std::string>& command) {
  std::error_code failed;
  const std::string folder = std::filesystem::current_path(failed);
  if (failed) return errno_error(failed.value(), "finding the current folder");
  return FolderCopyPlanner(folder, command).make();
}

bool turns_back_outside(const std::filesystem::path& path, const std::string& folder) {
  std::filesystem::path at;
  for (const std::filesystem::path& part : path) {
    if (part == "..") {
      at = at.lexically_normal();
      if (!lies_in_tree(at, folder) && !lies_in_tree(folder, at)) return true;
    }
    at /= part;
  }
  return false;
}

}  // namespace strata::app
