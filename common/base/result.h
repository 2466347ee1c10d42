// Result<T>: a value, or an Error that says what went wrong.
//
// Expected failures travel as values; exceptions of third-party code are caught in the library that
// calls it. `Status` is a Result without a value.
#pragma once

#include <cstdint>
#include <memory>
#include <new>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "common/base/check.h"

namespace strata {

// The closed set of failure classes. Each protocol maps them to its own errors, in one file.
enum class Code {
  kInvalidArgument,     // the caller's input is wrong, and will be wrong again
  kNotFound,            // the named thing does not exist
  kAlreadyExists,       // the name is taken
  kPreconditionFailed,  // a condition of the caller does not hold
  kNotModified,         // a conditional read found nothing newer
  kConflict,            // collides with another operation or with the present state; may be retried
  kOutOfRange,          // an offset or range outside the thing
  kTooLarge,            // a named limit is exceeded
  kUnauthenticated,     // who the caller is could not be established
  kPermissionDenied,    // the caller is known and may not
  kUnsupported,         // well-formed, but not something this program does
  kNoSpace,             // the storage is full
  kBusy,                // overload: a bounded queue or pool is full; retry later
  kTimeout,             // a deadline passed
  kClosed,              // the peer or the component is gone or shutting down
  kIo,                  // the operating system refused an I/O
  kCorrupt,             // stored bytes do not match their checksum or identity
  kInternal,            // a foreign library failed in a way that fits nothing above
};

// The code's name in snake_case, for logs and JSON.
[[nodiscard]] std::string_view code_name(Code code) noexcept;

// What went wrong. `reason` refines the code within one library ("no_such_bucket"); it always
// points at static storage. `message` is for people and says what to do. Code decides by the
// reason and the named values, never by the message.
struct [[nodiscard]] Error {
  Code code = Code::kInternal;
  std::string_view reason{};
  std::string message{};

  // Out of line: thousands of call sites make and pass on errors, and compiling these members into
  // each of them would take a quarter of the build's time.
  Error(Code error_code, std::string text);
  Error(Code error_code, const char* text);
  Error(Code error_code, std::string_view static_reason, std::string text);
  Error(Code error_code, std::string_view static_reason, const char* text);
  Error(const Error& other);
  Error(Error&& other) noexcept;
  Error& operator=(const Error& other);
  Error& operator=(Error&& other) noexcept;
  ~Error();

  // The same error with "context: " before its message.
  [[nodiscard]] Error with_context(std::string_view context) const;
  // "code (reason): message", for logs.
  [[nodiscard]] std::string to_string() const;

  // The same error with a named value, which hides an earlier one of that name.
  [[nodiscard]] Error with(std::string_view static_name, std::string_view value) &&;
  [[nodiscard]] Error with(std::string_view static_name, uint64_t value) &&;
  // Null if the error has no value of that name.
  [[nodiscard]] const std::string* find(std::string_view name) const noexcept;

 private:
  struct Value;
  std::shared_ptr<const Value> values_;  // a list, the newest first
};

// An Error made from an errno value: kNoSpace, kNotFound, ... or kIo; the message names `what`.
[[nodiscard]] Error errno_error(int error_number, std::string_view what);

namespace detail {
// Fail a CHECK: the value of a failed Result was asked for, or the error of one that has a value.
[[noreturn]] void no_value(const Error& error) noexcept;
[[noreturn]] void no_error() noexcept;
}  // namespace detail

// A union, because std::variant's templates are slow to compile for hundreds of types.
template <typename T>
class [[nodiscard]] Result {
 public:
  using Value = T;
  Result(T value) : value_(std::move(value)), ok_(true) {}                  // NOLINT: implicit
  Result(Error&& error) noexcept : error_(std::move(error)), ok_(false) {}  // NOLINT: implicit
  Result(const Error& error) : error_(error), ok_(false) {}                 // NOLINT: implicit
  Result(const Result& other)
    requires std::is_copy_constructible_v<T>
      : ok_(other.ok_) {
    if (ok_) {
      ::new (&value_) T(other.value_);
    } else {
      ::new (&error_) Error(other.error_);
    }
  }
  Result(Result&& other) noexcept { take(other); }
  Result& operator=(const Result& other)
    requires std::is_copy_constructible_v<T>
  {
    if (this != &other) *this = Result(other);
    return *this;
  }
  Result& operator=(Result&& other) noexcept {
    if (this != &other) {
      destroy();
      take(other);
    }
    return *this;
  }
  ~Result() { destroy(); }

