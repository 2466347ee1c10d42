// Reads and writes one block-public-access object per account.
#include "blockdev/api/resources/public_sharing.h"

#include <algorithm>
#include <array>

namespace strata::cloud {
namespace {

constexpr std::string_view kSharingPrefix = "account-sharing/";
constexpr uint64_t kSharingBytesMax = 64;
constexpr std::array<std::string_view, 3> kSharingWords = {"allowed", "no more", "blocked"};

}  // namespace

PublicSharing PublicSharingStore::of(const std::string& account) const {
  const auto repository = repository_();
  if (!repository.ok()) return PublicSharing::kBlocked;
  const auto text =
      (*repository)->store().backend().get(std::string(kSharingPrefix) + account, kSharingBytesMax);
  if (!text.ok()) {
    return text.error().code == Code::kNotFound ? PublicSharing::kAllowed : PublicSharing::kBlocked;
  }
  const auto word = std::ranges::find(kSharingWords, as_text(*text));
  return word == kSharingWords.end() ? PublicSharing::kBlocked
                                     : static_cast<PublicSharing>(word - kSharingWords.begin());
}

Status PublicSharingStore::set(const std::string& account, PublicSharing sharing) {
  TRY_ASSIGN(snapshot::Repository * repository, repository_());
  const std::string_view word = kSharingWords.at(static_cast<size_t>(sharing));
  return repository->store().backend().put(std::string(kSharingPrefix) + account, as_bytes(word),
                                           false);
}

}  // namespace strata::cloud
