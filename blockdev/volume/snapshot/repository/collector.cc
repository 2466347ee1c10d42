// Collector: the mark, look-up and sweep phases.
#include "blockdev/volume/snapshot/repository/collector.h"

#include <fmt/format.h>

#include <algorithm>

namespace strata::repository {

Collector::~Collector() {
  if (phase_ != Phase::kIdle) (void)claims_.leave_collect(claim_);
}

Result<bool> Collector::step() {
  auto more = run();
  if (more.ok() && *more) return true;
  if (phase_ != Phase::kIdle) {
    phase_ = Phase::kIdle;
    marks_ = {};
    const Status left = claims_.leave_collect(claim_);
    claim_ = {};
    if (more.ok() && !left.ok()) return left.error();
  }
  return more;
}

Result<bool> Collector::run() {
  if (phase_ == Phase::kIdle) {
    TRY(begin());
    return true;
  }
  TRY(claims_.still_collecting(claim_));
  if (phase_ == Phase::kMark) {
    if (!to_mark_.empty()) {
      // Renewing the claim costs more than reading a manifest, so long passes take several a step.
      constexpr size_t kBatch = 32;
      for (size_t left = to_mark_.size() > kBatch ? kBatch : 1; left > 0; --left) {
        TRY(claims_.still_collecting_if_due(claim_));
        TRY(mark_next());
      }
    } else {
      // A manifest that one listing left out would lose its chunks.
      TRY(list_unmarked());
      if (to_mark_.empty()) TRY(begin_look_ups());
    }
    return true;
  }
  if (phase_ == Phase::kLookUp) {
    TRY(look_up_next());
    return true;
  }
  return sweep_page();
}

Status Collector::begin() {
  totals_ = {};
  marks_.clear();
  after_.clear();
  to_mark_.clear();
  read_.clear();
  vanished_.clear();
  TRY_ASSIGN(claim_, claims_.enter_collect());
  phase_ = Phase::kMark;
  // From here on new snapshots wait, and deletions only create more garbage.
  return list_unmarked();
}

Status Collector::list_unmarked() {
  TRY_ASSIGN(const auto manifests, store_.list_manifests());
  for (const StoredManifest& one : manifests) {
    to_mark_.push_back(std::string(kManifestsPrefix) + one.name);
  }
  TRY_ASSIGN(const auto volumes, claims_.volumes());
  to_mark_.insert(to_mark_.end(), volumes.begin(), volumes.end());
  std::erase_if(to_mark_, [this](const std::string& key) { return read_.contains(key); });
  return {};
}

Status Collector::mark_next() {
  const std::string key = std::move(to_mark_.back());
  to_mark_.pop_back();
  const auto bytes = store_.backend().get(key, kManifestBytesMax);
  if (!bytes.ok()) {
    if (bytes.error().code != Code::kNotFound) return bytes.error().with_context(key);
    // Assume that the manifest was deleted meanwhile, unless the next listing shows it again.
    if (vanished_.insert(key).second) return {};
    return Error(Code::kIo, fmt::format("{} lists {} but does not return it; nothing was removed",
                                        store_.backend().name(), key));
  }
  const auto manifest = decode_manifest(*bytes);
  if (!manifest.ok()) {
    return manifest.error().with_context(fmt::format(
        "{} cannot be read, so nobody knows which chunks it needs; delete or repair it", key));
  }
  read_.insert(key);
  ++totals_.manifests;
  const auto before = std::ssize(marks_);
  for (const ManifestEntry& entry : manifest->chunks) marks_.push_back(entry.id);
  std::sort(marks_.begin() + before, marks_.end());
  std::inplace_merge(marks_.begin(), marks_.begin() + before, marks_.end());
  marks_.erase(std::unique(marks_.begin(), marks_.end()), marks_.end());
  if (marks_.size() > kMarkedChunksMax) {
    return Error(Code::kTooLarge,
                 fmt::format("the snapshots name more than {} different chunks; keep some of them "
                             "elsewhere",
                             kMarkedChunksMax));
  }
  return {};
}

// Every listing may omit the same manifests, so known names are looked up directly.
Status Collector::begin_look_ups() {
  TRY_ASSIGN(unlisted_, store_.known_names());
  std::erase_if(unlisted_, [this](const std::string& name) {
    return read_.contains(std::string(kManifestsPrefix) + name);
  });
  phase_ = unlisted_.empty() ? Phase::kSweep : Phase::kLookUp;
  return {};
}

Status Collector::look_up_next() {
  const std::string name = std::move(unlisted_.extract(unlisted_.begin()).value());
  TRY_ASSIGN(const bool exists, store_.has_manifest(name));
  if (exists) {
    return Error(Code::kIo,
                 fmt::format("{} has the snapshot '{}' but does not list it: its listings "
                             "are incomplete; nothing was removed",
                             store_.backend().name(), name));
  }
  if (unlisted_.empty()) phase_ = Phase::kSweep;
  return {};
}

bool Collector::marked(const ChunkId& id) const {
  return std::binary_search(marks_.begin(), marks_.end(), id);
}

Result<bool> Collector::sweep_page() {
  TRY_ASSIGN(const auto page, store_.list_chunks(after_));
  if (page.empty()) {
    TRY_ASSIGN(const auto damaged, store_.damaged_chunks());
    for (const ChunkId& id : damaged) {
      if (!marked(id)) store_.forget_damage(id);
    }
    return false;
  }
  for (const ChunkId& id : page) {
    if (marked(id)) {
      ++totals_.kept;
      continue;
    }
    TRY(claims_.still_collecting_if_due(claim_));
    TRY(store_.remove_chunk(id));
    ++totals_.removed;
  }
  return true;
}

}  // namespace strata::repository
