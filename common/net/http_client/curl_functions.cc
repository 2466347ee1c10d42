// Loads libcurl and resolves its functions.
#include "common/net/http_client/curl_functions.h"

#include <atomic>

#include "common/base/check.h"
#include "common/base/mutex.h"

namespace strata::http_client {
namespace {

std::atomic<const CurlFunctions*> loaded_functions = nullptr;  // never freed, like the library

}  // namespace

Status load_libcurl() {
  static Mutex loading;
  const MutexLock lock(loading);
  if (loaded_functions != nullptr) return {};
  TRY_ASSIGN(SharedLibrary library, SharedLibrary::load("libcurl.so.4", "libcurl4"));
  CurlFunctions functions{std::move(library)};
  // Not kUnsupported, for which callers blame their request.
  if (const Status whole = functions.library.complete("libcurl 7.68"); !whole.ok()) {
    return Error(Code::kIo, whole.error().message);
  }
  if (functions.global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
    return Error(Code::kInternal, "libcurl cannot be started");
  }
  loaded_functions = new CurlFunctions(std::move(functions));
  return {};
}

const CurlFunctions& libcurl() noexcept {
  const CurlFunctions* const functions = loaded_functions;
  CHECK(functions != nullptr, "libcurl is loaded before it is used");
  return *functions;
}

}  // namespace strata::http_client
