#include "strata/cli/move_volumes.h"

#include <fmt/format.h>

#include <chrono>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/base/parse.h"
#include "common/codec/json.h"
#include "strata/base/control_client.h"
#include "strata/base/control_paths.h"
#include "strata/base/terminal.h"

namespace strata::roof {
namespace {

constexpr std::chrono::milliseconds kJobLook{200};

Result<nlohmann::json> ask_snapshots(const std::string& data, const nlohmann::json& request) {
  return ask_server(data, "POST", kSnapshotsPath, codec::dump_json(request));
}

Status wait_for_job(const std::string& data, uint64_t id) {
  while (true) {
    TRY_ASSIGN(const nlohmann::json job, ask_snapshots(data, {{"action", "job"}, {"job", id}}));
    if (job.value("ended", false)) {
      end_progress();
      if (!job.value("failed", true)) return {};
      return Error(Code::kInternal, job.value("message", ""));
    }
    print_progress(fmt::format("{}: {}", job.value("what", ""),
                               format_size(job.value("done_bytes", uint64_t{0}))));
    std::this_thread::sleep_for(kJobLook);
  }
}

int64_t seconds_now() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(now).count();
}

}  // namespace

Result<std::vector<MovedVolume>> snapshot_volumes(const std::string& data, bool last) {
  TRY_ASSIGN(const nlohmann::json answer, ask_server(data, "GET", kVolumesPath, ""));
  const nlohmann::json volumes = answer.value("volumes", nlohmann::json::array());
  for (const nlohmann::json& volume : volumes) {
    if (!last || volume.value("clients", 0U) == 0) continue;
    return Error(
        Code::kConflict,
        fmt::format("the volume {} is in use: disconnect its clients, so that nothing that "
                    "they write is left behind",
                    volume.value("name", "")));
  }
  std::vector<MovedVolume> moved;
  for (const nlohmann::json& volume : volumes) {
    const std::string name = volume.value("name", "");
    MovedVolume one{name, fmt::format("move-{}-{}", name, seconds_now())};
    TRY_ASSIGN(
        const nlohmann::json begun,
        ask_snapshots(data, {{"action", "create"}, {"volume", name}, {"name", one.snapshot}}));
    const Status done = wait_for_job(data, begun.value("job", uint64_t{0}));
    if (!done.ok()) return done.error().with_context("the volume " + name);
    moved.push_back(std::move(one));
  }
  return moved;
}

std::string volume_commands(const std::vector<MovedVolume>& volumes, bool into_cluster) {
  if (volumes.empty()) return {};
  std::string out = "and make its volumes from the snapshots that went along:\n";
  for (const MovedVolume& volume : volumes) {
    out += lines("  strata volume create {} --from-snapshot {}{}\n", volume.name, volume.snapshot,
                 into_cluster ? " --on ceph" : "");
  }
  return out;
}

}  // namespace strata::roof
