// key_load: PUTs or GETs an exact range of numbered keys, and checks every response. README.md.
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace {

constexpr size_t kConnections = 256;  // so that many PUTs share a flush
constexpr size_t kKeysInBody = 8;
constexpr size_t kResponseBytesMax = 16384;
constexpr size_t kShownBytesMax = 1000;
constexpr int kTimeoutMs = 120'000;
constexpr uint64_t kNumberMax = UINT32_MAX;  // the product of two fits into 64 bits

[[noreturn]] void fail(std::string_view text) {
  fmt::print(stderr, "key_load: {}\n", text);
  std::exit(1);
}

void require(bool succeeded, std::string_view call) {
  if (!succeeded) fail(fmt::format("{}: {}", call, std::strerror(errno)));
}

uint64_t number_of(std::string_view text, uint64_t most) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size() || number > most) {
    fail(fmt::format("'{}' is no number up to {}", text, most));
  }
  return number;
}

// Position P stands for the key with the number P * stride % count.
struct Job {
  bool put = false;
  uint16_t port = 0;
  std::string_view bucket;
  uint64_t count = 0;
  uint64_t stride = 0;
  uint64_t next = 0;
  uint64_t end = 0;
};

// A keep-alive connection with at most one request in flight.
struct Connection {
  int socket = -1;
  std::string key;
  std::string body;
  std::string response;
};

int connect_to(uint16_t port) {
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  require(socket >= 0, "socket");
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  require(::connect(socket, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0, "connect");
  return socket;
}

void send_next(Job& job, Connection& connection) {
  connection.key = fmt::format("key-{:012}", job.next++ * job.stride % job.count);
  connection.body.clear();
  for (size_t i = 0; i < kKeysInBody; ++i) connection.body += connection.key;
  connection.response.clear();
  const std::string_view body = job.put ? std::string_view(connection.body) : std::string_view();
  const std::string request =
      fmt::format("{} /{}/{} HTTP/1.1\r\nHost: 127.0.0.1:{}\r\nContent-Length: {}\r\n\r\n{}",
                  job.put ? "PUT" : "GET", job.bucket, connection.key, job.port, body.size(), body);
  const ssize_t sent = ::send(connection.socket, request.data(), request.size(), MSG_NOSIGNAL);
  require(sent == static_cast<ssize_t>(request.size()), "send");
}

// Reads what has arrived. True if the response is now whole; a wrong one ends the program.
bool receive(const Job& job, Connection& connection) {
  static std::array<char, kResponseBytesMax> buffer;
  const ssize_t count = ::recv(connection.socket, buffer.data(), buffer.size(), 0);
  require(count >= 0, "recv");
  if (count == 0) fail("the server closed a connection");
  connection.response.append(buffer.data(), static_cast<size_t>(count));
  const std::string_view response = connection.response;
  if (response.size() > kResponseBytesMax) fail("a response is too long");
  const size_t head_end = response.find("\r\n\r\n");
  if (head_end == std::string_view::npos) return false;
  const std::string_view body = response.substr(head_end + 4);
  const std::string_view expected =
      job.put ? std::string_view() : std::string_view(connection.body);
  if (!response.starts_with("HTTP/1.1 200") || !expected.starts_with(body)) {
    fail(fmt::format("wrong response for {}: {}", connection.key,
                     response.substr(0, kShownBytesMax)));
  }
  return body.size() == expected.size();
}

void run_job(Job job) {
  const int poller = ::epoll_create1(0);
  require(poller >= 0, "epoll_create1");
  std::vector<Connection> connections(kConnections);
  size_t in_flight = 0;
  for (; in_flight < kConnections && job.next < job.end; ++in_flight) {
    Connection& connection = connections[in_flight];
    connection.socket = connect_to(job.port);
    epoll_event event{.events = EPOLLIN, .data = {.u64 = in_flight}};
    require(::epoll_ctl(poller, EPOLL_CTL_ADD, connection.socket, &event) == 0, "epoll_ctl");
    send_next(job, connection);
  }
  std::array<epoll_event, kConnections> events{};
  while (in_flight > 0) {
    const int ready = ::epoll_wait(poller, events.data(), kConnections, kTimeoutMs);
    require(ready >= 0 || errno == EINTR, "epoll_wait");
    if (ready == 0) fail("a response is missing or too short");
    for (int i = 0; i < ready; ++i) {
      Connection& connection = connections[events[static_cast<size_t>(i)].data.u64];
      if (!receive(job, connection)) continue;
      if (job.next < job.end) {
        send_next(job, connection);
      } else {
        require(::epoll_ctl(poller, EPOLL_CTL_DEL, connection.socket, nullptr) == 0, "epoll_ctl");
        --in_flight;
      }
    }
  }
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string_view> words(argv + 1, argv + argc);
  if (words.size() != 7 || (words[0] != "put" && words[0] != "get")) {
    fail("usage: key_load put|get PORT BUCKET COUNT STRIDE FIRST END");
  }
  const uint64_t count = number_of(words[3], kNumberMax);
  run_job({.put = words[0] == "put",
           .port = static_cast<uint16_t>(number_of(words[1], UINT16_MAX)),
           .bucket = words[2],
           .count = count,
           .stride = number_of(words[4], kNumberMax),
           .next = number_of(words[5], count),
           .end = number_of(words[6], count)});
  return 0;
}
