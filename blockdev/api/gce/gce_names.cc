// Validates Google's names and labels, and parses resource references.
#include "blockdev/api/gce/gce_names.h"

#include <algorithm>
#include <charconv>
#include <vector>

#include "blockdev/api/gce/gce_errors.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

constexpr size_t kGoogleNameMax = 63;
constexpr size_t kLabelsMax = 64;
constexpr size_t kReferenceMax = 1024;

// Letters of other scripts are allowed in labels; here they are bytes beyond ASCII.
bool fits_label(std::string_view text) noexcept {
  return text.size() <= 4 * kGoogleNameMax && std::ranges::all_of(text, [](char c) {
           return is_lower(c) || is_digit(c) || c == '-' || c == '_' ||
                  static_cast<unsigned char>(c) >= 0x80;
         });
}

}  // namespace

bool is_google_name(std::string_view text) noexcept {
  return !text.empty() && text.size() <= kGoogleNameMax && is_lower(text.front()) &&
         text.back() != '-' &&
         std::ranges::all_of(text, [](char c) { return is_lower(c) || is_digit(c) || c == '-'; });
}

bool is_google_region(std::string_view text) noexcept {
  return is_google_name(text) && is_digit(text.back()) && text.find('-') != text.npos;
}

bool is_google_zone(std::string_view text) noexcept {
  return text.size() > 2 && is_lower(text.back()) && text[text.size() - 2] == '-' &&
         is_google_region(text.substr(0, text.size() - 2));
}

std::string_view region_of_zone(std::string_view zone) noexcept {
  return zone.substr(0, zone.rfind('-'));
}

std::string google_region(std::string_view region) {
  std::string out(region);
  const size_t hyphen = out.rfind('-');
  if (hyphen != std::string::npos && hyphen + 1 < out.size() && is_digit(out[hyphen + 1])) {
    out.erase(hyphen, 1);
  }
  return is_google_region(out) ? out : "us-central1";
}

uint64_t google_number(std::string_view cloud_id) noexcept {
  constexpr size_t kNumberDigits = 15;  // stays positive as a signed integer
  const std::string_view digits =
      cloud_id.substr(cloud_id.find('-') + 1).substr(0, kNumberDigits);  // npos + 1 is 0
  uint64_t out = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), out, 16);
  return out + (uint64_t{1} << 60);
}

uint64_t number_of_name(std::string_view name) {
  return google_number(codec::to_hex(digest::sha256(as_bytes(name))));
}

std::string label_fingerprint(const CloudTags& labels) {
  std::string all;
  for (const auto& [key, value] : labels) {
    all.append(key).append(1, '\0').append(value).append(1, '\0');
  }
  constexpr size_t kFingerprintBytes = 8;
  std::string out = codec::to_base64(digest::sha256(as_bytes(all)).substr(0, kFingerprintBytes));
  std::ranges::replace(out, '+', '-');
  std::ranges::replace(out, '/', '_');
  return out;
}

Status check_labels(const CloudTags& labels, const CloudTags& there) {
  if (labels.size() > kLabelsMax) {
    return gce_error(gce::kInvalid, "A resource has at most 64 labels.");
  }
  for (const auto& [key, value] : labels) {
    const auto same = there.find(key);
    if (same != there.end() && same->second == value) continue;
    const bool starts = !key.empty() && !is_digit(key.front()) && key.front() != '-';
    if (!starts || !fits_label(key)) {
      return gce_invalid("resource.labels", key,
                         "Label keys begin with a lower-case letter, and have at most 63 of those, "
                         "digits, hyphens and underscores.");
    }
    if (!fits_label(value)) {
      return gce_invalid("resource.labels", value,
                         "Label values have at most 63 lower-case letters, digits, hyphens and "
                         "underscores.");
    }
  }
  return {};
}

Result<GoogleReference> parse_reference(std::string_view field, std::string_view text) {
  Error wrong = gce_invalid(field, text, "The URL is malformed.");
  if (text.empty() || text.size() > kReferenceMax) return wrong;
  GoogleReference out;
  std::vector<std::string_view> parts = split(text, '/');
  std::erase(parts, std::string_view());
  if (parts.empty()) return wrong;
  out.name = parts.back();
  if (parts.size() == 1) return out;
  // Skip the API's address and version.
  const auto project = std::ranges::find(parts, "projects");
  if (project != parts.end()) {
    if (parts.end() - project < 4) return wrong;
    out.project = *(project + 1);
    parts.erase(parts.begin(), project + 2);
  }
  if (parts.front() == "global") {
    parts.erase(parts.begin());
  } else if (parts.front() == "zones" && parts.size() > 2) {
    out.zone = parts[1];
    parts.erase(parts.begin(), parts.begin() + 2);
  }
  if (parts.size() < 2) return wrong;
  out.kind = parts.front();
  // An image may be named by its family.
  if (parts.size() == 3 && parts[1] == "family") {
    out.name = "family/" + out.name;
  } else if (parts.size() != 2) {
    return wrong;
  }
  return out;
}

Result<GoogleReference> parse_source(std::string_view field, std::string_view text,
                                     std::string_view kind) {
  constexpr std::string_view kSources = "disks images instantSnapshots machineImages snapshots";
  TRY_ASSIGN(GoogleReference named, parse_reference(field, text));
  if (named.kind == kind || !has_word(kSources, named.kind)) return named;
  return gce_invalid(field, text, "A link to one of the " + std::string(kind) + " is expected.");
}

}  // namespace strata::cloud
