// ReadTracker: tracks which dropped blobs this server's reads may still need, and defines the
// reclaimer's query for them.
//
// A read begins before its row is known, and may need any body then. Once it has the row, it needs
// the bodies named there and no others.
//
//   query    := (" " server ":" moment)* [" /" blob*]   blob: 32 hex digits
//   response := "yes" | "no" | "but " blob+
//
// "yes": no read from before the server's moment needs any of the bodies; "but": any except these.
// Older servers send no bodies, and pass over those that they are sent: their query is about all
// bodies, and so is their response.
//
// Thread rule: any thread.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/mutex.h"
#include "objstore/store/narrowing_pin.h"

namespace strata::ceph_store {

using BlobSet = std::set<store::BlobId>;

class ReadTracker {
 public:
  // The tracker outlives the pin.
  [[nodiscard]] std::unique_ptr<store::NarrowingPin> pin();
  // Returns a logical time that separates the reads begun so far from later ones.
  [[nodiscard]] uint64_t mark();
  // own: the number of this server.
  [[nodiscard]] std::string respond(std::string_view query, uint64_t own) const;

  // moments: what mark() gave, by server.
  [[nodiscard]] static std::string encode_query(const std::map<uint64_t, std::string>& moments,
                                                const BlobSet& blobs);
  // Parses a response into the blobs still needed. nullopt: any blob may be needed.
  [[nodiscard]] static std::optional<BlobSet> needed(std::string_view response);

 private:
  class Pin;
  using Blobs = std::shared_ptr<const std::vector<store::BlobId>>;
  struct Read {
    uint64_t began = 0;
    Blobs blobs;  // null: not known yet
  };
  [[nodiscard]] std::vector<Blobs> reads_before(uint64_t moment) const;

  mutable Mutex mutex_;
  uint64_t moment_ GUARDED_BY(mutex_) = 0;
  std::list<Read> reads_ GUARDED_BY(mutex_);  // the oldest first
};

}  // namespace strata::ceph_store
