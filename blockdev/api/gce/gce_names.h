// Google's naming rules: resource names, zones, numeric ids, labels and resource links.
//
// A name is 1 to 63 lower-case letters, digits and hyphens, and begins with a letter. Thread rule:
// pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "blockdev/api/resources/cloud_metadata.h"
#include "common/base/result.h"

namespace strata::cloud {

[[nodiscard]] bool is_google_name(std::string_view text) noexcept;
// "us-central1-a"
[[nodiscard]] bool is_google_zone(std::string_view text) noexcept;
// "us-central1"
[[nodiscard]] bool is_google_region(std::string_view text) noexcept;
[[nodiscard]] std::string_view region_of_zone(std::string_view zone) noexcept;
// Google's form of a region's name: "us-east1" of "us-east-1".
[[nodiscard]] std::string google_region(std::string_view region);

// A resource's numeric id, derived from the hexadecimal digits of its EC2 id.
[[nodiscard]] uint64_t google_number(std::string_view cloud_id) noexcept;

// The same for a resource that has only a name.
[[nodiscard]] uint64_t number_of_name(std::string_view name);

// The labelFingerprint: it changes whenever the labels do.
[[nodiscard]] std::string label_fingerprint(const CloudTags& labels);
// Validates labels. Existing ones are exempt, since another API may have set them by other rules.
[[nodiscard]] Status check_labels(const CloudTags& labels, const CloudTags& there);

// A parsed reference: a full URL, a path from "projects/" on, or a path within the project.
struct GoogleReference {
  std::string project;  // empty: not given
  std::string zone;     // empty: none
  std::string kind;     // "disks"; empty: a name alone
  std::string name;
};
// A malformed reference gives the error "invalid", which names `field`.
[[nodiscard]] Result<GoogleReference> parse_reference(std::string_view field,
                                                      std::string_view text);
// The same for a source of data. Refuses a link to another kind of source than `kind`, whose name
// would find the wrong data.
[[nodiscard]] Result<GoogleReference> parse_source(std::string_view field, std::string_view text,
                                                   std::string_view kind);

}  // namespace strata::cloud
