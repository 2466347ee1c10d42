#include "blockdev/cloud/disks/public_sharing.h"

#include <algorithm>
#include <array>
#include <utility>

namespace strata::cloud {
namespace {

constexpr std::string_view kSharingPrefix = "account-sharing/";
constexpr uint64_t kSharingBytesMax = 64;
constexpr std::chrono::seconds kSharingKnownFor{2};
constexpr std::array<std::string_view, 3> kSharingWords = {"allowed", "no more", "blocked"};

}  // namespace

PublicSharing PublicSharings::of(const std::string& account) const {
  const SteadyTime now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  Known& known = known_[account];
  if (known.looked != SteadyTime() && now - known.looked < kSharingKnownFor) return known.sharing;
  const auto repository = repository_();
  if (!repository.ok()) return PublicSharing::kBlocked;
  const auto text =
      (*repository)->store().place().get(std::string(kSharingPrefix) + account, kSharingBytesMax);
  if (!text.ok() && text.error().code != Code::kNotFound) return PublicSharing::kBlocked;
  known = {PublicSharing::kAllowed, now};
  if (!text.ok()) return known.sharing;
  const auto word = std::ranges::find(kSharingWords, as_text(*text));
  known.sharing = word == kSharingWords.end()
                      ? PublicSharing::kBlocked
                      : static_cast<PublicSharing>(word - kSharingWords.begin());
  return known.sharing;
}

Status PublicSharings::set(const std::string& account, PublicSharing sharing) {
  const std::lock_guard lock(mutex_);
  TRY_ASSIGN(snapshot::Repository * repository, repository_());
  const std::string_view word = kSharingWords.at(static_cast<size_t>(sharing));
  TRY(repository->store().place().put(std::string(kSharingPrefix) + account, as_bytes(word),
                                      false));
  known_[account] = {sharing, std::chrono::steady_clock::now()};
  return {};
}

}  // namespace strata::cloud
