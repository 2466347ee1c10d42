// The functions of libcurl that Strata calls.
//
// The library is loaded at the first use. It brings some 25 others, which would take a tenth of the
// CPU time of every start, and most servers never send a request.
#pragma once

#include <curl/curl.h>

#include "common/base/shared_library.h"

namespace strata::http_client {

// NOLINTNEXTLINE(bugprone-macro-parentheses): `name` is declared here.
#define CURL_FUNCTION(name) decltype(&::curl_##name) name = library.find({"curl_" #name})

struct CurlFunctions {
  SharedLibrary library;

  CURL_FUNCTION(global_init);
  CURL_FUNCTION(free);
  CURL_FUNCTION(url);
  CURL_FUNCTION(url_set);
  CURL_FUNCTION(url_get);
  CURL_FUNCTION(url_cleanup);
  CURL_FUNCTION(slist_append);
  CURL_FUNCTION(slist_free_all);
  CURL_FUNCTION(easy_init);
  CURL_FUNCTION(easy_setopt);
  CURL_FUNCTION(easy_perform);
  CURL_FUNCTION(easy_getinfo);
  CURL_FUNCTION(easy_strerror);
  CURL_FUNCTION(easy_reset);
  CURL_FUNCTION(easy_cleanup);
  CURL_FUNCTION(multi_init);
  CURL_FUNCTION(multi_setopt);
  CURL_FUNCTION(multi_add_handle);
  CURL_FUNCTION(multi_remove_handle);
  CURL_FUNCTION(multi_perform);
  CURL_FUNCTION(multi_info_read);
  CURL_FUNCTION(multi_poll);
  CURL_FUNCTION(multi_wakeup);
  CURL_FUNCTION(multi_cleanup);
};

#undef CURL_FUNCTION

// Loads and initialises the library, once. After a failure the next call tries again. Any thread.
[[nodiscard]] Status load_libcurl();
// Only after load_libcurl() has succeeded.
[[nodiscard]] const CurlFunctions& libcurl() noexcept;

}  // namespace strata::http_client
