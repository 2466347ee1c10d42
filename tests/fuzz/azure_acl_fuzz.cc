// fuzz-deps: objstore_api_azure_call objstore_api_shared common_net_http common_base
// Each line edits a directory's mode or ACL. The two stay in step, and what is inherited fits.
#include <cstddef>
#include <cstdint>

#include "common/base/check.h"
#include "common/base/strings.h"
#include "objstore/api/azure/call/path_access.h"

using namespace strata;
using namespace strata::azure;

namespace {

void check_state(const BlobState& state) {
  const std::string stored = encode(state);
  CHECK(stored.size() <= object::kAzureBytesMax && decode_state(stored).ok());
  CHECK(parse_posix_acl(state.acl).has_value());
  CHECK(mode_with(acl_of(state), 0) == (mode_of(state, true) & 0777u));
}

void try_edit(AclEdit edit, const std::optional<PosixAcl>& entries, BlobState& state) {
  if (!entries) return;
  const PosixAcl acl = edited(acl_of(state), edit, *entries);
  if (is_within_limits(acl)) set_acl(acl, state);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view text(reinterpret_cast<const char*>(data), size);
  BlobState state = new_directory_state({});
  while (!text.empty()) {
    const std::string_view line = take_until(text, '\n');
    if (const std::optional<unsigned> mode = parse_mode(line)) set_mode(*mode, state);
    try_edit(line.size() % 2 == 0 ? AclEdit::kSet : AclEdit::kModify, parse_posix_acl(line), state);
    try_edit(AclEdit::kRemove, parse_removable_entries(line), state);
    check_state(state);
    check_state(new_directory_state(state));
  }
  return 0;
}
