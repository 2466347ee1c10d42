// HTTP/1.1 message types: Headers, RequestHead and ResponseHead.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace strata::http {

// Header names in lower case; values without surrounding white space; in the order received.
class Headers {
 public:
  void add(std::string name, std::string value);       // the name in lower case
  void set(std::string_view name, std::string value);  // replaces every header of the name
  // The first value, or null.
  [[nodiscard]] const std::string* find(std::string_view name) const noexcept;
  [[nodiscard]] std::string_view get(std::string_view name) const noexcept;  // "" if absent
  [[nodiscard]] size_t count(std::string_view name) const noexcept;
  [[nodiscard]] const std::vector<std::pair<std::string, std::string>>& all() const noexcept {
    return headers_;
  }
  void clear() noexcept { headers_.clear(); }
  void reserve(size_t count) { headers_.reserve(count); }

 private:
  std::vector<std::pair<std::string, std::string>> headers_;
};

struct RequestHead {
  std::string method;
  std::string target;  // as on the request line: path and query, still encoded
  std::string path;    // the target up to '?', still encoded
  std::string query;   // after '?', still encoded
  Headers headers;
  int minor_version = 1;  // HTTP/1.0 or HTTP/1.1
  bool keep_alive = true;
  std::optional<uint64_t> content_length;  // absent: no body, or chunked
  bool chunked = false;
  bool expect_continue = false;
  bool expect_in_lower_case = false;  // as haproxy spells the header; clients use a capital
  // The client, taken from the connection or from a trusted proxy's headers (site.h).
  std::string client;             // an address without a port, or "unix"
  bool secure = false;            // the client sent it under TLS
  std::string_view public_url{};  // of the listener; empty: it has none
  // The original spelling of metadata names with capital letters, which some clients expect back.
  std::vector<std::string> spelled{};

  // Sets path and query too.
  void set_target(std::string_view path_and_query);
  // Gives a nested request the outer request's client.
  void copy_client_from(const RequestHead& outer);
};

struct ResponseHead {
  int status = 200;
  Headers headers;  // without Content-Length, Connection, Date: the server adds them
};

// "OK" for 200; "Unknown" for what RFC 9110 does not name.
[[nodiscard]] std::string_view status_text(int status) noexcept;

}  // namespace strata::http
