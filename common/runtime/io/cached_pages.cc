// Maps resident pages of a file, and handles SIGBUS while they are read.
#include "common/runtime/io/cached_pages.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <utility>

#include "common/base/check.h"

namespace strata::io {
namespace {

constexpr size_t kSmallestPage = 4 * kKiB;

size_t cache_page_bytes() noexcept {
  static const auto bytes = static_cast<size_t>(sysconf(_SC_PAGESIZE));
  return bytes;
}

// The mapped range that this thread is reading, for the SIGBUS handler.
thread_local volatile uintptr_t mapped_begin = 0;
thread_local volatile uintptr_t mapped_end = 0;
thread_local volatile bool page_was_lost = false;

std::atomic<size_t> windows_mapped{0};

struct sigaction action_before{};

// The SIGBUS handler. Async-signal-safe: it uses thread-local memory and one system call.
void on_lost_page(int number, siginfo_t* info, void* context) {
  const auto address = reinterpret_cast<uintptr_t>(info->si_addr);
  if (address >= mapped_begin && address < mapped_end) {
    const int saved_errno = errno;
    const size_t page = cache_page_bytes();
    void* const lost = static_cast<std::byte*>(info->si_addr) - address % page;
    const bool replaced =
        mmap(lost, page, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) != MAP_FAILED;
    errno = saved_errno;
    page_was_lost = true;
    if (replaced) return;
  }
  if ((action_before.sa_flags & SA_SIGINFO) != 0 && action_before.sa_sigaction != nullptr) {
    return action_before.sa_sigaction(number, info, context);
  }
  if (action_before.sa_handler != SIG_DFL && action_before.sa_handler != SIG_IGN) {
    return action_before.sa_handler(number);
  }
  // The instruction runs again and ends the process as it would have without us.
  struct sigaction standard{};
  standard.sa_handler = SIG_DFL;
  sigaction(SIGBUS, &standard, nullptr);
}

bool guard_is_installed() noexcept {
  static const bool installed = [] {
    struct sigaction action{};
    action.sa_sigaction = on_lost_page;
    action.sa_flags = SA_SIGINFO | SA_NODEFER;
    sigemptyset(&action.sa_mask);
    return cache_page_bytes() >= kSmallestPage && sigaction(SIGBUS, &action, &action_before) == 0;
  }();
  return installed;
}

// Whether all pages of a page-aligned range are resident.
bool are_in_memory(MutableBytes whole) noexcept {
  // One more: the piece may begin within a page.
  std::array<unsigned char, CachedPages::kBytesMax / kSmallestPage + 1> pages{};
  const size_t count = whole.size() / cache_page_bytes();
  return mincore(whole.data(), whole.size(), pages.data()) == 0 &&
         std::all_of(pages.begin(), pages.begin() + static_cast<ptrdiff_t>(count),
                     [](unsigned char page) { return (page & 1U) != 0; });
}

// Registers the pages with the SIGBUS handler while in scope.
class GuardedPages {
 public:
  explicit GuardedPages(Bytes whole) noexcept {
    CHECK(mapped_end == 0, "a thread looks at one piece at a time");
    page_was_lost = false;
    mapped_begin = reinterpret_cast<uintptr_t>(whole.data());
    mapped_end = mapped_begin + whole.size();
  }
  ~GuardedPages() { mapped_end = 0; }
  GuardedPages(const GuardedPages&) = delete;
  GuardedPages& operator=(const GuardedPages&) = delete;
};

}  // namespace

Result<bool> CachedPages::inspect(uint64_t offset, size_t length, const Visitor& visit) {
  CHECK(length > 0 && length <= kBytesMax);
  if (file_.descriptor() < 0 || !guard_is_installed()) return false;
  const uint64_t first = round_down(offset, cache_page_bytes());
  const size_t bytes = round_up(offset - first + length, cache_page_bytes());
  const bool within = first >= mapped_offset_ && first + bytes <= mapped_offset_ + mapped_.size();
  if (!within && !map(first, bytes)) return false;
  const MutableBytes whole = mapped_.subspan(first - mapped_offset_, bytes);
  const GuardedPages guarded(whole);
  Result<bool> seen = false;
  if (are_in_memory(whole)) seen = visit(Bytes(whole).subspan(offset - first, length));
  // Zeros that stand for a lost page must not be taken for the file later.
  if (!is_window_ || page_was_lost) unmap();
  return seen;
}

bool CachedPages::map(uint64_t first, size_t bytes) noexcept {
  unmap();
  if (end_ > first + bytes) {
    is_window_ = windows_mapped.fetch_add(1) < kWindowsMax;
    if (is_window_) {
      bytes = round_up(std::min<uint64_t>(end_ - first, kWindowBytes), cache_page_bytes());
    } else {
      --windows_mapped;
    }
  }
  void* const memory =
      mmap(nullptr, bytes, PROT_READ, MAP_SHARED, file_.descriptor(), static_cast<off_t>(first));
  if (memory == MAP_FAILED) {
    unmap();
    return false;
  }
  mapped_ = MutableBytes(static_cast<std::byte*>(memory), bytes);
  mapped_offset_ = first;
  return true;
}

void CachedPages::unmap() noexcept {
  if (!mapped_.empty()) munmap(mapped_.data(), mapped_.size());
  mapped_ = {};
  if (std::exchange(is_window_, false)) --windows_mapped;
}

}  // namespace strata::io
