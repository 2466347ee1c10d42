// Counts ignored parameters, and logs each at its first request.
#include "common/gateway/ignored_list.h"

#include "common/base/log.h"
#include "common/base/strings.h"
#include "common/gateway/parameter_table.h"

namespace strata::gateway {
namespace {

std::string_view why_ignored(const http::Summary& summary, std::string_view parameter) {
  const ParameterTable* const table = ParameterTable::of(api_of(summary));
  const auto* const parameters = table != nullptr ? table->find(summary.operation) : nullptr;
  const ParameterUse use = parameters != nullptr ? parameters->find(parameter) : ParameterUse();
  if (use.kind == ParameterUse::kIgnored) return use.reason;
  return use.kind == ParameterUse::kUnknown ? "Strata does not know it for this operation."
                                            : "Strata does not serve this use of it.";
}

}  // namespace

void IgnoredList::add(const http::Summary& summary, std::string_view request_id) {
  const std::string_view api = api_of(summary).name;
  for (std::string_view rest = summary.ignored; !rest.empty();) {
    const std::string_view parameter = take_until(rest, ' ');
    const std::string_view reason = why_ignored(summary, parameter);
    if (!count({api, summary.operation}, parameter, reason)) continue;
    log::warning("parameter.ignored", {{"api", api},
                                       {"operation", summary.operation},
                                       {"parameter", parameter},
                                       {"reason", reason},
                                       {"request_id", request_id}});
  }
}

bool IgnoredList::count(ApiAndOperation operation, std::string_view parameter,
                        std::string_view reason) {
  const MutexLock lock(mutex_);
  auto& entries = entries_[operation];
  if (const auto known = entries.find(parameter); known != entries.end()) {
    ++known->second.requests;
    return false;
  }
  if (size_ == kEntriesMax || entries.size() == kOfAnOperationMax) {
    if (left_out_++ == 0) log::warning("parameter.list_full", {{"operation", operation.second}});
    return false;
  }
  entries.emplace(parameter, Entry{reason, 1});
  ++size_;
  return true;
}

IgnoredParameters IgnoredList::all() const {
  const MutexLock lock(mutex_);
  IgnoredParameters list{{}, left_out_};
  for (const auto& [operation, entries] : entries_) {
    for (const auto& [parameter, entry] : entries) {
      list.ignored.push_back({std::string(operation.first), std::string(operation.second),
                              parameter, std::string(entry.reason), entry.requests});
    }
  }
  return list;
}

}  // namespace strata::gateway
