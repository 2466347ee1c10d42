// Parses URLs, finds the CA bundle, sets libcurl's options and maps its errors.
#include "common/net/http_client/transfer.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>

#include "common/base/parse.h"

namespace strata::http_client {
namespace {

constexpr size_t kReplyHeadBytesMax = 64 * kKiB;
constexpr long kStallBytesPerSecond = 1024;

using ParsedUrl = std::unique_ptr<CURLU, void (*)(CURLU*)>;

// Empty where the address has no such part.
std::string url_part(const ParsedUrl& url, CURLUPart part) {
  char* text = nullptr;
  if (libcurl().url_get(url.get(), part, &text, 0) != CURLUE_OK) return {};
  std::string copy = text;
  libcurl().free(text);
  return copy;
}

bool names_this_machine(const Url& url) {
  Result<HostPort> address = parse_host_port(url.host);
  if (!address.ok()) address = parse_host_port(url.host + ":1");
  return address.ok() && address->is_loopback();
}

int on_progress(void* user, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<Transfer*>(user)->must_abort() ? 1 : 0;
}

// Programs that the server starts must not inherit the connection.
curl_socket_t open_client_socket(void* /*user*/, curlsocktype /*purpose*/, curl_sockaddr* address) {
  return ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

Error transfer_error(CURLcode code, std::string_view detail) {
  const std::string text(detail.empty() ? libcurl().easy_strerror(code) : detail);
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
      return client_stopped();
    case CURLE_OPERATION_TIMEDOUT:
      return {Code::kTimeout, text};
    default:
      return {Code::kIo, text};
  }
}

}  // namespace

Result<Url> parse_url(std::string_view text, size_t bytes_max) {
  TRY(load_libcurl());
  const ParsedUrl url(libcurl().url(), libcurl().url_cleanup);
  const bool parsed =
      url && text.size() <= bytes_max && text.find('\0') == std::string_view::npos &&
      libcurl().url_set(url.get(), CURLUPART_URL, std::string(text).c_str(), 0) == CURLUE_OK;
  const std::string scheme = parsed ? url_part(url, CURLUPART_SCHEME) : "";
  if (scheme != "http" && scheme != "https") {
    return Error(Code::kInvalidArgument,
                 "the address is not of the form http://HOST[:PORT][/PATH] or https://...");
  }
  const std::string port = url_part(url, CURLUPART_PORT);
  return Url{.tls = scheme == "https",
             .host = url_part(url, CURLUPART_HOST) + (port.empty() ? "" : ":" + port),
             .path = url_part(url, CURLUPART_PATH),
             .query = url_part(url, CURLUPART_QUERY)};
}

Error client_stopped() {
  return {Code::kClosed, "the server stops"};
}

Result<CurlHandle> new_handle() {
  TRY(load_libcurl());
  CurlHandle handle(libcurl().easy_init(), libcurl().easy_cleanup);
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

Status Transfer::prepare(const std::string& ca_bundle) {
  TRY_ASSIGN(const Url url, parse_url(request_.url, request_.url.size()));
  CURL* const curl = handle.get();
  libcurl().easy_setopt(curl, CURLOPT_URL, request_.url.c_str());
  libcurl().easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  libcurl().easy_setopt(curl, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  libcurl().easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L);
  libcurl().easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, open_client_socket);
  // A proxy could cache or replace plain-text responses, and its loopback is not ours.
  if (!url.tls || names_this_machine(url)) libcurl().easy_setopt(curl, CURLOPT_PROXY, "");
  if (!ca_bundle.empty()) {
    libcurl().easy_setopt(curl, CURLOPT_CAINFO, ca_bundle.c_str());
    libcurl().easy_setopt(curl, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  }
  if (!request_.client_certificate.empty()) {
    libcurl().easy_setopt(curl, CURLOPT_SSLCERT, request_.client_certificate.c_str());
  }
  if (!request_.client_key.empty()) {
    libcurl().easy_setopt(curl, CURLOPT_SSLKEY, request_.client_key.c_str());
  }

  const Timeouts& timeouts = request_.timeouts;
  libcurl().easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, static_cast<long>(timeouts.connect.count()));
  libcurl().easy_setopt(curl, CURLOPT_TIMEOUT, static_cast<long>(timeouts.total.count()));
  if (timeouts.stall.count() != 0) {
    libcurl().easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, kStallBytesPerSecond);
    libcurl().easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, static_cast<long>(timeouts.stall.count()));
  }

  libcurl().easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request_.method.c_str());
  if (request_.method == "HEAD") libcurl().easy_setopt(curl, CURLOPT_NOBODY, 1L);
  if (request_.method == "POST" || request_.method == "PUT") {
    // Never a null pointer, with which libcurl would read the standard input.
    const std::string_view body =
        request_.borrowed_body.empty() ? request_.body : as_text(request_.borrowed_body);
    libcurl().easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
    libcurl().easy_setopt(curl, CURLOPT_POSTFIELDS, static_cast<const void*>(body.data()));
  }

  libcurl().easy_setopt(curl, CURLOPT_ERRORBUFFER, detail_.data());
  libcurl().easy_setopt(curl, CURLOPT_HEADERFUNCTION, on_head);
  libcurl().easy_setopt(curl, CURLOPT_HEADERDATA, this);
  libcurl().easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_body);
  libcurl().easy_setopt(curl, CURLOPT_WRITEDATA, this);
  if (must_abort) {
    libcurl().easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, on_progress);
    libcurl().easy_setopt(curl, CURLOPT_XFERINFODATA, this);
    libcurl().easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
  }
  return set_headers();
}

