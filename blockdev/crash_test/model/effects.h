// Classes of effects, as the model's rules tell them apart.
#pragma once

#include "blockdev/crash_test/model/call_log.h"

namespace strata::crash_test {

[[nodiscard]] constexpr bool changes_bytes(const FileEvent& event) noexcept {
  return event.effect == Effect::kWrite || event.effect == Effect::kZero;
}

[[nodiscard]] constexpr bool changes_names(const FileEvent& event) noexcept {
  return event.effect == Effect::kLink || event.effect == Effect::kUnlink ||
         event.effect == Effect::kRename;
}

[[nodiscard]] constexpr bool is_sync_event(const FileEvent& event) noexcept {
  return event.effect == Effect::kSync || event.effect == Effect::kSyncRange ||
         event.effect == Effect::kSyncAll;
}

// Of a change of names: the entry whose folder must be synced.
[[nodiscard]] constexpr Dentry changed_entry(const FileEvent& event) noexcept {
  return event.effect == Effect::kUnlink ? event.from : event.to;
}

}  // namespace strata::crash_test
