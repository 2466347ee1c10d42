// QemuNbd: the socket, the start and end of the process, and the NBD handshake.
#include "blockdev/export/qemu/qemu_nbd.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstdlib>

#include "blockdev/export/host/command.h"
#include "blockdev/export/nbd/protocol.h"
#include "common/base/parse.h"
#include "common/base/wait_until.h"

namespace strata::qemu {
namespace {

// To open or close an image, QEMU may have to repair its tables or flush its file.
constexpr std::chrono::seconds kOpenOrCloseTime{120};
constexpr size_t kHandshakeBytesMax = 4096;
constexpr int kOptionsSent = 3;
constexpr int kActivatedSocket = 3;  // see sd_listen_fds(3)

template <typename Number>
std::string big_endian(Number number) {
  std::array<std::byte, sizeof number> bytes{};
  store_big(bytes.data(), number);
  return std::string(as_text(bytes));
}

std::string counted(std::string_view text) {
  return big_endian(static_cast<uint32_t>(text.size())).append(text);
}

// It does not ask for block sizes, so QEMU takes any alignment.
std::string client_handshake() {
  const auto option = [](nbd::Option kind, const std::string& body) {
    return big_endian(nbd::kOptionMagic) + big_endian(static_cast<uint32_t>(kind)) + counted(body);
  };
  const std::string name = counted("");
  return big_endian<uint32_t>(nbd::kHandshakeFixedNewstyle | nbd::kHandshakeNoZeroes) +
         option(nbd::Option::kStructuredReply, "") +
         option(nbd::Option::kSetMetaContext,
                name + big_endian<uint32_t>(1) + counted(nbd::kAllocationContext)) +
         option(nbd::Option::kGo, name + big_endian<uint16_t>(0));
}

sockaddr_un address_through(const UniqueFd& file, std::string_view rest = "") {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  fmt::format("/proc/self/fd/{}{}", file.get(), rest)
      .copy(address.sun_path, sizeof address.sun_path - 1);
  return address;
}

Status open_pipe(UniqueFd& reading, UniqueFd& writing) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0) return errno_error(errno, "making a pipe");
  reading.reset(ends[0]);
  writing.reset(ends[1]);
  return {};
}

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> out(words.size() + 1, nullptr);
  std::ranges::transform(words, out.begin(), [](std::string& word) { return word.data(); });
  return out;
}

// Only what QEMU may need to run: the server's environment holds secrets.
std::vector<std::string> environment_for_qemu() {
  std::vector<std::string> out = {"LISTEN_FDS=1"};
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    if (text.starts_with("PATH=") || text.starts_with("LD_LIBRARY_PATH=") ||
        text.starts_with("QEMU_")) {
      out.emplace_back(text);
    }
  }
  return out;
}

// In the child. Unlike PR_SET_PDEATHSIG, this signal does not come when only the starting thread
// ends, and the parent can change it later.
bool die_when_closed(int pipe) noexcept {
  return fcntl(pipe, F_SETOWN, getpid()) == 0 && fcntl(pipe, F_SETSIG, SIGKILL) == 0 &&
         fcntl(pipe, F_SETFL, O_ASYNC) == 0;
}

bool inherit_copy(int fd) noexcept {
  return fcntl(fd, F_DUPFD, kActivatedSocket + 1) >= 0;
}

}  // namespace

Result<std::unique_ptr<QemuNbd>> QemuNbd::start(const Launch& launch) {
  std::unique_ptr<QemuNbd> self(new QemuNbd);
  Result<UniqueFd> listener = self->listen_in("/tmp");
  if (!listener.ok()) listener = self->listen_in(launch.folder);
  if (!listener.ok()) return listener.error();
  TRY_ASSIGN(self->anchor_, self->connect());
  TRY(self->spawn(launch, std::move(listener).value()));
  TRY(self->negotiate());
  // Until now it was SIGKILL, because qemu-nbd forgets a SIGTERM that comes while it starts.
  if (fcntl(self->lifeline_end_.get(), F_SETSIG, SIGTERM) != 0) {
    return errno_error(errno, "tying qemu-nbd to the server");
  }
  self->serves_ = true;
  return self;
}

QemuNbd::~QemuNbd() {
  if (pid_ == 0) return;
  kill(pid_, serves_ ? SIGTERM : SIGKILL);
  if (wait_until([this] { return waitpid(pid_, nullptr, WNOHANG) != 0; }, kOpenOrCloseTime)) return;
  kill(pid_, SIGKILL);
  waitpid(pid_, nullptr, 0);
}

bool QemuNbd::runs() const noexcept {
  pollfd ended{anchor_.get(), POLLIN, 0};
  return poll(&ended, 1, 0) <= 0;
}

