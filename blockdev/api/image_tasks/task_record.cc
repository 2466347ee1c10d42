// Encodes and decodes image tasks as JSON.
#include "blockdev/api/image_tasks/task_record.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::cloud {
namespace {

constexpr uint64_t kTasksVersion = 1;
constexpr size_t kTaskListBytesMax = 4 * kMiB;
constexpr std::array<std::string_view, 4> kStates = {"active", "completed", "failed", "cancelled"};

// The members that are texts.
constexpr std::pair<const char*, std::string ImageTask::*> kTexts[] = {
    {"id", &ImageTask::id},
    {"account", &ImageTask::account},
    {"description", &ImageTask::description},
    {"token", &ImageTask::token},
    {"request", &ImageTask::request},
    {"prefix", &ImageTask::prefix},
    {"image", &ImageTask::image},
    {"snapshot", &ImageTask::snapshot},
    {"disk_description", &ImageTask::disk_description},
    {"problem", &ImageTask::problem}};

Result<ImageTask> task_from(const nlohmann::json& in) {
  ImageTask out;
  for (const auto& [name, member] : kTexts) {
    TRY_ASSIGN(out.*member, codec::json_string(in, name));
  }
  // Tasks of older versions have no master key.
  if (in.contains("master")) {
    TRY_ASSIGN(out.master, codec::json_string(in, "master"));
  }
  TRY_ASSIGN(out.file.bucket, codec::json_string(in, "bucket"));
  TRY_ASSIGN(out.file.key, codec::json_string(in, "key"));
  TRY_ASSIGN(const std::string format, codec::json_string(in, "format"));
  TRY_ASSIGN(const std::string state, codec::json_string(in, "state"));
  TRY_ASSIGN(const uint64_t made, codec::json_u64(in, "made_ms"));
  TRY_ASSIGN(out.file_bytes, codec::json_u64(in, "file_bytes"));
  out.made_ms = static_cast<int64_t>(made);
  const auto known_format = image::format_of(format);
  const auto known_state = std::ranges::find(kStates, state);
  if (!known_format || known_state == kStates.end()) {
    return Error(Code::kInvalidArgument, "a task has an unknown format or state");
  }
  out.format = *known_format;
  out.state = static_cast<TaskState>(known_state - kStates.begin());
  const nlohmann::json tags = in.value("tags", nlohmann::json::object());
  for (const auto& [key, value] : tags.items()) {
    if (value.is_string()) out.tags[key] = value.get<std::string>();
  }
  return out;
}

}  // namespace

std::string encode_task(const ImageTask& task) {
  nlohmann::json out = {{"bucket", task.file.bucket},
                        {"key", task.file.key},
                        {"format", image::format_name(task.format)},
                        {"state", kStates.at(static_cast<size_t>(task.state))},
                        {"made_ms", task.made_ms},
                        {"file_bytes", task.file_bytes},
                        {"percent", task.percent},
                        {"master", task.master},
                        {"tags", task.tags}};
  for (const auto& [name, member] : kTexts) out[name] = task.*member;
  return codec::dump_json(out);
}

Result<ImageTask> decode_task(Bytes text) {
  TRY_ASSIGN(const nlohmann::json in, codec::parse_json(as_text(text), kTaskListBytesMax));
  TRY_ASSIGN(ImageTask out, task_from(in));
  TRY_ASSIGN(const uint64_t percent, codec::json_u64(in, "percent"));
  out.percent = static_cast<unsigned>(percent);
  return out;
}

Result<std::vector<ImageTask>> decode_task_list(Bytes text) {
  TRY_ASSIGN(const nlohmann::json all, codec::parse_json(as_text(text), kTaskListBytesMax));
  TRY_ASSIGN(const uint64_t version, codec::json_u64(all, "version"));
  if (version != kTasksVersion) {
    return Error(Code::kUnsupported,
                 fmt::format("version {} is newer than this program's {}", version, kTasksVersion));
  }
  const auto tasks = all.find("tasks");
  if (tasks == all.end() || !tasks->is_array()) {
    return Error(Code::kInvalidArgument, "the member 'tasks' must be a list");
  }
  std::vector<ImageTask> out;
  for (const nlohmann::json& one : *tasks) {
    TRY_ASSIGN(ImageTask task, task_from(one));
    out.push_back(std::move(task));
  }
  return out;
}

}  // namespace strata::cloud
