// Parses SAS parameters and builds the string to sign for each SAS version.
#include "objstore/api/azure/request/shared_access.h"

#include <arpa/inet.h>

#include <algorithm>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/error_variants.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

// Versions that changed what is signed. They compare as text.
constexpr std::string_view kWithAddresses = "2015-04-05";
constexpr std::string_view kWithResource = "2018-11-09";
constexpr std::string_view kWithOwners = "2020-02-10";
constexpr std::string_view kWithScope = "2020-12-06";
constexpr std::string_view kWithTenant = "2025-07-05";
constexpr std::string_view kWithHeaders = "2026-04-06";

constexpr size_t kPrincipalBytesMax = 256;
constexpr size_t kBoundNamesMax = 32;  // in srh, and in srq

struct Override {
  std::string_view parameter;
  std::string_view field;
};
constexpr Override kOverrides[] = {{"rscc", "cache-control"},
                                   {"rscd", "content-disposition"},
                                   {"rsce", "content-encoding"},
                                   {"rscl", "content-language"},
                                   {"rsct", "content-type"}};

Error malformed(std::string_view what) {
  return refuse(code::kAuthenticationFailed,
                "Signature fields not well formed: " + std::string(what) + ".");
}

Error outside_time_frame() {
  return refuse(code::kAuthenticationFailed, "Signature not valid in the specified time frame.");
}

class Lines {
 public:
  explicit Lines(const gateway::Parameters& query) : query_(query) {}
  Lines& text(std::string_view value) {
    out_.append(value).append("\n");
    return *this;
  }
  Lines& of(std::initializer_list<std::string_view> names) {
    for (const std::string_view name : names) text(query_.get(name));
    return *this;
  }
  // Returns the lines without the final line feed.
  [[nodiscard]] std::string finish() && {
    out_.pop_back();
    return std::move(out_);
  }
  [[nodiscard]] std::string take() && { return std::move(out_); }

 private:
  const gateway::Parameters& query_;
  std::string out_;
};

// The path that a request names. For a listing, the directory that holds all it can return.
std::string reached_path(const Target& target, const gateway::Parameters& query) {
  if (!target.blob.empty() || query.has("action")) return target.blob;
  if (!query.has("comp") && ascii_iequals(query.get("resource"), "filesystem"))
    return clean_path(query.get("directory"));
  const std::string_view prefix = query.get("prefix");
  const size_t slash = prefix.rfind('/');
  if (!ascii_iequals(query.get("comp"), "list") || slash == std::string_view::npos) return {};
  return std::string(prefix.substr(0, slash));
}

// The canonicalized resource that the SAS covers. For a directory SAS, the path up to its depth.
std::string canonical_name(const SasToken& sas, const Target& target,
                           const gateway::Parameters& query) {
  std::string name = "/blob/" + target.account + "/" + target.container;
  const std::string path = sas.resource == "d" ? reached_path(target, query) : target.blob;
  if (sas.resource == "c" || path.empty()) return name;
  if (sas.resource != "d") return name + "/" + path;
  size_t end = 0;
  const uint64_t depth = query.number("sdd").ok() ? query.number("sdd")->value_or(0) : 0;
  for (uint64_t i = 0; i < depth && end != std::string::npos; ++i) {
    end = path.find('/', i == 0 ? 0 : end + 1);
  }
  return depth == 0 ? name : name + "/" + path.substr(0, end);
}

// The snapshot or version that the SAS names. That of a container or directory reaches them all.
std::string_view signed_time(const SasToken& sas, const gateway::Parameters& query) {
  if (is_one_of(sas.resource, {"c", "d"})) return {};
  return query.get(sas.resource == "bv" ? "versionid" : "snapshot");
}

// Adds the headers that `srh` names, and the parameters that `srq` names.
void add_bound_values(const gateway::Parameters& query, const http::Headers& headers,
                      Lines& lines) {
  for (std::string_view names = query.get("srh"); !names.empty();) {
    std::string name(take_until(names, ','));
    const std::string_view value = headers.get(ascii_lower(name));
    lines.text(name.append(":").append(value));
  }
  lines.text("").text("");
  for (std::string_view names = query.get("srq"); !names.empty();) {
    std::string name(take_until(names, ','));
    const std::string_view value = query.get(ascii_lower(name));
    lines.text(name.append(":").append(value));
  }
}

