// Error's out-of-line members, the names of codes, and the mapping from errno.
#include "common/base/result.h"

#include <fmt/format.h>

#include <cerrno>
#include <system_error>
#include <utility>

namespace strata {

std::string_view code_name(Code code) noexcept {
  switch (code) {
    case Code::kInvalidArgument:
      return "invalid_argument";
    case Code::kNotFound:
      return "not_found";
    case Code::kAlreadyExists:
      return "already_exists";
    case Code::kPreconditionFailed:
      return "precondition_failed";
    case Code::kNotModified:
      return "not_modified";
    case Code::kConflict:
      return "conflict";
    case Code::kOutOfRange:
      return "out_of_range";
    case Code::kTooLarge:
      return "too_large";
    case Code::kUnauthenticated:
      return "unauthenticated";
    case Code::kPermissionDenied:
      return "permission_denied";
    case Code::kUnsupported:
      return "unsupported";
    case Code::kNoSpace:
      return "no_space";
    case Code::kBusy:
      return "busy";
    case Code::kTimeout:
      return "timeout";
    case Code::kClosed:
      return "closed";
    case Code::kIo:
      return "io";
    case Code::kCorrupt:
      return "corrupt";
    case Code::kInternal:
      return "internal";
  }
  return "unknown";
}

Error::Error(Code error_code, std::string text) : code(error_code), message(std::move(text)) {}
Error::Error(Code error_code, const char* text) : code(error_code), message(text) {}
Error::Error(Code error_code, std::string_view static_reason, std::string text)
    : code(error_code), reason(static_reason), message(std::move(text)) {}
Error::Error(Code error_code, std::string_view static_reason, const char* text)
    : code(error_code), reason(static_reason), message(text) {}
Error::Error(const Error& other) = default;
Error::Error(Error&& other) noexcept = default;
Error& Error::operator=(const Error& other) = default;
Error& Error::operator=(Error&& other) noexcept = default;
Error::~Error() = default;

void detail::no_value(const Error& error) noexcept {
  check_failed("ok()", __FILE__, __LINE__, error.to_string());
}

void detail::no_error() noexcept {
  check_failed("!ok()", __FILE__, __LINE__, "");
}

struct Error::Value {
  std::string_view name;
  std::string text;
  std::shared_ptr<const Value> next;
};

Error Error::with(std::string_view static_name, std::string_view value) && {
  values_ = std::make_shared<Value>(Value{static_name, std::string(value), std::move(values_)});
  return std::move(*this);
}

Error Error::with(std::string_view static_name, uint64_t value) && {
  return std::move(*this).with(static_name, std::to_string(value));
}

const std::string* Error::find(std::string_view name) const noexcept {
  for (const Value* value = values_.get(); value != nullptr; value = value->next.get()) {
    if (value->name == name) return &value->text;
  }
  return nullptr;
}

Error Error::with_context(std::string_view context) const {
  Error longer(code, reason, fmt::format("{}: {}", context, message));
  longer.values_ = values_;
  return longer;
}

std::string Error::to_string() const {
  if (reason.empty()) return fmt::format("{}: {}", code_name(code), message);
  return fmt::format("{} ({}): {}", code_name(code), reason, message);
}

Error errno_error(int error_number, std::string_view what) {
  constexpr std::pair<int, Code> kCodes[] = {
      {ENOENT, Code::kNotFound},
      {EEXIST, Code::kAlreadyExists},
      {ENOSPC, Code::kNoSpace},
      {EDQUOT, Code::kNoSpace},
      {EINVAL, Code::kInvalidArgument},
      {EACCES, Code::kPermissionDenied},
      {EPERM, Code::kPermissionDenied},
      {EOPNOTSUPP, Code::kUnsupported},
      {EAGAIN, Code::kBusy},
      {EMFILE, Code::kBusy},
      {ENFILE, Code::kBusy},
      {ENOMEM, Code::kBusy},
      {ETIMEDOUT, Code::kTimeout},
      {ECANCELED, Code::kClosed},
      {ECONNRESET, Code::kClosed},
      {EPIPE, Code::kClosed},
  };
  Code code = Code::kIo;
  for (const auto& [number, its_code] : kCodes) {
    if (number == error_number) code = its_code;
  }
  return Error(code, fmt::format("{}: {}", what, std::generic_category().message(error_number)));
}

}  // namespace strata
