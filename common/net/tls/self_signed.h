// Generates a self-signed certificate, for emulators whose clients do not verify it.
#pragma once

#include "common/base/result.h"
#include "common/net/tls/context.h"

namespace strata::tls {

// For localhost, 127.0.0.1 and ::1, with a new key; valid for ten years.
[[nodiscard]] Result<Identity> make_self_signed();

}  // namespace strata::tls