// A line feed or colon could make one signed line pass for another.
Status check_bound_names(const gateway::Parameters& query, std::string_view field) {
  const std::vector<std::string_view> names = split(query.get(field), ',');
  const bool ambiguous = std::ranges::any_of(names, [&](std::string_view name) {
    return name.find_first_of(":\n") != std::string_view::npos ||
           (field == "srq" && has_control_character(query.get(ascii_lower(name))));
  });
  return ambiguous || names.size() > kBoundNamesMax ? malformed(field) : Status();
}

// These fields count only where the signature covers them.
Status check_delegation_fields(const gateway::Parameters& query, const SasToken& sas) {
  constexpr std::pair<std::string_view, std::string_view> kSignedSince[] = {
      {"suoid", kWithOwners},
      {"sduoid", kWithTenant},
      {"skdutid", kWithTenant},
      {"srh", kWithHeaders},
      {"srq", kWithHeaders}};
  for (const auto& [field, since] : kSignedSince) {
    const bool is_signed = sas.kind == SasToken::Kind::kDelegation && query.get("sv") >= since;
    if (!is_signed && !query.get(field).empty()) return malformed(field);
  }
  TRY(check_bound_names(query, "srh"));
  return check_bound_names(query, "srq");
}

bool in_range(std::string_view range, std::string_view client) {
  const size_t dash = range.find('-');
  const auto number = [](std::string_view text) -> std::optional<uint32_t> {
    in_addr address{};
    if (inet_pton(AF_INET, std::string(text).c_str(), &address) != 1) return std::nullopt;
    return ntohl(address.s_addr);
  };
  const auto first = number(range.substr(0, dash));
  const auto last = dash == std::string_view::npos ? first : number(range.substr(dash + 1));
  const auto asked = number(client);
  return first && last && asked && *first <= *asked && *asked <= *last;
}

// A user delegation SAS is valid only as long as its signing key.
Status limit_to_key(const gateway::Parameters& query, SasToken& sas) {
  const std::optional<io::WallTime> from = parse_sas_time(query.get("skt"));
  const std::optional<io::WallTime> until = parse_sas_time(query.get("ske"));
  if (!from || !until || !sas.expiry) return malformed("ske");
  sas.start = std::max(sas.start.value_or(*from), *from);
  sas.expiry = std::min(*sas.expiry, *until);
  return {};
}

}  // namespace

bool is_principal(std::string_view text) {
  return text.size() <= kPrincipalBytesMax && !has_control_character(text) && codec::is_utf8(text);
}

bool has_sas(const gateway::Parameters& query) noexcept {
  return query.has("sig") && query.has("sv");
}

std::optional<io::WallTime> parse_sas_time(std::string_view text) {
  // Pad a truncated timestamp to whole seconds. Without a zone it is UTC.
  constexpr std::string_view kFilling = "0000-00-00T00:00:00";
  constexpr size_t kDay = 10;
  if (text.size() < kDay) return std::nullopt;
  const size_t zone = std::min(text.find_first_of("Z+-", kDay), text.size());
  std::string whole(text.substr(0, zone));
  if (zone == kDay || zone == kDay + 3 || zone == kDay + 6) whole += kFilling.substr(zone);
  whole += zone == text.size() ? "Z" : text.substr(zone);
  return codec::parse_iso8601(whole);
}

