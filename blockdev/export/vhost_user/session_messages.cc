// Session: the handlers of the vhost-user control messages.

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include "blockdev/export/vhost_user/session.h"
#include "common/base/log.h"

namespace strata::vhost_user {
namespace {

// Accepts only an eventfd, or a pipe end with this access mode. Anything else, such as a file on a
// slow filesystem, could block the thread. The flags are left alone: they are shared with the front
// end, which may rely on blocking reads.
Status check_event(int fd, int pipe_mode) {
  std::array<char, 64> target{};
  const std::string link = fmt::format("/proc/self/fd/{}", fd);
  const ssize_t length = readlink(link.c_str(), target.data(), target.size());
  const std::string_view found(target.data(), static_cast<size_t>(std::max<ssize_t>(length, 0)));
  if (found.starts_with("pipe:") && (fcntl(fd, F_GETFL) & O_ACCMODE) == pipe_mode) return {};
  if (found != "anon_inode:[eventfd]") {
    return Error(Code::kInvalidArgument,
                 "a ring's descriptor is not an eventfd or the right end of a pipe");
  }
  return {};
}

Status check_socket(int fd) {
  struct stat found{};
  if (fstat(fd, &found) != 0 || !S_ISSOCK(found.st_mode)) {
    return Error(Code::kInvalidArgument, "the back end's channel is not a socket");
  }
  return {};
}

Result<UniqueFd> make_inflight_memory(uint64_t bytes) {
  UniqueFd fd(memfd_create("strata-inflight", MFD_CLOEXEC | MFD_ALLOW_SEALING));
  if (!fd.valid()) return errno_error(errno, "memory for requests in flight");
  if (ftruncate(fd.get(), static_cast<off_t>(bytes)) != 0 ||
      fcntl(fd.get(), F_ADD_SEALS, F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_SEAL) != 0) {
    return errno_error(errno, "memory for requests in flight");
  }
  return fd;
}

}  // namespace

Status Session::handle_message(const Request& request, std::vector<UniqueFd>& fds) {
  switch (request.kind) {
    case Message::kSetMemTable:
    case Message::kAddMemRegion:
    case Message::kRemoveMemRegion:
    case Message::kGetMaxMemSlots:
    case Message::kGetInflightFd:
    case Message::kSetInflightFd:
      return handle_memory_message(request, fds);
    case Message::kSetVringNum:
    case Message::kSetVringAddr:
    case Message::kSetVringBase:
    case Message::kGetVringBase:
    case Message::kSetVringKick:
    case Message::kSetVringCall:
    case Message::kSetVringErr:
    case Message::kSetVringEnable:
      return handle_ring_message(request, fds);
    default:
      return handle_device_message(request, fds);
  }
}

Status Session::handle_device_message(const Request& request, std::vector<UniqueFd>& fds) {
  switch (request.kind) {
    case Message::kGetFeatures:
      send_number(offered_features());
      return {};
    case Message::kSetFeatures:
      return set_features(request.number);
    case Message::kGetProtocolFeatures:
      send_number(kProtocolOffered);
      return {};
    case Message::kSetProtocolFeatures:
      if ((request.number & ~kProtocolOffered) != 0) {
        return Error(Code::kUnsupported, fmt::format("the protocol features {:#x} were not offered",
                                                     request.number & ~kProtocolOffered));
      }
      protocol_features_ = request.number;
      return {};
    case Message::kGetQueueNum:
      send_number(options_.queues);
      return {};
    case Message::kGetConfig:
      get_config(request);
      return {};
    case Message::kSetConfig:
      return set_config(request);
    case Message::kSetBackendRequestFd:
      TRY(check_socket(fds.front().get()));
      backend_channel_ = std::move(fds.front());
      return {};
    case Message::kResetDevice:
      reset_device();
      return {};
    case Message::kResetOwner:
      for (const auto& queue : queues_) queue->set_enabled(false);
      return {};
    default:  // SET_OWNER: a connection has only one front end anyway
      return {};
  }
}

Status Session::set_features(uint64_t features) {
  if ((features & ~offered_features()) != 0) {
    return Error(Code::kUnsupported, fmt::format("the features {:#x} were not offered",
                                                 features & ~offered_features()));
  }
  shared_.features = features;
  // Without protocol features there is no message that enables a ring.
  if ((features & kProtocolFeatures) == 0) {
    for (const auto& queue : queues_) queue->set_enabled(true);
  }
  return {};
}

void Session::get_config(const Request& request) {
  if (request.config.size == 0) return send_reply({});  // an empty or invalid range
  (void)shared_.has_grown();
  reported_bytes_ = shared_.device_bytes;
  // A front end that reads the config before any ring has run is new: unless a mode is already
  // known, it starts in write-back mode.
  if (!has_run_ && shared_.cache == CacheChoice::kUnknown) shared_.cache = CacheChoice::kWriteBack;
  const device::Geometry geometry = shared_.device->geometry();
  BlockConfig config;
  config.capacity = shared_.device_bytes / kSectorBytes;
  config.seg_max = kSegmentsOffered;
  // The topology counts in logical blocks; all else in sectors of 512 bytes.
  config.block_bytes = std::max(geometry.block_bytes_min, kSectorBytes);
  const uint32_t blocks = std::max(geometry.block_bytes_preferred / config.block_bytes, 1U);
  config.physical_block_exponent = static_cast<uint8_t>(std::bit_width(blocks) - 1);
  config.io_blocks_min = static_cast<uint16_t>(std::min<uint32_t>(blocks, UINT16_MAX));
  config.writeback = shared_.cache == CacheChoice::kWriteBack ? 1 : 0;
  config.queues = static_cast<uint16_t>(options_.queues);
  config.discard_sectors_max = kDiscardSectorsMax;
  config.discard_ranges_max = kRangesMax;
  config.discard_alignment_sectors = blocks * (config.block_bytes / kSectorBytes);
  config.write_zeroes_sectors_max = kWriteZeroesSectorsMax;
  config.write_zeroes_ranges_max = kRangesMax;
  config.write_zeroes_may_unmap = 1;
  // Config space beyond the fields that this version knows reads as zeroes.
  std::array<std::byte, kConfigBytesMax> space{};
  std::memcpy(space.data(), &config, sizeof config);
  std::array<std::byte, sizeof(ConfigRange) + kConfigBytesMax> out{};
  std::memcpy(out.data(), &request.config, sizeof(ConfigRange));
  std::memcpy(out.data() + sizeof(ConfigRange), space.data() + request.config.offset,
              request.config.size);
  send_reply(Bytes(out).first(sizeof(ConfigRange) + request.config.size));
}

Status Session::set_config(const Request& request) {
  const ConfigRange& range = request.config;
  const auto value = static_cast<uint8_t>(request.config_bytes.front());
  if (range.offset != kConfigWceOffset || range.size != 1 || value > 1) {
    return Error(Code::kInvalidArgument,
                 "of the configuration only the write cache may be set, to 0 or 1");
  }
  shared_.cache = value != 0 ? CacheChoice::kWriteBack : CacheChoice::kWriteThrough;
  store_cache_choice(cache_record_, shared_.cache);
  return {};
}

void Session::reset_device() {
  for (const auto& queue : queues_) {
    if (queue->running()) queue->stop();
    queue->set_enabled(false);
  }
  // The cache mode stays: QEMU goes on showing the guest the last one, and does not send it again.
  shared_.features = 0;
}

Status Session::handle_ring_message(const Request& request, std::vector<UniqueFd>& fds) {
  if (request.ring >= queues_.size()) {
    return Error(Code::kInvalidArgument, fmt::format("there is no ring {}; this disk has {}",
                                                     request.ring, queues_.size()));
  }
  Queue& queue = *queues_[request.ring];
  const int pipe_mode = request.kind == Message::kSetVringKick ? O_RDONLY : O_WRONLY;
  if (!fds.empty()) TRY(check_event(fds.front().get(), pipe_mode));
  UniqueFd fd = fds.empty() ? UniqueFd() : std::move(fds.front());
  switch (request.kind) {
    case Message::kSetVringNum:
      return queue.set_entries(request.state.number);
    case Message::kSetVringAddr:
      return queue.set_address(request.address);
    case Message::kSetVringBase:
      return queue.set_base(request.state.number);
    case Message::kGetVringBase: {
      VringState state{request.ring, queue.stop()};
      send_reply(std::as_bytes(std::span(&state, 1)));
      return {};
    }
    case Message::kSetVringKick:
      if (!fd.valid()) {
        return Error(Code::kUnsupported, "rings are not polled: give an eventfd for kicks");
      }
      has_run_ = true;
      return queue.start(std::move(fd));
    case Message::kSetVringCall:
      queue.set_call(std::move(fd));
      return {};
    case Message::kSetVringErr:
      queue.set_error(std::move(fd));
      return {};
    default:
      if (request.state.number > 1) {
        return Error(Code::kInvalidArgument, "a ring is enabled by 1 and disabled by 0");
      }
      queue.set_enabled(request.state.number == 1);
      shared_.pump_wanted = true;
      return {};
  }
}

Status Session::handle_memory_message(const Request& request, std::vector<UniqueFd>& fds) {
  switch (request.kind) {
    case Message::kSetMemTable: {
      // Replace the old table only if the new one is valid.
      GuestMemory memory;
      for (uint32_t i = 0; i < request.region_count; ++i) {
        TRY(memory.add(request.region(i), fds[i].get()));
      }
      shared_.memory = std::move(memory);
      break;
    }
    case Message::kAddMemRegion:
      TRY(shared_.memory.add(request.region(0), fds.front().get()));
      break;
    case Message::kRemoveMemRegion:
      TRY(shared_.memory.remove(request.region(0)));
      break;
    case Message::kGetMaxMemSlots:
      send_number(kRegionsMax);
      return {};
    case Message::kGetInflightFd:
      return get_inflight(request);
    default:
      return set_inflight(request, fds.front().get());
  }
  for (const auto& queue : queues_) queue->remap();
  return {};
}

Status Session::get_inflight(const Request& request) {
  InflightDescription out = request.inflight;
  out.bytes = InflightLog::region_bytes(out.entries) * out.queues + kCacheRecordBytes;
  out.file_offset = 0;
  TRY_ASSIGN(const UniqueFd memory, make_inflight_memory(out.bytes));
  send_reply(std::as_bytes(std::span(&out, 1)).first(request.payload_bytes), memory.get());
  return {};
}

Status Session::set_inflight(const Request& request, int fd) {
  const InflightDescription& described = request.inflight;
  const uint64_t stride = InflightLog::region_bytes(described.entries);
  const uint64_t logs = stride * described.queues;
  // A region without the cache record comes from an earlier version.
  const bool good = described.bytes == logs || described.bytes == logs + kCacheRecordBytes;
  if (!good || described.file_offset % alignof(uint64_t) != 0) {
    return Error(
        Code::kInvalidArgument,
        fmt::format("{} bytes at {} are no log of {} rings of {} requests in flight",
                    described.bytes, described.file_offset, described.queues, described.entries));
  }
  for (const auto& queue : queues_) {
    if (queue->running()) return Error(Code::kConflict, "a ring is running");
  }
  TRY_ASSIGN(inflight_, SharedMapping::map(fd, described.file_offset, described.bytes));
  for (size_t i = 0; i < queues_.size(); ++i) {
    InflightLog log;
    if (i < described.queues)
      log = InflightLog(inflight_.bytes().subspan(i * stride, stride), described.entries);
    queues_[i]->set_inflight(log);
  }
  cache_record_ = inflight_.bytes().subspan(logs);
  // If the two modes differ, choose the one that cannot lose data.
  const CacheChoice noted = load_cache_choice(cache_record_);
  const bool through = shared_.cache == CacheChoice::kWriteThrough;
  if (noted != CacheChoice::kUnknown && !through) shared_.cache = noted;
  store_cache_choice(cache_record_, shared_.cache);
  return {};
}

}  // namespace strata::vhost_user
