// Validates and renders the bucket settings that are stored but have no effect.
#include "objstore/api/gcs/call/bucket_features.h"

#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/strings.h"
#include "objstore/api/gcs/call/json_members.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

constexpr size_t kLocationBytesMax = 64;
constexpr const char* kPlacement = "customPlacementConfig";
constexpr const char* kHierarchy = "hierarchicalNamespace";
constexpr const char* kTerminalClass = "terminalStorageClass";
constexpr const char* kTerminalSince = "terminalStorageClassUpdateTime";

std::string location_in(const Json& own) {
  const std::string location = text_in(own, "location");
  return location.empty() ? "US" : location;
}

bool is_multi_region(std::string_view location) {
  return location == "US" || location == "EU" || location == "ASIA";
}

bool is_region(std::string_view location) {
  return location.find('-') != std::string_view::npos &&
         location.find('+') == std::string_view::npos;
}

std::string_view location_type(const Json& own) {
  const std::string location = location_in(own);
  if (is_region(location)) return "region";
  return is_multi_region(location) && !own.contains(kPlacement) ? "multi-region" : "dual-region";
}

Result<std::string> checked_location(std::string stated) {
  std::string location = upper_case(std::move(stated));
  if (is_alphanumeric_or(location, "-+") && location.size() <= kLocationBytesMax) return location;
  return invalid("The specified location constraint is not valid.");
}

Status apply_placement(const Json& document, bool is_new, Json& own) {
  TRY_ASSIGN(const Json stated, object_in(document, kPlacement));
  TRY_ASSIGN(std::vector<std::string> regions, texts_in(stated, "dataLocations"));
  if (regions.empty()) return {};
  for (std::string& region : regions) {
    TRY_ASSIGN(region, checked_location(region));
  }
  if (regions.size() != 2 || regions[0] == regions[1] || !std::ranges::all_of(regions, is_region) ||
      is_region(location_in(own))) {
    return invalid("dataLocations are two different regions within a location such as US.");
  }
  Json placement = {{"dataLocations", regions}};
  if (!is_new && placement != own.value(kPlacement, Json())) {
    return invalid("The customPlacementConfig of a bucket cannot be changed.");
  }
  own[kPlacement] = std::move(placement);
  return {};
}

Status apply_rpo(const Json& document, bool whole, Json& own) {
  if (!document.contains("rpo") && !whole) return {};
  const Json stated = document.value("rpo", Json());
  own.erase("rpo");
  if (stated.is_null() || stated == Json("") || stated == "DEFAULT") return {};
  if (stated != "ASYNC_TURBO") return invalid("Invalid value for rpo: DEFAULT or ASYNC_TURBO.");
  if (location_type(own) != "dual-region") {
    return invalid("ASYNC_TURBO cannot be enabled on a bucket that is not dual-region.");
  }
  own["rpo"] = stated;
  return {};
}

// Clients distinguish changes by timestamp, so two within a millisecond get different times.
void stamp_change(Json& autoclass, const char* name, object::WallTime now) {
  const auto before = codec::parse_iso8601(text_in(autoclass, name));
  if (before) now = std::max(now, *before + std::chrono::milliseconds(1));
  autoclass[name] = codec::format_iso8601(now);
}

Status apply_autoclass(const Json& document, bool whole, object::WallTime now, Json& own) {
  if (!document.contains("autoclass") && !whole) return {};
  TRY_ASSIGN(const Json stated, object_in(document, "autoclass"));
  TRY_ASSIGN(const std::optional<bool> wanted, flag_in(stated, "enabled"));
  std::string terminal = upper_case(text_in(stated, kTerminalClass));
  if (!terminal.empty() && terminal != "NEARLINE" && terminal != "ARCHIVE") {
    return invalid("Invalid value for terminalStorageClass: NEARLINE or ARCHIVE.");
  }
  Json kept = own.value("autoclass", Json::object());
  const bool was_on = kept.value("enabled", false);
  const bool on = wanted.value_or(was_on && !whole && !stated.is_null());
  if (!on && !was_on) return {};
  if (on != was_on) stamp_change(kept, "toggleTime", now);
  kept["enabled"] = on;
  const std::string before = text_in(kept, kTerminalClass);
  if (terminal.empty()) terminal = before.empty() ? "NEARLINE" : before;
  if (!on) {
    kept.erase(kTerminalClass);
    kept.erase(kTerminalSince);
  } else if (terminal != before) {
    kept[kTerminalClass] = terminal;
    stamp_change(kept, kTerminalSince, now);
  }
  own["autoclass"] = std::move(kept);
  return {};
}

Status apply_billing(const Json& document, bool whole, Json& own) {
  if (!document.contains("billing") && !whole) return {};
  TRY_ASSIGN(const Json stated, object_in(document, "billing"));
  TRY_ASSIGN(const std::optional<bool> pays, flag_in(stated, "requesterPays"));
  own.erase("billing");
  if (pays) own["billing"]["requesterPays"] = *pays;
  return {};
}

Status apply_hierarchy(const Json& document, bool is_new, Json& own) {
  TRY_ASSIGN(const Json stated, object_in(document, kHierarchy));
  TRY_ASSIGN(const std::optional<bool> enabled, flag_in(stated, "enabled"));
  if (!enabled) return {};
  if (is_new) own[kHierarchy]["enabled"] = *enabled;
  if (*enabled == is_hierarchical(own)) return {};
  return invalid("hierarchicalNamespace is chosen when a bucket is made.");
}

}  // namespace

Status apply_features(const Json& document, BucketUpdateMode update_mode, object::WallTime now,
                      Json& own) {
  const bool is_new = update_mode == BucketUpdateMode::kNew;
  const bool whole = update_mode == BucketUpdateMode::kWhole;
  if (is_new) {
    TRY_ASSIGN(const std::string location, checked_location(text_in(document, "location")));
    if (!location.empty()) own["location"] = location;
  }
  TRY(apply_placement(document, is_new, own));
  TRY(apply_rpo(document, whole, own));
  TRY(apply_autoclass(document, whole, now, own));
  TRY(apply_billing(document, whole, own));
  return apply_hierarchy(document, is_new, own);
}

void add_features(const Json& own, Json& out) {
  out["location"] = location_in(own);
  out["locationType"] = location_type(own);
  out["rpo"] = "DEFAULT";
  for (const char* name : {kPlacement, "rpo", "autoclass", "billing", kHierarchy}) {
    if (own.contains(name)) out[name] = own[name];
  }
}

bool is_hierarchical(const Json& own) {
  return own.value(kHierarchy, Json::object()).value("enabled", false);
}

}  // namespace strata::gcs
