// The variants of a store's errors.
// common/base/error_values.h explains variants.
#pragma once

#include <string_view>

namespace strata::store::variant {

// Of kReasonTooFewDrives: a needed drive is there, but a transient error kept it from opening.
inline constexpr std::string_view kDriveWaits = "drive_waits";

}  // namespace strata::store::variant
