// The stored text encoding of ContainerState, and the lookup of stored access policies.
#include "objstore/api/azure/call/container_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

// One line per attribute: a letter, then its URL-encoded fields. The letters are stored, so never
// reuse one.
constexpr char kMetadataLine = 'm';
constexpr char kPublicLine = 'a';  // access, pinned names (which older releases ignore)
constexpr char kPolicyLine = 'p';
constexpr char kLeaseLine = 'l';  // id, duration, expiry time, break time
constexpr char kChangedLine = 'c';
constexpr char kRootLine = 'r';
constexpr char kFilesExpireLine = 'x';

constexpr size_t kWordsMax = 4;
using Words = std::array<std::string, kWordsMax>;

void write_line(std::string& out, char letter, const std::vector<std::string>& words) {
  out += letter;
  for (const std::string& word : words) {
    codec::append_uri_encoded(out, word, true);
    out += ' ';
  }
  out.back() = '\n';
}

std::string time_text(io::WallTime time) {
  return std::to_string(time.time_since_epoch().count());
}

std::optional<io::WallTime> parse_time(std::string_view text) {
  const std::optional<int64_t> value = parse_i64(text);
  if (!value) return std::nullopt;
  return io::WallTime(std::chrono::milliseconds(*value));
}

std::optional<Words> words_of(std::string_view line) {
  Words words;
  for (std::string& word : words) {
    const size_t end = line.find(' ');
    std::optional<std::string> decoded = codec::uri_decode(line.substr(0, end));
    if (!decoded) return std::nullopt;
    word = std::move(*decoded);
    if (end == std::string_view::npos) return words;
    line.remove_prefix(end + 1);
  }
  return std::nullopt;
}

bool take_lease(const Words& words, Lease& lease) {
  lease.id = words[0];
  const auto seconds = parse_i64(words[1]);
  const auto expires = parse_time(words[2]);
  if (!seconds || !expires) return false;
  lease.duration_seconds = static_cast<int32_t>(*seconds);
  lease.expires = *expires;
  if (!words[3].empty()) lease.breaks = parse_time(words[3]);
  return true;
}

bool take_container_line(char letter, Words words, ContainerState& state) {
  switch (letter) {
    case kMetadataLine:
      state.metadata.emplace_back(std::move(words[0]), std::move(words[1]));
      return true;
    case kPublicLine:
      state.public_access = std::move(words[0]);
      state.pinned_names = std::move(words[1]);
      return true;
    case kPolicyLine:
      state.policies.push_back(
          {std::move(words[0]), std::move(words[1]), std::move(words[2]), std::move(words[3])});
      return true;
    case kLeaseLine:
      return take_lease(words, state.lease);
    case kRootLine:
      state.root = std::move(words[0]);
      return true;
    case kFilesExpireLine:
      state.files_expire = true;
      return true;
    case kChangedLine:
      state.changed = parse_time(words[0]);
      return state.changed.has_value();
    default:
      return false;
  }
}

}  // namespace

std::string encode(const ContainerState& state) {
  std::string out;
  for (const auto& [name, value] : state.metadata) write_line(out, kMetadataLine, {name, value});
  if (!state.pinned_names.empty()) {
    write_line(out, kPublicLine, {state.public_access, state.pinned_names});
  } else if (!state.public_access.empty()) {
    write_line(out, kPublicLine, {state.public_access});
  }
  for (const StoredPolicy& policy : state.policies) {
    write_line(out, kPolicyLine, {policy.id, policy.start, policy.expiry, policy.permissions});
  }
  const Lease& lease = state.lease;
  if (!lease.id.empty()) {
    write_line(out, kLeaseLine,
               {lease.id, std::to_string(lease.duration_seconds), time_text(lease.expires),
                lease.breaks ? time_text(*lease.breaks) : std::string()});
  }
  if (state.changed) write_line(out, kChangedLine, {time_text(*state.changed)});
  if (!state.root.empty()) write_line(out, kRootLine, {state.root});
  if (state.files_expire) write_line(out, kFilesExpireLine, {std::string()});
  return out;
}

