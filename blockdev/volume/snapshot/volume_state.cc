// VolumeState: loading, crash recovery, and the switch between bitmap generations.
#include "blockdev/volume/snapshot/volume_state.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/check.h"
#include "common/base/log.h"
#include "common/base/parse.h"

namespace strata::snapshot {
namespace {

constexpr std::string_view kTracking = "tracking";
constexpr std::string_view kChanges = "changes-";
constexpr std::string_view kHydration = "hydration";
constexpr std::string_view kOrigin = "origin";

std::string changes_name(uint64_t generation) {
  return fmt::format("{}{}", kChanges, generation);
}

// The set bits as ranges.
std::vector<ChunkRange> ranges_of(const Bitmap& bits) {
  std::vector<ChunkRange> out;
  uint64_t at = 0;
  while (const auto first = bits.find({at, Bitmap::kBits}, true)) {
    const uint64_t end = bits.find({*first, Bitmap::kBits}, false).value_or(Bitmap::kBits);
    out.push_back({*first, end});
    at = end;
  }
  return out;
}

}  // namespace

std::string VolumeState::path(std::string_view name) const {
  return io::join_path(folder_, name);
}

std::string VolumeState::changes_path(uint64_t generation) const {
  return path(changes_name(generation));
}

BitmapIdentity VolumeState::changes_identity(uint64_t generation) const {
  return {BitmapKind::kChanges, tracking_.volume_id, generation};
}

Result<Tracking> VolumeState::read_tracking(io::FileSystem& files, const std::string& folder) {
  const std::string path = io::join_path(folder, kTracking);
  const std::string advice =
      fmt::format("{}: restore it from a backup, or the volume from a snapshot", path);
  const auto bytes = io::read_file(files, path, kTrackingBytesMax);
  if (bytes.ok()) {
    auto decoded = decode_tracking(*bytes);
    if (!decoded.ok()) return decoded.error().with_context(advice);
    return decoded;
  }
  if (bytes.error().code != Code::kNotFound) return bytes.error();
  // Without the file, the chunks that were not fetched yet would read as zeroes.
  const auto origin = files.info(io::join_path(folder, kOrigin));
  if (origin.ok()) return Error(Code::kCorrupt, "volume_tracking", advice + ": it is missing");
  if (origin.error().code != Code::kNotFound) return origin.error();
  return Tracking{};
}

Result<std::unique_ptr<VolumeState>> VolumeState::open(io::FileSystem& files, std::string folder,
                                                       const std::string& volume_id) {
  std::unique_ptr<VolumeState> self(new VolumeState(files, std::move(folder)));
  self->tracking_.volume_id = volume_id;
  TRY_ASSIGN(Tracking tracking, read_tracking(files, self->folder_));
  if (tracking.volume_id.empty()) return self;
  if (tracking.volume_id != volume_id) {
    return Error(Code::kCorrupt, "volume_tracking",
                 fmt::format("{}: it belongs to another volume", self->path(kTracking)));
  }
  self->tracking_ = std::move(tracking);
  TRY(self->load());
  return self;
}

Status VolumeState::load() {
  TRY(load_origin());
  for (const uint64_t generation : tracking_.changes) {
    TRY_ASSIGN(auto file,
               BitmapFile::open(files_, changes_path(generation), changes_identity(generation)));
    if (current_ == nullptr) {
      current_ = std::move(file);
      continue;
    }
    // A crash interrupted a snapshot.
    frozen_ = std::exchange(current_, std::move(file));
    // On a full disk both generations stay until the next snapshot.
    const Status merged = abandon_snapshot();
    if (!merged.ok() && merged.error().code != Code::kNoSpace) return merged.error();
  }
  // Remove the files that a crash left between two states.
  TRY_ASSIGN(const auto names, files_.list(folder_));
  for (const std::string& name : names) {
    const bool mine = std::ranges::count(tracking_.changes, name, changes_name) != 0;
    if (name.starts_with(kChanges) && !mine) remove_quietly(path(name));
    if (!tracking_.origin && (name == kHydration || name == kOrigin)) remove_quietly(path(name));
  }
  return {};
}

Status VolumeState::load_origin() {
  if (!tracking_.origin) return {};
  const std::string file = path(kOrigin);
  const auto bytes = io::read_file(files_, file, repository::kManifestBytesMax);
  if (!bytes.ok() && bytes.error().code == Code::kBusy) return bytes.error();
  auto manifest = bytes.ok() ? repository::decode_manifest(*bytes) : bytes.error();
  if (!manifest.ok() || manifest->id != tracking_.origin->id) {
    return Error(Code::kCorrupt, "volume_origin",
                 fmt::format("{}: it is not the manifest of the snapshot '{}'; put that there, or "
                             "restore the volume again",
                             file, tracking_.origin->name));
  }
  origin_ = std::move(manifest).value();
  TRY_ASSIGN(hydration_, BitmapFile::open(files_, path(kHydration),
                                          {BitmapKind::kHydration, tracking_.volume_id, 0}));
  return {};
}

Result<std::vector<volume::SeedFile>> VolumeState::seeds_of_copy(io::FileSystem& files,
                                                                 const std::string& folder) {
  constexpr uint64_t kChangesBytesMax = Bitmap::kBits / 4;  // twice its bits, for the pages' heads
  std::vector<volume::SeedFile> seeds;
  TRY_ASSIGN(Tracking tracking, read_tracking(files, folder));
  if (tracking.volume_id.empty()) return seeds;
  tracking.origin.reset();
  const std::string text = encode_tracking(tracking);
  const Bytes encoded = as_bytes(text);
  seeds.push_back({std::string(kTracking), ByteVector(encoded.begin(), encoded.end())});
  for (const uint64_t generation : tracking.changes) {
    const std::string name = changes_name(generation);
    TRY_ASSIGN(ByteVector bits,
               io::read_file(files, io::join_path(folder, name), kChangesBytesMax));
    seeds.push_back({name, std::move(bits)});
  }
  return seeds;
}

bool VolumeState::is_seed_of_copy(const volume::SeedFile& seed, const std::string& volume_id) {
  if (seed.name.starts_with(kChanges)) {
    const std::optional<uint64_t> generation = parse_u64(seed.name.substr(kChanges.size()));
    return generation && seed.name == changes_name(*generation);
  }
  const Result<Tracking> tracking = decode_tracking(seed.bytes);
  return seed.name == kTracking && tracking.ok() && tracking->volume_id == volume_id &&
         !tracking->origin;
}

std::vector<volume::SeedFile> VolumeState::restored(const std::string& volume_id,
                                                    const repository::Manifest& manifest,
                                                    const std::string& location, bool reencrypted) {
  const SnapshotReference origin{manifest.id, manifest.name, location};
  Tracking tracking{.volume_id = volume_id, .base = {}, .changes = {}, .origin = origin};
  std::vector<volume::SeedFile> out;
  if (!reencrypted) {
    tracking.base = origin;
    tracking.changes = {1};
    out.push_back({changes_name(1), empty_bitmap_file({BitmapKind::kChanges, volume_id, 1})});
  }
  const std::string text = encode_tracking(tracking);
  const Bytes bytes = as_bytes(text);
  out.push_back({std::string(kTracking), ByteVector(bytes.begin(), bytes.end())});
  out.push_back(
      {std::string(kHydration), empty_bitmap_file({BitmapKind::kHydration, volume_id, 0})});
  out.push_back({std::string(kOrigin), repository::encode_manifest(manifest)});
  return out;
}

Status VolumeState::keep(const Tracking& tracking) {
  TRY(io::write_file_atomic(files_, path(kTracking), as_bytes(encode_tracking(tracking))));
  tracking_ = tracking;
  return {};
}

void VolumeState::remove_quietly(const std::string& path) const {
  const Status removed = files_.remove_file(path);
  // It is removed at the next open.
  if (!removed.ok() && removed.error().code != Code::kNotFound) {
    log::warning("snapshot.leftover", {{"path", path}, {"error", removed.error().message}});
  }
}

Status VolumeState::prepare_snapshot() {
  CHECK(!switched_, "one snapshot of a volume at a time");
  // Finish an earlier abandon_snapshot() that failed, before or after the switch.
  if (next_ != nullptr) TRY(abandon_snapshot());
  if (frozen_ != nullptr) TRY(abandon_snapshot());
  const uint64_t generation = tracking_.changes.empty() ? 1 : tracking_.changes.back() + 1;
  TRY_ASSIGN(auto made,
             BitmapFile::create(files_, changes_path(generation), changes_identity(generation)));
  Tracking wanted = tracking_;
  wanted.changes.push_back(generation);
  // Without a base there is nothing to track: then the file on disk stays as it is.
  if (tracks()) TRY(keep(wanted));
  tracking_ = wanted;
  next_ = std::move(made);
  return {};
}

void VolumeState::switch_generation() noexcept {
  CHECK(next_ != nullptr);
  frozen_ = std::exchange(current_, std::move(next_));
  switched_ = true;
}

const Bitmap* VolumeState::frozen() const noexcept {
  return frozen_ == nullptr ? nullptr : &frozen_->bits();
}

Status VolumeState::finish_snapshot(SnapshotReference base) {
  CHECK(switched_);
  Tracking wanted = tracking_;
  wanted.base = std::move(base);
  wanted.changes = {tracking_.changes.back()};
  const std::vector<uint64_t> before = tracking_.changes;
  TRY(keep(wanted));
  switched_ = false;
  frozen_.reset();
  for (const uint64_t old : before) {
    if (old != wanted.changes.back()) remove_quietly(changes_path(old));
  }
  return {};
}

Status VolumeState::abandon_snapshot() {
  if (next_ != nullptr) {
    // Before the switch nothing went to the new generation.
    Tracking wanted = tracking_;
    wanted.changes.pop_back();
    if (tracks()) TRY(keep(wanted));
    remove_quietly(changes_path(tracking_.changes.back()));
    tracking_ = wanted;
    next_.reset();
    return {};
  }
  switched_ = false;
  Tracking wanted = tracking_;
  if (frozen_ == nullptr) {
    // There was no base: there is nothing to track again.
    const std::string path = changes_path(tracking_.changes.back());
    wanted.changes.clear();
    tracking_ = wanted;
    current_.reset();
    remove_quietly(path);
    return {};
  }
  const std::vector<ChunkRange> ranges = ranges_of(frozen_->bits());
  TRY(current_->set(ranges));
  wanted.changes = {tracking_.changes.back()};
  const std::string old = changes_path(tracking_.changes.front());
  TRY(keep(wanted));
  frozen_.reset();
  remove_quietly(old);
  return {};
}

Status VolumeState::end_hydration() {
  Tracking wanted = tracking_;
  wanted.origin.reset();
  TRY(keep(wanted));
  hydration_.reset();
  origin_.reset();
  remove_quietly(path(kHydration));
  remove_quietly(path(kOrigin));
  return {};
}

Status VolumeState::check(io::FileSystem& files, const std::string& folder,
                          const std::string& volume_id) {
  VolumeState state(files, folder);
  TRY_ASSIGN(state.tracking_, read_tracking(files, folder));
  const std::string& owner = state.tracking_.volume_id;
  if (owner.empty() || owner == volume_id) return state.load_origin();
  return Error(Code::kCorrupt, "volume_tracking",
               fmt::format("{}: it belongs to another volume", state.path(kTracking)));
}

Result<bool> VolumeState::repair(io::FileSystem& files, const std::string& folder,
                                 const std::string& volume_id) {
  const auto read = read_tracking(files, folder);
  if (read.ok()) return false;
  if (read.error().code != Code::kCorrupt && read.error().code != Code::kTooLarge) return false;
  VolumeState state(files, folder);
  for (const std::string_view name : {kOrigin, kHydration}) {
    const auto info = files.info(state.path(name));
    if (info.ok() || info.error().code != Code::kNotFound) return false;
  }
  TRY(state.keep({.volume_id = volume_id, .base = {}, .changes = {}, .origin = {}}));
  return true;
}

}  // namespace strata::snapshot
