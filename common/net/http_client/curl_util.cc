// Initializes libcurl, finds the CA bundle, sets common options and maps errors.
#include "common/net/http_client/curl_util.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>

namespace strata::http_client {
namespace {

// Programs that the server starts must not inherit the connection.
curl_socket_t open_client_socket(void* /*user*/, curlsocktype /*purpose*/, curl_sockaddr* address) {
  return ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

}  // namespace

bool start_curl() {
  static const CURLcode kStarted = curl_global_init(CURL_GLOBAL_DEFAULT);
  return kStarted == CURLE_OK;
}

Result<CurlHandle> new_handle() {
  CurlHandle handle(start_curl() ? curl_easy_init() : nullptr, curl_easy_cleanup);
  if (!handle) return Error(Code::kInternal, "libcurl cannot be started");
  return handle;
}

// The archive and the wheel bring Debian's libcurl to systems that keep the file elsewhere.
std::string find_ca_bundle() {
  for (const char* name : {"AWS_CA_BUNDLE", "CURL_CA_BUNDLE", "SSL_CERT_FILE"}) {
    const char* const path = std::getenv(name);
    if (path != nullptr && *path != '\0') return path;
  }
  for (const char* path : {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
                           "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                           "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    if (::access(path, R_OK) == 0) return path;
  }
  return {};
}

void set_common_options(CURL* handle, const std::string& ca_bundle, bool tls, bool loopback) {
  curl_easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(handle, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  curl_easy_setopt(handle, CURLOPT_PATH_AS_IS, 1L);
  curl_easy_setopt(handle, CURLOPT_OPENSOCKETFUNCTION, open_client_socket);
  if (!tls || loopback) curl_easy_setopt(handle, CURLOPT_PROXY, "");
  if (!ca_bundle.empty()) {
    curl_easy_setopt(handle, CURLOPT_CAINFO, ca_bundle.c_str());
    curl_easy_setopt(handle, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  }
}

Result<CurlHeaders> header_list(const std::vector<std::pair<std::string, std::string>>& headers) {
  // A name without a value removes a header that libcurl would add.
  std::vector<std::string> all = {"Expect:", "Content-Type:"};
  for (const auto& [name, value] : headers) {
    if ((name + value).find_first_of("\r\n") != std::string::npos) {
      return Error(Code::kInvalidArgument, fmt::format("the field {} holds a line break", name));
    }
    all.push_back(fmt::format("{}: {}", name, value));
  }
  CurlHeaders list(nullptr, curl_slist_free_all);
  for (const std::string& line : all) {
    curl_slist* const head = curl_slist_append(list.get(), line.c_str());
    if (head == nullptr) return Error(Code::kBusy, "libcurl is out of memory");
    if (!list) list.reset(head);
  }
  return list;
}

Error transfer_error(CURLcode code, std::string_view detail) {
  const std::string text(detail.empty() ? curl_easy_strerror(code) : detail);
  switch (code) {
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return {Code::kPermissionDenied,
              text +
                  "; for a private certificate authority, start the server with its file in "
                  "AWS_CA_BUNDLE"};
    case CURLE_URL_MALFORMAT:
      return {Code::kInvalidArgument, text};
    case CURLE_ABORTED_BY_CALLBACK:
      return {Code::kClosed, "the server stops"};
    case CURLE_OPERATION_TIMEDOUT:
      return {Code::kTimeout, text};
    default:
      return {Code::kIo, text};
  }
}

}  // namespace strata::http_client
