// Bucket notification events and subscriptions, as plain data independent of any API.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "objstore/object/records/types.h"

namespace strata::object {

// Numbers on disk: never reused, never changed. Below 32.
enum class EventKind : uint8_t {
  kPut = 1,
  kPost = 2,  // by an HTML form
  kCopy = 3,
  kComplete = 4,  // put together from parts or blocks
  kUndelete = 5,  // a soft-deleted version is current again
  kWrite = 6,     // bytes were appended, or pages written, in place
  kDelete = 7,    // a version was removed permanently; it may be a delete marker
  kDeleteMarker = 8,
  kExpire = 9,  // the same two by a lifecycle rule
  kExpireMarker = 10,
  // Raised for the previous current object, before the event of its replacement.
  kOverwritten = 11,  // it is gone
  kArchived = 12,     // it is kept as an older version
  kTransition = 13,   // to another storage class, by a lifecycle rule
  kTagsPut = 14,
  kTagsDelete = 15,
  kAclPut = 16,
  kRetention = 17,
  kLegalHold = 18,
  kMetadata = 19,  // any other change in place
  kRestoreBegun = 20,
  kRestoreCompleted = 21,
  kRestoreExpired = 22,
  kSnapshot = 23,
  kTest = 24,  // no change, no object: for one subscription, whatever its kinds
  kCall = 25,  // no object changed: the cause's operation read one, or made or deleted the bucket
};
inline constexpr uint8_t kEventKindsMax = 25;
// The kind's display name, such as "delete-marker".
[[nodiscard]] std::string_view event_kind_name(EventKind kind) noexcept;

struct EventKinds {
  uint32_t bits = 0;

  constexpr EventKinds() = default;
  constexpr EventKinds(std::initializer_list<EventKind> kinds) {
    for (const EventKind kind : kinds) add(kind);
  }
  constexpr void add(EventKind kind) noexcept { bits |= 1U << static_cast<uint8_t>(kind); }
  [[nodiscard]] constexpr bool has(EventKind kind) const noexcept {
    return (bits >> static_cast<uint8_t>(kind) & 1U) != 0;
  }
  friend bool operator==(const EventKinds&, const EventKinds&) = default;
};
inline constexpr EventKinds kCreations = {EventKind::kPut, EventKind::kPost, EventKind::kCopy,
                                          EventKind::kComplete, EventKind::kUndelete};

inline constexpr std::string_view kLifecycleApi = "lifecycle";
inline constexpr size_t kCauseTextBytesMax = 512;  // longer texts are cut

// Who made the change. All is empty where the server made it by itself or by a command.
struct Cause {
  std::string api{};        // "s3", "gcs", "azure", or kLifecycleApi
  std::string operation{};  // as that API calls it: "PutObject"
  std::string request_id{};
  std::string account{};    // of the caller; empty: anonymous
  std::string principal{};  // aws:userid
  std::string address{};    // of the client, without a port
  std::string host{};       // as requested, with the scheme: "http://localhost:9000"
  std::string user_agent{};
  // These are stored uncut, and each for one PayloadFormat only.
  std::string trace_header{};       // kAws: X-Amzn-Trace-Id
  std::string login{};              // kMinio: the access key, or the user behind a session
  std::string client_request_id{};  // kAzure: x-ms-client-request-id
};

// Supplies the Cause lazily, only if the event has a consumer. Outlives the change it is passed to.
class CauseSource {
 public:
  virtual ~CauseSource() = default;
  [[nodiscard]] virtual Cause cause() const = 0;
};
[[nodiscard]] const CauseSource* lifecycle_cause() noexcept;

struct Event {
  EventKind kind = EventKind::kPut;
  std::string bucket{};
  std::string region{};        // of the bucket
  std::string bucket_owner{};  // as BucketInfo::owner
  // The version after the change, or the removed one. Without its access control list.
  ObjectInfo object{};
  bool versioned = false;  // the bucket keeps versions, or did
  // For a creation, the generation of the previous current object. For kOverwritten and kArchived,
  // that of its replacement. 0: none.
  uint64_t other_generation = 0;
  WallTime time{};
  uint64_t sequencer = 0;  // increases per key; unchanged on redelivery
  Cause cause{};
  // A deletion that met only a missing key or a delete marker. Not stored: it decides which
  // subscriptions get the event.
  bool met_no_object = false;
};

// Numbers on disk.
enum class PayloadFormat : uint8_t { kAws = 1, kMinio = 2, kGcs = 3, kAzure = 4 };

inline constexpr size_t kSubscriptionsMax = 300;  // of a bucket
inline constexpr size_t kSubscriptionIdBytesMax = 1024;
inline constexpr size_t kTargetNameBytesMax = 1024;
inline constexpr size_t kSubscriptionExtrasBytesMax = 16 * kKiB;  // names and values together

// In Subscription::extras: the operations whose kCall events it wants, each followed by a space.
inline constexpr const char* kExtraCalls = "calls";

struct Subscription {
  std::string id{};
  PayloadFormat format = PayloadFormat::kAws;
  EventKinds kinds{};
  std::string prefix{};
  std::string suffix{};
  std::string target{};  // "SCHEME:REST", without NUL
  // API-specific attributes. Copied into every queued event.
  std::map<std::string, std::string> extras{};

  [[nodiscard]] bool wants(EventKind kind, std::string_view key) const noexcept {
    return kinds.has(kind) && key.starts_with(prefix) && key.ends_with(suffix);
  }
  friend bool operator==(const Subscription&, const Subscription&) = default;
};

// One delivery: an event, and its subscription as it was when the event happened.
struct Notice {
  Event event;
  Subscription subscription;
};

// The subscriptions of all APIs, in the order in which they were set. kCorrupt.
[[nodiscard]] Result<std::vector<Subscription>> subscriptions_in(const BucketSettings& settings);
// Replaces the subscriptions that have one of `formats`. For ObjectStore::edit_bucket, or a new
// bucket. kInvalidArgument if a limit is exceeded.
[[nodiscard]] Status replace_subscriptions(BucketSettings& settings,
                                           std::initializer_list<PayloadFormat> formats,
                                           std::vector<Subscription> subscriptions);

}  // namespace strata::object
