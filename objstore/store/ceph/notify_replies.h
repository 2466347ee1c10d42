// Parses the reply buffer of a RADOS notify.
//
//   u32 count, (u64 client, u64 watch, u32 length, bytes)*   who acknowledged, with what
//   u32 count, (u64 client, u64 watch)*                       who did not
//
// Numbers are little-endian.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"

namespace strata::ceph_store {

struct Replies {
  std::map<uint64_t, std::string> responses;  // by client
  std::vector<uint64_t> silent;
};
[[nodiscard]] Result<Replies> parse_replies(std::string_view raw);

}  // namespace strata::ceph_store
