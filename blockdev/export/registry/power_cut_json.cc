// Parses power-cut requests, and formats their reports as JSON and text.
#include "blockdev/export/registry/power_cut_json.h"

#include <fmt/format.h>

#include <array>
#include <nlohmann/json.hpp>

#include "blockdev/export/registry/power_cuts.h"
#include "common/base/codec/json.h"
#include "common/base/parse.h"

namespace strata::exports {
namespace {

constexpr auto kCutStates = std::to_array<std::string_view>({"armed", "done", "cancelled"});
constexpr size_t kLossesPrinted = 10;

Status take_other_volumes(const nlohmann::json& names, CutRequest& out) {
  if (!names.is_array() || names.size() >= volume::kVolumesMax) {
    return Error(Code::kInvalidArgument, "the member 'with' must be a list of volumes");
  }
  for (const nlohmann::json& name : names) {
    if (!name.is_string()) return Error(Code::kInvalidArgument, "a volume's name is a text");
    out.volumes.push_back(name.get<std::string>());
  }
  return {};
}

Status take_cut_member(const nlohmann::json& request, const std::string& member, CutRequest& out) {
  if (member == "with") return take_other_volumes(request[member], out);
  if (member == "keep") {
    TRY_ASSIGN(const std::string keep, codec::json_string(request, "keep"));
    TRY_ASSIGN(out.rule.keep, layers::parse_keep(keep));
  } else if (member == "seed") {
    TRY_ASSIGN(out.rule.seed, codec::json_u64(request, "seed"));
  } else if (member == "sector_bytes") {
    TRY_ASSIGN(const uint64_t bytes, codec::json_u64(request, "sector_bytes"));
    TRY(layers::check_sector_bytes(bytes));
    out.rule.sector_bytes = static_cast<uint32_t>(bytes);
  } else if (member == "at_write" || member == "at_flush") {
    TRY_ASSIGN(const uint64_t count, codec::json_u64(request, member.c_str()));
    if (count == 0) return Error(Code::kInvalidArgument, "writes and flushes are counted from 1");
    (member == "at_write" ? out.trigger.at_write : out.trigger.at_flush) = count;
  } else {
    return Error(
        Code::kInvalidArgument,
        "a power cut has the members with, keep, seed, sector_bytes, at_write and at_flush");
  }
  return {};
}

Result<CutRequest> parse_cut_request(const std::string& volume, const std::string& body) {
  TRY_ASSIGN(const nlohmann::json request,
             codec::parse_json(body.empty() ? "{}" : body, codec::kJsonRequestBytesMax));
  if (!request.is_object()) return Error(Code::kInvalidArgument, "the request must be an object");
  CutRequest out{.volumes = {volume}, .rule = {.seed = SystemRandom().below(1'000'000'000)}};
  for (const auto& member : request.items()) TRY(take_cut_member(request, member.key(), out));
  return out;
}

std::string_view change_name(device::Op op) {
  if (op == device::Op::kTrim) return "trim";
  return op == device::Op::kWrite ? "write" : "write-zeroes";
}

nlohmann::json volume_cut_json(const VolumeCut& cut) {
  nlohmann::json out = {{"name", cut.name},
                        {"kept", cut.report.kept},
                        {"torn", cut.report.torn},
                        {"dropped", cut.report.dropped},
                        {"lost_bytes", cut.report.lost_bytes},
                        {"written_back", cut.report.written_back},
                        {"lost", nlohmann::json::array()},
                        {"attachments", cut.attachments}};
  if (!cut.problem.empty()) out["problem"] = cut.problem;
  for (const layers::LostWrite& lost : cut.report.lost) {
    out["lost"].push_back({{"op", change_name(lost.op)},
                           {"offset", lost.offset},
                           {"length", lost.length},
                           {"kept_bytes", lost.kept_bytes}});
  }
  return out;
}

nlohmann::json cut_json(const CutRecord& cut) {
  nlohmann::json out = {{"state", kCutStates.at(static_cast<size_t>(cut.state))},
                        {"keep", layers::keep_name(cut.request.rule.keep)},
                        {"seed", cut.request.rule.seed},
                        {"sector_bytes", cut.request.rule.sector_bytes},
                        {"volumes", nlohmann::json::array()}};
  if (cut.request.trigger.at_write != 0) out["at_write"] = cut.request.trigger.at_write;
  if (cut.request.trigger.at_flush != 0) out["at_flush"] = cut.request.trigger.at_flush;
  for (const VolumeCut& one : cut.volumes) out["volumes"].push_back(volume_cut_json(one));
  if (cut.state == CutRecord::State::kDone) return out;
  for (const std::string& name : cut.request.volumes) out["volumes"].push_back({{"name", name}});
  return out;
}

uint64_t count_in(const nlohmann::json& object, const char* member) {
  return object.value(member, uint64_t{0});
}

std::string losses_text(const nlohmann::json& volume) {
  const std::string name = volume.value("name", "");
  if (volume.contains("problem")) {
    return fmt::format("{}: more may have survived than was asked for: {}\n", name,
                       volume.value("problem", ""));
  }
  const uint64_t lost = count_in(volume, "dropped") + count_in(volume, "torn");
  std::string out = fmt::format("{}: {} unflushed writes: {} dropped, {} torn, {} kept; {} lost\n",
                                name, lost + count_in(volume, "kept"), count_in(volume, "dropped"),
                                count_in(volume, "torn"), count_in(volume, "kept"),
                                format_size(count_in(volume, "lost_bytes")));
  const nlohmann::json listed = volume.value("lost", nlohmann::json::array());
  for (size_t i = 0; i < std::min(listed.size(), kLossesPrinted); ++i) {
    const nlohmann::json& one = listed[i];
    const uint64_t kept = count_in(one, "kept_bytes");
    out += fmt::format("  {} of {} bytes at {}: {}\n", one.value("op", ""), count_in(one, "length"),
                       count_in(one, "offset"),
                       kept == 0 ? "dropped" : fmt::format("torn, {} bytes kept", kept));
  }
  if (lost > kLossesPrinted) out += fmt::format("  and {} more\n", lost - kLossesPrinted);
  if (const uint64_t early = count_in(volume, "written_back"); early != 0) {
    out +=
        fmt::format("  {} other unflushed writes survive: the cache had no room for them\n", early);
  }
  if (!volume.value("attachments", nlohmann::json::array()).empty()) {
    out += fmt::format(
        "  its attachment is cut off; restart the virtual machine, or end the programs that use it "
        "and run: strata volume attach {}\n",
        name);
  }
  return out;
}

}  // namespace

Result<nlohmann::json> handle_power_cut(PowerCuts& cuts, const std::string& method,
                                        const std::string& volume, const std::string& body) {
  if (method == "POST") {
    TRY_ASSIGN(const CutRequest request, parse_cut_request(volume, body));
    TRY_ASSIGN(const CutRecord cut, cuts.cut(request));
    return cut_json(cut);
  }
  if (method == "DELETE") {
    cuts.cancel(volume);
  } else if (method != "GET") {
    return Error(Code::kUnsupported, "a power cut takes GET, POST and DELETE");
  }
  TRY_ASSIGN(const CutRecord cut, cuts.latest(volume));
  return cut_json(cut);
}

std::string power_cut_text(const nlohmann::json& cut) {
  const std::string state = cut.value("state", "");
  if (state == "cancelled") return "the power cut is cancelled\n";
  std::string out = state == "armed" ? "power cut armed" : "power cut";
  if (cut.contains("at_write")) out += fmt::format(" at write {}", count_in(cut, "at_write"));
  if (cut.contains("at_write") && cut.contains("at_flush")) out += " or";
  if (cut.contains("at_flush")) out += fmt::format(" at flush {}", count_in(cut, "at_flush"));
  out += " with --keep " + cut.value("keep", "");
  if (cut.value("keep", "") == "random") {
    out += fmt::format(" --seed {} --sector-size {}", count_in(cut, "seed"),
                       count_in(cut, "sector_bytes"));
  }
  out += "\n";
  if (state == "armed") return out;
  for (const nlohmann::json& volume : cut.value("volumes", nlohmann::json::array())) {
    out += losses_text(volume);
  }
  return out;
}

}  // namespace strata::exports
