// Asks the server for its contents, and adds files and output.
#include "strata/fault_test/run_recorder.h"

#include <fmt/format.h>

#include "common/base/strings.h"
#include "common/gateway/fault_test/search/text_forms.h"
#include "strata/base/control_client.h"

namespace strata::app {
namespace {

constexpr size_t kStdoutLinesShownMax = 10;
constexpr size_t kStdoutLineBytesShownMax = 200;

// Not shell_word(), which needs bash for a line break.
std::string posix_shell_word(std::string_view word) {
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out + "'";
}

void add_file_item(fault_test::Contents& contents, const std::string& path,
                   const std::string& name) {
  for (std::string_view rest = name; !rest.empty();) {
    const std::string_view part = take_until(rest, '/');
    if (has_word(".git .cache .pytest_cache __pycache__", part)) {
      contents.left_out.emplace(part, "a tool's own files");
      return;
    }
  }
  std::optional<fault_test::Item> item = read_file_item(path, name);
  if (!item) return;
  if (item->bytes > 0 && item->digest.empty()) {
    contents.left_out["the content of " + label_of(*item)] = "too large or unreadable";
  }
  contents.items.push_back(std::move(*item));
}

std::string last_shown_lines(std::string_view output) {
  const std::vector<std::string> lines = fault_test::shown_output(output).lines;
  const size_t first = lines.size() - std::min(lines.size(), kStdoutLinesShownMax);
  std::string out = first > 0 ? "...\n" : "";
  for (size_t i = first; i < lines.size(); ++i) {
    out += lines[i].substr(0, kStdoutLineBytesShownMax);
    out += lines[i].size() > kStdoutLineBytesShownMax ? "...\n" : "\n";
  }
  return out;
}

}  // namespace

std::string RunRecorder::stdout_path(uint64_t copy) const {
  return fmt::format("{}/stdout{}", context_.folder, copy);
}

std::string RunRecorder::workload(uint64_t copy) const {
  std::string text = context_.commands.run;
  for (const std::string& word : context_.commands.words) {
    text += posix_shell_word(context_.copy->redirected(word)) + ' ';
  }
  if (!context_.commands.compares()) return text;
  return fmt::format("exec >>{}; {}", posix_shell_word(stdout_path(copy)), text);
}

Result<fault_test::Contents> RunRecorder::server_and_fault_dir() const {
  TRY_ASSIGN(fault_test::Contents contents, call_route(context_.data, fault_test::kGetContents));
  const std::string folder = context_.folder + "/dir";
  size_t files = 0;
  const auto see = [&](const std::string& path, const FileStatus& /*status*/) -> Result<bool> {
    if (++files > fault_test::kItemsMax) return too_many_files_to_compare();
    add_file_item(contents, entry_path(folder, path), "$FAULT_DIR/" + path);
    return true;
  };
  TRY(walk_files(folder, "", see));
  return contents;
}

Status RunRecorder::record_start() {
  if (!context_.commands.compares()) return {};
  TRY_ASSIGN(before_, server_and_fault_dir());
  if (context_.copy == nullptr) return {};
  TRY_ASSIGN(set_up_, context_.copy->changed_paths());
  for (const std::string& path : set_up_) {
    add_file_item(before_, entry_path(context_.copy->path(), path), path);
  }
  return {};
}

// Files that nobody touched are in neither list, and are never read.
Status RunRecorder::add_copied_folder(fault_test::Contents& after) {
  FolderCopy& copy = *context_.copy;
  TRY_ASSIGN(const std::set<std::string> changed, copy.changed_paths());
  for (const std::string& path : changed) {
    if (!set_up_.contains(path) && copy.is_original(path)) {
      add_file_item(before_, entry_path(copy.real_path(), path), path);
    }
    add_file_item(after, entry_path(copy.path(), path), path);
  }
  for (const std::string& path : copy.links_out()) after.left_out[path] = "linked, not copied";
  return {};
}

Status RunRecorder::record_end(bool two_copies, uint64_t shown_copy,
                               fault_test::RunResult& result) {
  if (!context_.commands.compares()) return {};
  TRY_ASSIGN(fault_test::Contents after, server_and_fault_dir());
  if (context_.copy != nullptr) {
    TRY(add_copied_folder(after));
  } else {
    after.left_out["files outside $FAULT_DIR"] = "with --run";
  }
  for (const uint64_t copy : {1U, 2U}) {
    std::optional<fault_test::Item> output = read_file_item(
        stdout_path(copy), two_copies ? fmt::format("stdout of copy {}", copy) : "stdout",
        fault_test::ItemKind::kOutput);
    if (!output) continue;
    if (copy == shown_copy) result.workload.output.insert(0, last_shown_lines(output->text));
    after.items.push_back(std::move(*output));
  }
  // Of what was there before, only messages are shown by their text.
  for (fault_test::Item& item : before_.items) {
    if (item.kind != fault_test::ItemKind::kMessage) item.text.clear();
  }
  result.before = std::move(before_);
  result.after = std::move(after);
  return {};
}

}  // namespace strata::app
