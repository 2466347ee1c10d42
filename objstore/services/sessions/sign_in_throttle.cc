// Counts failed sign-ins per address and computes the backoff.
#include "objstore/services/sessions/sign_in_throttle.h"

#include <algorithm>

#include "common/base/parse.h"

namespace strata::sessions {
namespace {

constexpr const char* kTriesNames = "tries/";
constexpr uint64_t kDoublingsMax = 16;

}  // namespace

uint64_t SignInThrottle::failures_in(const std::optional<Record>& record) const {
  if (!record || kv_store_.now() - record->written > kForgetAfter) return 0;
  return parse_u64(record->text).value_or(0);
}

async::Task<Result<std::chrono::seconds>> SignInThrottle::delay_for(std::string address) {
  using std::chrono::seconds;
  const std::string name = kTriesNames + address;
  CO_TRY_ASSIGN(const std::optional<Record> record, co_await kv_store_.find(name));
  const uint64_t failures = failures_in(record);
  if (failures < kFree) co_return seconds();
  const seconds whole = std::min(seconds(1 << std::min(failures - kFree, kDoublingsMax)), kWaitMax);
  const seconds left = std::chrono::ceil<seconds>(record->written + whole - kv_store_.now());
  co_return std::clamp(left, seconds(), whole);
}

async::Task<Status> SignInThrottle::failed(std::string address) {
  const std::string names = kTriesNames;
  const std::string name = names + address;
  bool is_new = false;
  const KeyValueStore::Edit count = [this, &is_new](const std::optional<Record>& before) {
    is_new = !before;
    return std::to_string(failures_in(before) + 1);
  };
  CO_TRY(co_await kv_store_.update(name, count));
  if (is_new) CO_TRY(co_await kv_store_.trim(names, kForgetAfter, kAddressesMax));
  co_return Status();
}

async::Task<Status> SignInThrottle::succeeded(std::string address) {
  return kv_store_.set(kTriesNames + address, std::nullopt);
}

}  // namespace strata::sessions
