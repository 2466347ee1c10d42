// fuzz-deps: strata_console strata_control strata_base objstore_api_s3
// fuzz-deps: common_base_zip common_base_codec common_base

// What browsers send to the web console: cookies, origins, addresses of objects, forms and JSON.
#include <cstddef>
#include <cstdint>

#include "common/base/check.h"
#include "common/base/codec/text.h"
#include "common/base/zip/zip_writer.h"
#include "strata/console/presign.h"
#include "strata/console/s3_target.h"
#include "strata/console/sign_in.h"
#include "strata/console/web_origin.h"
#include "strata/console/zip_download.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata::app;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  strata::http::RequestHead head;
  head.method = "POST";
  for (const char* name : {"cookie", "host", "origin"}) head.headers.add(name, std::string(text));
  const std::string_view cookie = cookie_value(head.headers, "a");
  CHECK(cookie.find(';') == std::string_view::npos);
  CHECK(session_cookie(head).find_first_of("=; ,") == std::string::npos);
  (void)is_from_own_page(head, SentBy::kForm);

  const auto target = read_s3_target(text);
  if (target.ok()) {
    CHECK(target->path.starts_with('/') && strata::codec::is_uri_encoded(target->path, false));
  }
  const auto wish = parse_zip_spec(text);
  if (wish.ok()) CHECK(!wish->bucket.empty());
  const std::string name = "/" + strata::zip::zip_name(text) + "/";
  CHECK(name.find("/../") == std::string::npos && name.find("/./") == std::string::npos);
  const auto keys = read_sign_in(text);
  if (keys.ok()) CHECK(!keys->access_key.empty() && !keys->secret.empty());
  const auto link = parse_presign_spec(text);
  if (link.ok()) CHECK(link->validity.count() > 0);
  return 0;
}
