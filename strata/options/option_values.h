// The parsers of the options' values. Every function takes all values that were given and writes
// what it read into the options, or says in plain words what is wrong with a value.
#pragma once

#include <fmt/format.h>

#include <span>
#include <string>

#include "blockdev/export/nbd/protocol.h"
#include "strata/options/options.h"

namespace strata::app {

using Values = std::span<const std::string>;

[[nodiscard]] Error bad_value(std::string text);
[[nodiscard]] Result<uint32_t> number_between(const std::string& text, uint32_t low, uint32_t high);

[[nodiscard]] Status apply_lifecycle_day(ServeOptions& into, Values values);
[[nodiscard]] Status apply_cloud_state_delay(ServeOptions& into, Values values);
[[nodiscard]] Status apply_object_profiles(ServeOptions& into, Values values);
[[nodiscard]] Status apply_console(ServeOptions& into, Values values);
[[nodiscard]] Status apply_drives(ServeOptions& into, Values values);
[[nodiscard]] Status apply_store(ServeOptions& into, Values values);
[[nodiscard]] Status apply_accept_loss(ServeOptions& into, Values values);
[[nodiscard]] Status apply_durability(ServeOptions& into, Values values);
[[nodiscard]] Status apply_io(ServeOptions& into, Values values);
[[nodiscard]] Status apply_region(ServeOptions& into, Values values);
[[nodiscard]] Status apply_like(ServeOptions& into, Values values);
[[nodiscard]] Status apply_account(ServeOptions& into, Values values);
[[nodiscard]] Status apply_sigv2(ServeOptions& into, Values values);
[[nodiscard]] Status apply_cors(ServeOptions& into, Values values);
[[nodiscard]] Status apply_gcs_clients(ServeOptions& into, Values values);
[[nodiscard]] Status apply_azure_clients(ServeOptions& into, Values values);
[[nodiscard]] Status apply_oauth(ServeOptions& into, Values values);
[[nodiscard]] Status apply_new_buckets(ServeOptions& into, Values values);
[[nodiscard]] Status apply_s3_checks(ServeOptions& into, Values values);
[[nodiscard]] Status apply_list_buckets(ServeOptions& into, Values values);
// Nothing is left to do: OptionValues::read_secret_files has read the file.
[[nodiscard]] Status apply_secret_file(ServeOptions& into, Values values);
[[nodiscard]] Status apply_weak_credentials(ServeOptions& into, Values values);
[[nodiscard]] Status apply_nbd_tls(ServeOptions& into, Values values);
[[nodiscard]] Status apply_log_level(ServeOptions& into, Values values);
[[nodiscard]] Status apply_log_format(ServeOptions& into, Values values);
[[nodiscard]] Status apply_memory(ServeOptions& into, Values values);
[[nodiscard]] Status apply_index_cache(ServeOptions& into, Values values);
[[nodiscard]] Status apply_domains(ServeOptions& into, Values values);
[[nodiscard]] Status apply_public_urls(ServeOptions& into, Values values);
[[nodiscard]] Status apply_trusted_proxies(ServeOptions& into, Values values);
[[nodiscard]] Status apply_buckets(ServeOptions& into, Values values);
[[nodiscard]] Status apply_volume_cache(ServeOptions& into, Values values);
[[nodiscard]] Status apply_root_user(ServeOptions& into, Values values);
[[nodiscard]] Status apply_root_password(ServeOptions& into, Values values);

[[nodiscard]] Status read_switch(bool& into, Values values);
template <auto Member>
Status apply_switch(ServeOptions& into, Values values) {
  return read_switch(into.*Member, values);
}

template <auto Member>
Status apply_text(ServeOptions& into, Values values) {
  into.*Member = values.front();
  return {};
}

template <auto Add>
Status apply_webhooks(ServeOptions& into, Values values) {
  for (const std::string& value : values) TRY(Add(into.webhooks, value));
  return {};
}

template <auto Member>
Status apply_service_url(ServeOptions& into, Values values) {
  TRY_ASSIGN(into.*Member, notifications::service_url(values.front()));
  return {};
}

template <auto Files, auto Member>
Status apply_file(ServeOptions& into, Values values) {
  (into.*Files).*Member = values.front();
  return {};
}

template <auto Member>
Status apply_listener(ServeOptions& into, Values values) {
  if (values.front() == "off") {
    (into.*Member).reset();
    return {};
  }
  Result<HostPort> address = parse_host_port(values.front());
  if (!address.ok()) return bad_value(address.error().message + ", or 'off'");
  into.*Member = std::move(*address);
  return {};
}

template <auto Member, auto Given>
Status apply_given_listener(ServeOptions& into, Values values) {
  into.*Given = true;
  return apply_listener<Member>(into, values);
}

template <auto Member>
Status apply_duration(ServeOptions& into, Values values) {
  if (values.front() == "off") {
    (into.*Member).reset();
    return {};
  }
  const Result<uint64_t> duration = parse_duration_ms(values.front());
  if (!duration.ok() || *duration == 0) {
    return bad_value(
        fmt::format("'{}' is neither a time, as in 12h or 7d, nor 'off'", values.front()));
  }
  into.*Member = std::chrono::milliseconds(*duration);
  return {};
}

template <auto Member>
Status apply_volumes(ServeOptions& into, Values values) {
  if (values.size() > kListItemsMax)
    return bad_value(fmt::format("more than {} volumes", kListItemsMax));
  (into.*Member).clear();
  for (const std::string& item : values) {
    const size_t colon = item.find(':');
    if (colon == std::string::npos || colon == 0) {
      return bad_value(fmt::format("'{}' is not NAME:SIZE, as in db:10G", item));
    }
    TRY_ASSIGN(const uint64_t size, parse_size(std::string_view(item).substr(colon + 1)));
    (into.*Member).push_back({item.substr(0, colon), size});
  }
  return {};
}

template <auto Member, uint32_t kMost>
Status apply_count(ServeOptions& into, Values values) {
  TRY_ASSIGN(into.*Member, number_between(values.front(), 1, kMost));
  return {};
}

template <auto Member>
Status apply_nbd_memory(ServeOptions& into, Values values) {
  TRY_ASSIGN(into.*Member, parse_size(values.front()));
  if (into.*Member >= nbd::kPayloadBytesMax) return {};
  return bad_value("at least 32M, for one request may be so long");
}

}  // namespace strata::app
