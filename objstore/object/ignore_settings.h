// For a commit to which some of its bucket's settings do not apply.
#pragma once

#include <initializer_list>
#include <memory>

#include "objstore/object/records/types.h"

namespace strata::object {

// Changes only the caller's copy.
inline void ignore_settings(BucketInfo& bucket, std::initializer_list<BucketSetting> kinds) {
  for (const BucketSetting kind : kinds) {
    if (bucket.settings->find(kind) == nullptr) continue;
    auto settings = std::make_shared<BucketSettings>(*bucket.settings);
    settings->set(kind, std::nullopt);
    bucket.settings = std::move(settings);
  }
}

}  // namespace strata::object