  [[nodiscard]] bool ok() const noexcept { return ok_; }
  explicit operator bool() const noexcept { return ok_; }

  [[nodiscard]] T& value() & {
    if (!ok_) detail::no_value(error_);
    return value_;
  }
  [[nodiscard]] const T& value() const& {
    if (!ok_) detail::no_value(error_);
    return value_;
  }
  [[nodiscard]] T&& value() && { return std::move(value()); }
  [[nodiscard]] T& operator*() & { return value(); }
  [[nodiscard]] const T& operator*() const& { return value(); }
  [[nodiscard]] T&& operator*() && { return std::move(value()); }
  [[nodiscard]] T* operator->() { return &value(); }
  [[nodiscard]] const T* operator->() const { return &value(); }

  [[nodiscard]] const Error& error() const& {
    if (ok_) detail::no_error();
    return error_;
  }
  [[nodiscard]] Error&& error() && {
    if (ok_) detail::no_error();
    return std::move(error_);
  }

 private:
  void take(Result& other) noexcept {
    ok_ = other.ok_;
    if (ok_) {
      ::new (&value_) T(std::move(other.value_));  // NOLINT(*-pointer-conversion)
    } else {
      ::new (&error_) Error(std::move(other.error_));
    }
  }
  void destroy() noexcept {
    if (ok_) {
      value_.~T();
    } else {
      error_.~Error();
    }
  }

  union {
    T value_;
    Error error_;
  };
  bool ok_;
};

template <>
class [[nodiscard]] Result<void> {
 public:
  using Value = void;
  Result() = default;
  Result(Error&& error) noexcept : error_(std::move(error)) {}  // NOLINT: implicit
  Result(const Error& error) : error_(error) {}                 // NOLINT: implicit

  [[nodiscard]] bool ok() const noexcept { return !error_.has_value(); }
  explicit operator bool() const noexcept { return ok(); }
  void value() const {
    if (!ok()) detail::no_value(*error_);
  }
  [[nodiscard]] const Error& error() const& {
    if (ok()) detail::no_error();
    return *error_;
  }
  [[nodiscard]] Error&& error() && {
    if (ok()) detail::no_error();
    return std::move(*error_);
  }

 private:
  std::optional<Error> error_;
};

using Status = Result<void>;

}  // namespace strata

#define STRATA_CONCAT_INNER(a, b) a##b
#define STRATA_CONCAT(a, b) STRATA_CONCAT_INNER(a, b)

// TRY(expr): returns expr's error from this function, or goes on.
#define TRY(...)                                                \
  do {                                                          \
    auto try_result = (__VA_ARGS__);                            \
    if (!try_result.ok()) return std::move(try_result).error(); \
  } while (false)

// TRY_ASSIGN(auto x, expr): like TRY, and moves the value into x.
#define TRY_ASSIGN(target, ...) \
  TRY_ASSIGN_NAMED(STRATA_CONCAT(try_result_, __LINE__), target, __VA_ARGS__)
#define TRY_ASSIGN_NAMED(name, target, ...)       \
  auto name = (__VA_ARGS__);                      \
  if (!name.ok()) return std::move(name).error(); \
  target = std::move(name).value()

// The same inside a coroutine. They are statements, never expressions (GCC 12).
#define CO_TRY(...)                                                \
  do {                                                             \
    auto try_result = (__VA_ARGS__);                               \
    if (!try_result.ok()) co_return std::move(try_result).error(); \
  } while (false)
#define CO_TRY_ASSIGN(target, ...) \
  CO_TRY_ASSIGN_NAMED(STRATA_CONCAT(try_result_, __LINE__), target, __VA_ARGS__)
#define CO_TRY_ASSIGN_NAMED(name, target, ...)       \
  auto name = (__VA_ARGS__);                         \
  if (!name.ok()) co_return std::move(name).error(); \
  target = std::move(name).value()
