// Moto mode: the settings of a temporary server that serves the Python package's mock_aws.
//
// If it is lenient, the server takes some requests that AWS refuses and moto takes, and reports
// each. Like the log, the settings belong to the process, because the checks are pure functions in
// many libraries. docs/internals/moto-mode.md has the design.
//
// Thread rule: any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::moto_mode {

struct Settings {
  bool lenient = false;
  std::string report{};  // an existing file, which gets a line for each waiver; empty: none
  std::optional<uint64_t> part_bytes_min{};  // moto's limit, which a suite may have lowered
};

// Turns the mode on for the rest of the process. If the report cannot be opened, nothing changes.
[[nodiscard]] Status configure(const Settings& settings);

[[nodiscard]] bool is_on() noexcept;
[[nodiscard]] bool is_lenient() noexcept;
// Whether it ever was. What was stored then must stay readable, so that a reset can erase it.
[[nodiscard]] bool was_lenient() noexcept;
[[nodiscard]] bool takes_part_of(uint64_t bytes) noexcept;

// For a refusal that moto would not make. A lenient server reports `what`, such as "an expired
// presigned URL", and succeeds. Any other returns the refusal.
[[nodiscard]] Status waive(Error refusal, std::string_view what);

// A sentence that says how to lift a refusal from waive(). Empty for other errors, and if the mode
// is off.
[[nodiscard]] std::string_view advice_for(const Error& error) noexcept;

}  // namespace strata::moto_mode