// The socket has a name only for a moment, in a private folder, and before it listens.
Result<UniqueFd> QemuNbd::listen_in(const std::string& folder) {
  std::string path = folder + "/.strata-qemu-XXXXXX";
  if (mkdtemp(path.data()) == nullptr) return errno_error(errno, "making a folder in " + folder);
  const UniqueFd parent(open(path.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  UniqueFd listener(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_un address = address_through(parent, "/socket");
  if (bind(listener.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) {
    socket_file_.reset(open(address.sun_path, O_PATH | O_CLOEXEC));
  }
  const int cause = errno;
  unlink(address.sun_path);
  rmdir(path.c_str());
  if (!socket_file_.valid()) return errno_error(cause, "making a socket in " + folder);
  if (listen(listener.get(), SOMAXCONN) != 0) return errno_error(errno, "listening for qemu-nbd");
  return listener;
}

Result<UniqueFd> QemuNbd::connect() const {
  UniqueFd out(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const sockaddr_un address = address_through(socket_file_);
  const std::string hello = client_handshake();
  if (!out.valid() ||
      ::connect(out.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      send(out.get(), hello.data(), hello.size(), MSG_NOSIGNAL) != std::ssize(hello) ||
      fcntl(out.get(), F_SETFL, 0) != 0) {
    return errno_error(errno, "connecting to qemu-nbd");
  }
  // Large writes then need fewer wake-ups. The kernel caps the value.
  const int buffer_bytes = 2 * kMiB;
  (void)setsockopt(out.get(), SOL_SOCKET, SO_SNDBUF, &buffer_bytes, sizeof buffer_bytes);
  return out;
}

Status QemuNbd::spawn(const Launch& launch, UniqueFd listener) {
  std::vector<std::string> words = {
      host::program_path("qemu-nbd"), "--shared=0", "--cache=writeback",
      launch.read_only ? "--read-only" : "--discard=unmap", "json:" + launch.options};
  std::vector<std::string> variables = environment_for_qemu();
  // The child must not allocate, so there is room for its id.
  constexpr size_t kPidDigitsMax = 10;
  std::string& own_id = variables.emplace_back("LISTEN_PID=").append(kPidDigitsMax, '\0');
  char* const digits = &own_id[own_id.size() - kPidDigitsMax];
  const std::vector<char*> argv = pointers_to(words);
  const std::vector<char*> envp = pointers_to(variables);
  UniqueFd says;
  TRY(open_pipe(output_, says));
  TRY(open_pipe(lifeline_end_, lifeline_));
  const pid_t child = fork();
  if (child < 0) return errno_error(errno, "starting qemu-nbd");
  if (child > 0) {
    pid_ = child;
    return {};
  }
  // A signal to the server's process group must not end QEMU before the server's last writes.
  setsid();
  signal(SIGTERM, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  std::to_chars(digits, digits + kPidDigitsMax, getpid());
  // Before Linux 5.11 this fails; the server's own descriptors have the flag anyway.
  (void)close_range(kActivatedSocket, ~0U, CLOSE_RANGE_CLOEXEC);
  if (die_when_closed(lifeline_end_.get()) && dup2(lifeline_end_.get(), STDIN_FILENO) >= 0 &&
      dup2(says.get(), STDOUT_FILENO) >= 0 && dup2(says.get(), STDERR_FILENO) >= 0 &&
      std::ranges::all_of(launch.held, inherit_copy) &&
      dup2(listener.get(), kActivatedSocket) >= 0 && fcntl(kActivatedSocket, F_SETFD, 0) == 0) {
    execve(argv.front(), argv.data(), envp.data());
  }
  _exit(127);
}

std::string QemuNbd::last_words() const {
  // QEMU repeats its options before the reason.
  std::string text(64 * kKiB, '\0');
  const ssize_t got = read(output_.get(), text.data(), text.size());
  if (got <= 0) return "qemu-nbd ended at its start, without a word";
  text.resize(static_cast<size_t>(got));
  std::ranges::replace(text, '\n', ' ');
  return std::string(trim(text));
}

// The result is valid until the next call.
Result<Bytes> QemuNbd::receive_handshake(size_t bytes) {
  const size_t first = handshake_.size();
  if (first + bytes > kHandshakeBytesMax) return Error(Code::kIo, "qemu-nbd does not speak NBD");
  handshake_.resize(first + bytes);
  for (size_t at = first; at < handshake_.size();) {
    const ssize_t got = recv(anchor_.get(), &handshake_[at], handshake_.size() - at, 0);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0 && errno == EAGAIN) {
      return Error(Code::kTimeout, fmt::format("qemu-nbd did not open the image within {} s",
                                               kOpenOrCloseTime.count()));
    }
    if (got <= 0) return Error(Code::kIo, last_words());
    at += static_cast<size_t>(got);
  }
  return Bytes(handshake_).subspan(first);
}

Status QemuNbd::negotiate() {
  constexpr size_t kGreetingBytes = 18;
  constexpr size_t kOptionReplyBytes = 20;
  constexpr size_t kExportInfoBytes = 12;
  const timeval limit{kOpenOrCloseTime.count(), 0};
  if (setsockopt(anchor_.get(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) != 0) {
    return errno_error(errno, "waiting for qemu-nbd");
  }
  TRY(receive_handshake(kGreetingBytes));
  for (int accepted = 0; accepted < kOptionsSent;) {
    TRY_ASSIGN(const Bytes head, receive_handshake(kOptionReplyBytes));
    const auto kind = static_cast<nbd::OptionReply>(load_big<uint32_t>(&head[12]));
    TRY_ASSIGN(const Bytes body, receive_handshake(load_big<uint32_t>(&head[16])));
    if (kind >= nbd::OptionReply::kErrorUnsupported) {
      return Error(Code::kIo, fmt::format("qemu-nbd refuses the handshake: {}", as_text(body)));
    }
    if (kind == nbd::OptionReply::kAck) ++accepted;
    if (kind == nbd::OptionReply::kInfo && body.size() == kExportInfoBytes &&
        load_big<uint16_t>(body.data()) == static_cast<uint16_t>(nbd::Info::kExport)) {
      disk_bytes_ = load_big<uint64_t>(&body[2]);
    }
  }
  return {};
}

}  // namespace strata::qemu
