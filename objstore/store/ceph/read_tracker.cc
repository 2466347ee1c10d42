// Read pins, and the encoding of the reclaimer's query and its response.
#include "objstore/store/ceph/read_tracker.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/parse.h"

namespace strata::ceph_store {
namespace {

constexpr std::string_view kNoneNeeded = "yes";
constexpr std::string_view kAnyNeeded = "no";
constexpr std::string_view kSomeNeeded = "but ";
constexpr std::string_view kBlobsFollow = " /";

std::string render_blobs(const BlobSet& blobs) {
  std::string text;
  for (const store::BlobId& blob : blobs) text += codec::to_hex(Bytes(blob.bytes));
  return text;
}

std::optional<BlobSet> parse_blobs(std::string_view text) {
  constexpr size_t kIdBytes = sizeof(store::BlobId::bytes);
  const std::optional<std::string> raw = codec::from_hex(text);
  if (!raw || raw->size() % kIdBytes != 0) return std::nullopt;
  BlobSet blobs;
  for (size_t at = 0; at < raw->size(); at += kIdBytes) {
    store::BlobId blob;
    std::ranges::copy(as_bytes(*raw).subspan(at, kIdBytes), blob.bytes.begin());
    blobs.insert(blob);
  }
  return blobs;
}

}  // namespace

class ReadTracker::Pin final : public store::NarrowingPin {
 public:
  explicit Pin(ReadTracker& readers) : readers_(readers) {
    const MutexLock lock(readers_.mutex_);
    read_ = readers_.reads_.insert(readers_.reads_.end(), Read{readers_.moment_, nullptr});
  }
  ~Pin() override {
    const MutexLock lock(readers_.mutex_);
    readers_.reads_.erase(read_);
  }
  Pin(const Pin&) = delete;
  Pin& operator=(const Pin&) = delete;

  void hold_only(std::vector<store::BlobId> blobs) override {
    Blobs held = std::make_shared<const std::vector<store::BlobId>>(std::move(blobs));
    const MutexLock lock(readers_.mutex_);
    read_->blobs = std::move(held);
  }

 private:
  ReadTracker& readers_;
  std::list<Read>::iterator read_ GUARDED_BY(readers_.mutex_);
};

std::unique_ptr<store::NarrowingPin> ReadTracker::pin() {
  return std::make_unique<Pin>(*this);
}

uint64_t ReadTracker::mark() {
  const MutexLock lock(mutex_);
  return ++moment_;
}

std::vector<ReadTracker::Blobs> ReadTracker::reads_before(uint64_t moment) const {
  std::vector<Blobs> found;
  const MutexLock lock(mutex_);
  for (const Read& read : reads_) {
    if (read.began >= moment) break;
    found.push_back(read.blobs);
  }
  return found;
}

std::string ReadTracker::respond(std::string_view query, uint64_t own) const {
  const size_t blobs_at = query.find(kBlobsFollow);
  const std::string moments = fmt::format(" {} ", query.substr(0, blobs_at));
  const std::string name = fmt::format(" {}:", own);
  const size_t found = moments.find(name);
  // A server that the query does not name joined after the blobs were dropped.
  if (found == std::string::npos) return std::string(kNoneNeeded);
  const size_t from = found + name.size();
  const std::string moment = moments.substr(from, moments.find(' ', from) - from);
  const std::vector<Blobs> reads = reads_before(parse_u64(moment).value_or(UINT64_MAX));
  if (reads.empty()) return std::string(kNoneNeeded);
  if (blobs_at == std::string_view::npos) return std::string(kAnyNeeded);
  const std::optional<BlobSet> asked = parse_blobs(query.substr(blobs_at + kBlobsFollow.size()));
  BlobSet held;
  for (const Blobs& blobs : reads) {
    if (!asked || !blobs) return std::string(kAnyNeeded);
    for (const store::BlobId& blob : *blobs) {
      if (asked->contains(blob)) held.insert(blob);
    }
  }
  return held.empty() ? std::string(kNoneNeeded) : std::string(kSomeNeeded) + render_blobs(held);
}

std::string ReadTracker::encode_query(const std::map<uint64_t, std::string>& moments,
                                      const BlobSet& blobs) {
  std::string text;
  for (const auto& [peer, moment] : moments) text += fmt::format(" {}:{}", peer, moment);
  return text + std::string(kBlobsFollow) + render_blobs(blobs);
}

std::optional<BlobSet> ReadTracker::needed(std::string_view response) {
  if (response == kNoneNeeded) return BlobSet();
  if (!response.starts_with(kSomeNeeded)) return std::nullopt;
  return parse_blobs(response.substr(kSomeNeeded.size()));
}

}  // namespace strata::ceph_store