Result<ContainerState> decode_container(const object::BucketSettings& settings) {
  ContainerState state;
  const std::string* const document = settings.find(object::BucketSetting::kAzure);
  std::string_view text = document == nullptr ? std::string_view() : std::string_view(*document);
  while (!text.empty()) {
    const size_t end = text.find('\n');
    std::optional<Words> words;
    if (end != std::string_view::npos && end > 0) words = words_of(text.substr(1, end - 1));
    if (!words || !take_container_line(text.front(), std::move(*words), state)) {
      return Error(Code::kCorrupt, "what Azure's clients said of a container is not readable");
    }
    text.remove_prefix(end + 1);
  }
  return state;
}

std::string etag_of(const object::BucketInfo& bucket, const ContainerState& state) {
  return fmt::format("0x8{:014X}", modified_of(bucket, state).time_since_epoch().count());
}

io::WallTime modified_of(const object::BucketInfo& bucket, const ContainerState& state) {
  return state.changed.value_or(bucket.created);
}

Status check_dates(const http::Headers& headers, const object::BucketInfo& bucket,
                   const ContainerState& state) {
  TRY_ASSIGN(const BlobConditions conditions, parse_conditions(headers));
  const auto modified = std::chrono::floor<std::chrono::seconds>(modified_of(bucket, state));
  if ((conditions.if_modified_since && modified <= *conditions.if_modified_since) ||
      (conditions.if_unmodified_since && modified > *conditions.if_unmodified_since)) {
    return refuse(code::kConditionNotMet);
  }
  return {};
}

Status check_container_lease(const Call& call, const ContainerState& state) {
  return check_lease_of_read(state.lease, call.headers().get("x-ms-lease-id"), call.now(),
                             LeaseOf::kContainer);
}

Status check_container_delete(const Call& call, const ContainerState& state) {
  return check_lease(state.lease, call.headers().get("x-ms-lease-id"), call.now(),
                     LeaseOf::kContainer);
}

async::Task<Result<ContainerState>> change_container(const Call& call, ContainerEdit change) {
  ContainerState state;
  object::BucketEdit edit = [&](const object::BucketInfo& bucket,
                                object::BucketSettings& settings) -> Status {
    TRY_ASSIGN(state, decode_container(settings));
    TRY(check_dates(call.headers(), bucket, state));
    TRY(change(state, settings));
    settings.set(object::BucketSetting::kAzure, encode(state));
    return {};
  };
  CO_TRY(co_await call.service.store.edit_bucket(call.bucket.name, std::move(edit)));
  co_return std::move(state);
}

Response container_response(int status, const object::BucketInfo& bucket,
                            const ContainerState& state) {
  Response response = empty_response(status);
  response.head.headers.add("etag", "\"" + etag_of(bucket, state) + "\"");
  response.head.headers.add("last-modified", codec::format_http_date(modified_of(bucket, state)));
  return response;
}

Status apply_stored_policy(const object::BucketInfo& bucket, SasToken& sas) {
  TRY_ASSIGN(const ContainerState state, decode_container(*bucket.settings));
  const auto found = std::ranges::find(state.policies, sas.identifier, &StoredPolicy::id);
  if (found == state.policies.end()) return refuse(code::kAuthenticationFailed);
  // Azure does not allow both the policy and the SAS to set this.
  if (!found->permissions.empty() && !sas.permissions.empty()) {
    return refuse(code::kAuthenticationFailed);
  }
  if (!found->permissions.empty()) sas.permissions = found->permissions;
  if (!sas.start && !found->start.empty()) sas.start = parse_sas_time(found->start);
  if (!sas.expiry && !found->expiry.empty()) sas.expiry = parse_sas_time(found->expiry);
  return {};
}

}  // namespace strata::azure