size_t Transfer::on_head(char* /*data*/, size_t /*one*/, size_t bytes, void* user) {
  Transfer& self = *static_cast<Transfer*>(user);
  self.head_bytes_ += bytes;
  return self.head_bytes_ <= kReplyHeadBytesMax ? bytes : 0;
}

size_t Transfer::on_body(char* data, size_t /*one*/, size_t bytes, void* user) {
  Transfer& self = *static_cast<Transfer*>(user);
  self.reply_.too_large = bytes > self.request_.reply_bytes_max - self.reply_.body.size();
  if (self.reply_.too_large) return 0;
  self.reply_.body.append(data, bytes);
  return bytes;
}

Status Transfer::set_headers() {
  // A name without a value removes a header that libcurl would add.
  std::vector<std::string> all = {"Expect:", "Content-Type:"};
  for (const auto& [name, value] : request_.headers) {
    if ((name + value).find_first_of("\r\n") != std::string::npos) {
      return Error(Code::kInvalidArgument, fmt::format("the field {} holds a line break", name));
    }
    all.push_back(fmt::format("{}: {}", name, value));
  }
  for (const std::string& line : all) {
    curl_slist* const head = libcurl().slist_append(headers_.get(), line.c_str());
    if (head == nullptr) return Error(Code::kBusy, "libcurl is out of memory");
    if (!headers_) headers_.reset(head);
  }
  libcurl().easy_setopt(handle.get(), CURLOPT_HTTPHEADER, headers_.get());
  return {};
}

Result<Reply> Transfer::outcome(CURLcode code) {
  if (code != CURLE_OK && !reply_.too_large) {
    Error error = transfer_error(code, detail_.data());
    long sent_bytes = 0;
    libcurl().easy_getinfo(handle.get(), CURLINFO_REQUEST_SIZE, &sent_bytes);
    if (sent_bytes > 0 && error.reason.empty()) error.reason = kReasonUnserved;
    return error;
  }
  long status = 0;
  libcurl().easy_getinfo(handle.get(), CURLINFO_RESPONSE_CODE, &status);
  reply_.status = static_cast<int>(status);
  return std::move(reply_);
}

}  // namespace strata::http_client