Result<SasToken> parse_sas(const gateway::Parameters& query) {
  SasToken sas;
  sas.permissions = query.get("sp");
  sas.types = query.get("srt");
  sas.resource = query.get("sr");
  sas.identifier = query.get("si");
  sas.addresses = query.get("sip");
  sas.protocols = query.get("spr");
  if (query.has("skoid")) {
    sas.kind = SasToken::Kind::kDelegation;
  } else if (!sas.resource.empty()) {
    sas.kind = SasToken::Kind::kService;
  }
  if (sas.kind == SasToken::Kind::kAccount && (sas.types.empty() || !query.has("ss"))) {
    return malformed("sr");
  }
  // Older versions do not sign "sr", so a blob's signature would pass for a directory's.
  if (query.get("sv") < kWithResource && !is_one_of(sas.resource, {"", "b", "c"}))
    return malformed("sr");
  if (const std::string* start = query.find("st"); start != nullptr && !start->empty()) {
    sas.start = parse_sas_time(*start);
    if (!sas.start) return malformed("st");
  }
  if (const std::string* expiry = query.find("se"); expiry != nullptr && !expiry->empty()) {
    sas.expiry = parse_sas_time(*expiry);
    if (!sas.expiry) return malformed("se");
  }
  if (sas.identifier.empty() && !sas.expiry) return malformed("se");
  // Only a service SAS signs the stored policy's identifier.
  if (!sas.identifier.empty() && sas.kind != SasToken::Kind::kService) return malformed("si");
  if (sas.kind == SasToken::Kind::kDelegation) TRY(limit_to_key(query, sas));
  if (!query.get("ses").empty()) return not_supported("A shared access signature with ses");
  TRY(check_delegation_fields(query, sas));
  sas.agent = query.get("suoid");
  if (sas.kind == SasToken::Kind::kDelegation && query.get("sv") >= kWithOwners &&
      is_principal(query.get("saoid"))) {
    sas.creator = query.get("saoid");
  }
  for (const Override& row : kOverrides) {
    if (const std::string* value = query.find(row.parameter)) {
      sas.headers.emplace_back(row.field, *value);
    }
  }
  return sas;
}

std::string sas_string_to_sign(const SasToken& sas, const Target& target,
                               const gateway::Parameters& query, const http::Headers& headers) {
  const std::string_view version = query.get("sv");
  Lines lines(query);
  if (sas.kind == SasToken::Kind::kAccount) {
    lines.text(target.account).of({"sp", "ss", "srt", "st", "se", "sip", "spr", "sv"});
    if (version >= kWithScope) lines.of({"ses"});
    return std::move(lines).take();
  }
  lines.of({"sp", "st", "se"}).text(canonical_name(sas, target, query));
  if (sas.kind == SasToken::Kind::kDelegation) {
    lines.of({"skoid", "sktid", "skt", "ske", "sks", "skv"});
    if (version >= kWithOwners) lines.of({"saoid", "suoid", "scid"});
    if (version >= kWithTenant) lines.of({"skdutid", "sduoid"});
  } else {
    lines.of({"si"});
  }
  if (version >= kWithAddresses) lines.of({"sip", "spr"});
  lines.of({"sv"});
  if (version >= kWithResource) {
    lines.of({"sr"}).text(signed_time(sas, query));
  }
  if (version >= kWithScope) lines.of({"ses"});
  if (sas.kind == SasToken::Kind::kDelegation && version >= kWithHeaders) {
    add_bound_values(query, headers, lines);
  }
  for (const Override& row : kOverrides) lines.of({row.parameter});
  return std::move(lines).finish();
}

std::string delegation_key(std::string_view account_key, const gateway::Parameters& signed_key) {
  std::string text = "strata user delegation key 1";
  for (const char* name : {"skoid", "sktid", "skt", "ske", "sks", "skv"}) {
    text.append("\n").append(signed_key.get(name));
  }
  if (const std::string_view tenant = signed_key.get("skdutid"); !tenant.empty()) {
    text.append("\n").append(tenant);
  }
  return digest::hmac_sha256(as_bytes(account_key), as_bytes(text));
}

Status check_sas(const SasToken& sas, const http::RequestHead& head, io::WallTime now) {
  if (!sas.expiry) return outside_time_frame();
  if (now >= *sas.expiry) {
    return outside_time_frame().with(error_value::kVariant, gateway::variant::kUrlExpired);
  }
  if (sas.start && now < *sas.start) {
    return outside_time_frame().with(error_value::kVariant, gateway::variant::kUrlNotYetValid);
  }
  if (sas.protocols == "https" && !head.secure) return refuse(code::kProtocolMismatch);
  if (!sas.addresses.empty() && !in_range(sas.addresses, head.client)) {
    return refuse(code::kAddressMismatch);
  }
  return {};
}

}  // namespace strata::azure
