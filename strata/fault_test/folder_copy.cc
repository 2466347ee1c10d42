// Copies a folder, finds what has changed in the copy, and copies that again.
#include "strata/fault_test/folder_copy.h"

#include <fcntl.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/runtime/harness/worker.h"
#include "strata/base/client_environment.h"
#include "strata/base/temporary_folder.h"

namespace strata::app {
namespace {

constexpr uint32_t kCopyChangeEvents = IN_MODIFY | IN_ATTRIB | IN_CLOSE_WRITE | IN_MOVE |
                                       IN_CREATE | IN_DELETE | IN_DELETE_SELF | IN_MOVE_SELF;
// The parents of the copy get this time, so that any new entry in them shows.
constexpr timespec kCopyParentTime{.tv_sec = 1'000'000'000, .tv_nsec = 0};

std::string top_entry_of(const std::string& path) {
  return path.substr(0, path.find('/'));
}

bool is_unchanged_file(const FileStatus& old, const FileStatus& now) {
  const auto same = [](timespec a, timespec b) {
    return a.tv_sec == b.tv_sec && a.tv_nsec == b.tv_nsec;
  };
  if (old.st_mode != now.st_mode || old.st_ino != now.st_ino) return false;
  return S_ISDIR(now.st_mode) || (old.st_size == now.st_size && same(old.st_mtim, now.st_mtim) &&
                                  same(old.st_ctim, now.st_ctim));
}

Status set_modified_time(const std::string& path, timespec time) {
  const std::array<timespec, 2> times{time, time};
  if (utimensat(AT_FDCWD, path.c_str(), times.data(), AT_SYMLINK_NOFOLLOW) == 0) return {};
  return errno_error(errno, "setting the time of " + path);
}

Status remove_from_copy(const std::string& path) {
  if (unlink(path.c_str()) == 0 || errno == ENOENT || remove_folder_tree(path)) return {};
  return Error(Code::kIo, "cannot remove " + path + ", which the last run left; is it mounted?");
}

bool has_parent_in(const std::set<std::string>& paths, const std::string& path) {
  for (size_t end = path.find('/'); end != std::string::npos; end = path.find('/', end + 1)) {
    if (paths.contains(path.substr(0, end))) return true;
  }
  return false;
}

// Whether a local path may follow. In the folder /data, neither s3://data nor "$URL"/data is one.
bool leads_to_local_path(std::string_view before) {
  if (before.ends_with(R"(":")")) return true;  // a value in JSON
  if (before.ends_with('"') || before.ends_with('\'')) before.remove_suffix(1);
  if (before.ends_with('\\')) before.remove_suffix(1);
  const std::string_view word = before.substr(before.find_last_of(" \t\n=<>([,;@&|") + 1);
  const bool is_option = word.size() == 2 && word.front() == '-';
  const bool is_path_list = word.starts_with('/') && word.ends_with(':');
  for (const char* const end : {"file://", "fileb://", "file:", "sqlite:", ":///"}) {
    if (word.ends_with(end)) return true;
  }
  return word.empty() || is_option || is_path_list;
}

bool begins_with_folder(std::string_view text, std::string_view folder) {
  if (!text.starts_with(folder)) return false;
  text.remove_prefix(folder.size());
  return text.empty() || text.find_first_of("/ \t\n\"'\\`)<>,:;&|") == 0;
}

}  // namespace

std::string FolderCopy::redirected(std::string_view text) const {
  // In a script, a space that the path gains would make two paths of it.
  const auto is_safe = [&](const std::string& name) {
    const std::string& gained = name == plan_.folder ? base_ : path_;
    return text.find(' ') == std::string_view::npos ||
           gained.find_first_of(" \t\n\"'$&;()*") == std::string::npos;
  };
  std::string out;
  for (size_t at = 0; at < text.size();) {
    const auto name =
        std::ranges::find_if(plan_.names, std::bind_front(begins_with_folder, text.substr(at)));
    if (name != plan_.names.end() && leads_to_local_path(text.substr(0, at)) &&
        (at == 0 || is_safe(*name))) {
      out += path_;
      at += name->size();
    } else {
      out += text[at++];
    }
  }
  return out;
}

void FolderCopy::redirect_environment() const {
  EnvironmentChanges changes;
  for (const std::string& name : variable_names()) {
    const std::string value = environment_variable(name.c_str());
    // Temporary files are no result, and our sockets are found by these.
    if (has_word("TMPDIR XDG_RUNTIME_DIR", name)) continue;
    if (std::string led = redirected(value); led != value) changes[name] = std::move(led);
  }
  change_environment(changes);
}

bool FolderCopy::is_original(const std::string& path) const {
  const auto tree = copied_.find(top_entry_of(path));
  return tree != copied_.end() && tree->second.contains(path);
}

Result<bool> FolderCopy::copy_entry(const std::string& path, const FileStatus& status) {
  TRY(harness::check_interrupt());
  const std::string from = entry_path(plan_.folder, path);
  const std::string to = entry_path(path_, path);
  const std::string top = top_entry_of(path);
  // The copy itself may lie within the folder.
  if (S_ISDIR(status.st_mode) && TemporaryFolder::is_or_was(from)) return false;
  const bool is_copied = !plan_.linked.contains(path) && ::access(from.c_str(), R_OK) == 0;
  std::error_code failed;
  if (S_ISLNK(status.st_mode)) {
    std::filesystem::path target = std::filesystem::read_symlink(from, failed);
    // Not of the link itself, whose target may not exist yet.
    const std::filesystem::path named = std::filesystem::path(from).parent_path() / target;
    const std::string real = std::filesystem::weakly_canonical(named, failed);
    const auto is_inside = [this](const std::string& one) {
      return (one + "/").starts_with(entry_path(plan_.folder, ""));
    };
    if (!is_inside(real)) {
      links_out_.insert(path);
    } else if (target.is_absolute() || !is_inside(named.lexically_normal()) ||
               turns_back_outside(named, plan_.folder)) {
      target = base_ + real;  // a link above the folder would lead back to the real one
    }
    std::filesystem::create_symlink(target, to, failed);
  } else if (is_copied && S_ISDIR(status.st_mode)) {
    if (mkdir(to.c_str(), status.st_mode | S_IRWXU) != 0) return errno_error(errno, "making " + to);
    const int watch = inotify_add_watch(events_.get(), to.c_str(), kCopyChangeEvents);
    if (watch < 0) walked_.insert(top);
    if (!walked_.contains(top)) watched_[watch] = top;
  } else if (is_copied && S_ISREG(status.st_mode)) {
    // Programs that synchronise files go by their times.
    if (std::filesystem::copy_file(from, to, failed)) TRY(set_modified_time(to, status.st_mtim));
  } else {
    std::filesystem::create_symlink(from, to, failed);
    links_out_.insert(path);
  }
  if (failed && link_status(from))
    return errno_error(failed.value(), "copying " + from + " to " + to);
  if (const std::optional<FileStatus> made = link_status(to)) copied_[top][path] = *made;
  return is_copied;
}

Status FolderCopy::copy_tree(const std::string& top) {
  return walk_files(plan_.folder, top, std::bind_front(&FolderCopy::copy_entry, this));
}

Status FolderCopy::make_anew() {
  TRY(remove_from_copy(base_));
  parents_.clear();
  copied_.clear();
  watched_.clear();
  walked_.clear();
  events_ = UniqueFd(inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
  std::error_code failed;
  std::filesystem::create_directories(path_, failed);
  if (failed) return errno_error(failed.value(), "making " + path_);
  for (std::filesystem::path real = plan_.folder; real.has_relative_path();) {
    real = real.parent_path();
    for (const std::string& name : names_in_folder(real)) {
      const std::string entry = real / name;
      if (symlink(entry.c_str(), (base_ + entry).c_str()) != 0 && errno != EEXIST) {
        return errno_error(errno, "linking to " + entry);
      }
    }
    parents_.push_back(base_ + real.string());
    TRY(set_modified_time(parents_.back(), kCopyParentTime));
  }
  for (const std::string& name : names_in_folder(plan_.folder)) TRY(copy_tree(name));
  std::set<std::string> unwatched = walked_;
  read_events();  // our own
  walked_ = std::move(unwatched);
  is_made_ = true;
  return {};
}

void FolderCopy::read_events() {
  std::array<char, 16 * kKiB> buffer{};
  for (ssize_t count = 0; (count = read(events_.get(), buffer.data(), buffer.size())) > 0;) {
    for (size_t at = 0; at < static_cast<size_t>(count);) {
      inotify_event event{};
      std::memcpy(&event, buffer.data() + at, sizeof(event));
      at += sizeof(event) + event.len;
      if (const auto top = watched_.find(event.wd); top != watched_.end())
        walked_.insert(top->second);
      if ((event.mask & IN_Q_OVERFLOW) == 0) continue;
      for (const auto& [name, tree] : copied_) walked_.insert(name);
    }
  }
}

Result<std::set<std::string>> FolderCopy::changed_paths() {
  read_events();
  std::set<std::string> tops;
  for (std::string& name : names_in_folder(path_)) tops.insert(std::move(name));
  for (const auto& [name, tree] : copied_) tops.insert(name);
  std::set<std::string> changed;
  const Tree none;
  for (const std::string& top : tops) {
    const Tree& tree = copied_.contains(top) ? copied_.at(top) : none;
    std::set<std::string_view> unchanged;
    const auto is_quiet = [&] { return unchanged.contains(top) && !walked_.contains(top); };
    const auto see = [&](const std::string& path, const FileStatus& status) -> Result<bool> {
      const auto old = tree.find(path);
      if (old != tree.end() && is_unchanged_file(old->second, status)) {
        unchanged.insert(old->first);
      } else {
        changed.insert(path);
      }
      if (changed.size() > fault_test::kItemsMax) return too_many_files_to_compare();
      return !is_quiet();
    };
    TRY(walk_files(path_, top, see));
    if (is_quiet()) continue;
    for (const auto& [path, status] : tree) {
      if (!unchanged.contains(path)) changed.insert(path);
    }
  }
  return changed;
}

Status FolderCopy::undo_changes() {
  TRY_ASSIGN(const std::set<std::string> changed, changed_paths());
  for (const std::string& path : changed) {
    // The parent is restored as a whole. It may be a link to real files by now.
    if (has_parent_in(changed, path)) continue;
    TRY(remove_from_copy(entry_path(path_, path)));
    if (is_original(path)) TRY(copy_tree(path));
  }
  return {};
}

Status FolderCopy::restore_and_enter() {
  const auto is_untouched = [](const std::string& parent) {
    return link_status(parent).value_or(FileStatus()).st_mtim.tv_sec == kCopyParentTime.tv_sec;
  };
  std::error_code gone;
  const bool is_intact =
      is_made_ && std::ranges::all_of(parents_, is_untouched) &&
      std::filesystem::canonical(path_, gone) / "" == std::filesystem::path(path_) / "";
  TRY(is_intact ? undo_changes() : make_anew());
  if (chdir(path_.c_str()) != 0) return errno_error(errno, "entering " + path_);
  change_environment({{"PWD", path_}});
  return {};
}

}  // namespace strata::app
