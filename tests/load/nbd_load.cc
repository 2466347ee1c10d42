// nbd_load: runs the jobs that bench/compare gives fio's nbd engine, where fio lacks it. README.md.
#include <sys/resource.h>

#include <chrono>
#include <cstring>
#include <deque>
#include <iostream>
#include <latch>
#include <random>
#include <thread>

#include "tests/load/nbd_load_job.h"
#include "tests/load/nbd_load_socket.h"
#include "tests/load/nbd_load_totals.h"

namespace strata::load {
namespace {

using Clock = std::chrono::steady_clock;

constexpr int kSilenceMsMax = 50'000;  // less than bench/compare waits, so that the reason is told
constexpr uint64_t kRequestMagic = 0x25609513, kReplyMagic = 0x67446698;
constexpr size_t kHeaderBytes = 28, kReplyBytes = 16;
enum Command { kRead = 0, kWrite = 1, kDisconnect = 2, kFlush = 3 };

// SplitMix64, which is fast enough to make new data for every write.
uint64_t next_random(uint64_t& state) {
  uint64_t value = state += 0x9e3779b97f4a7c15;
  value = (value ^ value >> 30) * 0xbf58476d1ce4e5b9;
  value = (value ^ value >> 27) * 0x94d049bb133111eb;
  return value ^ value >> 31;
}

void fill(std::span<char> data, uint64_t seed) {
  uint64_t word = next_random(seed);
  for (; data.size() > sizeof word; data = data.subspan(sizeof word), word = next_random(seed)) {
    std::memcpy(data.data(), &word, sizeof word);
  }
  std::memcpy(data.data(), &word, data.size());
}

std::string header(Command command, uint64_t cookie, uint64_t offset, uint64_t length) {
  return big_endian(kRequestMagic, 4) + big_endian(command, 4) + big_endian(cookie, 8) +
         big_endian(offset, 8) + big_endian(length, 4);
}

double seconds_between(const timeval& from, const timeval& to) {
  return static_cast<double>(to.tv_sec - from.tv_sec) +
         static_cast<double>(to.tv_usec - from.tv_usec) / 1e6;
}

struct Request {
  std::vector<char> buffer;  // the header, then a block
  Command command = kRead;
  Clock::time_point started;
  bool sent = false;  // wholly, and not yet answered
};

// One of fio's `numjobs`. It receives also while a request is half sent: a server may stop reading
// until its replies are taken.
class NbdClient {
 public:
  NbdClient(const Job& job, uint64_t number, int timeout_ms)
      : job_(job),
        socket_(job.socket, timeout_ms),
        first_byte_(number * job.increment_bytes),
        blocks_(job.size_bytes / job.block_bytes),
        requests_(job.depth) {
    const uint64_t export_bytes = open_export(socket_, job.export_name);
    if (first_byte_ + job.size_bytes > export_bytes) {
      fail("size and offset_increment reach past the export's " + std::to_string(export_bytes) +
           " bytes");
    }
    std::random_device entropy;
    random_ = std::uniform_int_distribution<uint64_t>()(entropy);
    for (Request& request : requests_) {
      request.buffer.resize(kHeaderBytes + job.block_bytes);
      free_.push_back(&request);
    }
  }

  Totals run() {
    rusage before{}, after{};
    require(::getrusage(RUSAGE_THREAD, &before) == 0, "getrusage");
    const Clock::time_point started = Clock::now();
    end_ = started + std::chrono::milliseconds(job_.runtime_ms);
    start_next();
    work();
    if (job_.flush_at_end && totals_.writes.count() > 0) {
      start(kFlush, 0, 0);
      work();
    }
    totals_.seconds = std::chrono::duration<double>(Clock::now() - started).count();
    require(::getrusage(RUSAGE_THREAD, &after) == 0, "getrusage");
    totals_.user_seconds = seconds_between(before.ru_utime, after.ru_utime);
    totals_.system_seconds = seconds_between(before.ru_stime, after.ru_stime);
    socket_.send_all(header(kDisconnect, 0, 0, 0));
    socket_.wait(
        POLLIN);  // for the server to close, so that the next job does not overlap this one
    return totals_;
  }

 private:
  // Keeps the queue full until the job is over and every request is answered.
  void work() {
    while (true) {
      while (sending_ == nullptr && !free_.empty() && has_more()) start_next();
      if (free_.size() == requests_.size()) return;
      socket_.wait(sending_ == nullptr ? POLLIN : POLLIN | POLLOUT);
      while (free_.size() < requests_.size() && receive_reply()) {
      }
      if (sending_ != nullptr) send_request();
    }
  }

  [[nodiscard]] bool flush_is_due() const {
    return job_.writes_per_flush > 0 && unflushed_ == job_.writes_per_flush;
  }

  // As in fio, nothing starts after the runtime, not even the flush of the last write.
  [[nodiscard]] bool has_more() const {
    return job_.runtime_ms > 0 ? Clock::now() < end_ : issued_ < blocks_ || flush_is_due();
  }

  void start_next() {
    if (flush_is_due()) {
      unflushed_ = 0;
      start(kFlush, 0, 0);
      return;
    }
    const uint64_t block = (job_.random ? next_random(random_) : issued_) % blocks_;
    const Command command = next_random(random_) % 100 < job_.read_percent ? kRead : kWrite;
    ++issued_;
    if (command == kWrite) ++unflushed_;
    start(command, first_byte_ + block * job_.block_bytes, job_.block_bytes);
  }

  void start(Command command, uint64_t offset, uint64_t length) {
    sending_ = free_.back();
    free_.pop_back();
    unsent_ = std::span(sending_->buffer).first(kHeaderBytes + (command == kWrite ? length : 0));
    header(command, sending_ - requests_.data(), offset, length).copy(unsent_.data(), kHeaderBytes);
    if (command == kWrite) fill(unsent_.subspan(kHeaderBytes), next_random(random_));
    sending_->command = command;
    sending_->started = Clock::now();  // making the data is not part of the latency
    send_request();
  }

  void send_request() {
    if (!socket_.send_some(unsent_)) return;
    sending_->sent = true;
    sending_ = nullptr;
  }

  // Goes on with the next reply. True if that is now complete.
  bool receive_reply() {
    if (!socket_.receive_some(unreceived_)) return false;
    if (receiving_ == nullptr) {
      receiving_ = &answered_request();
      if (receiving_->command == kRead) {
        unreceived_ = std::span(receiving_->buffer).subspan(kHeaderBytes);
        if (!socket_.receive_some(unreceived_)) return false;
      }
    }
    const std::chrono::nanoseconds latency = Clock::now() - receiving_->started;
    latencies_of(receiving_->command).add(latency.count());
    receiving_->sent = false;
    free_.push_back(receiving_);
    receiving_ = nullptr;
    unreceived_ = reply_;
    return true;
  }

  Request& answered_request() {
    const uint64_t error = number_at(reply_, 4, 4), cookie = number_at(reply_, 8, 8);
    if (number_at(reply_, 0, 4) != kReplyMagic) fail("the server's reply is malformed");
    if (error != 0) {
      fail("the server answered with error " + std::to_string(error) + ": " +
           std::generic_category().message(static_cast<int>(error)));
    }
    if (cookie >= requests_.size() || !requests_[cookie].sent) {
      fail("the server answered a request that is not in flight");
    }
    return requests_[cookie];
  }

  Latencies& latencies_of(Command command) {
    if (command == kFlush) return totals_.flushes;
    return command == kRead ? totals_.reads : totals_.writes;
  }

  const Job& job_;
  Socket socket_;
  uint64_t first_byte_, blocks_;
  uint64_t random_ = 0, issued_ = 0, unflushed_ = 0;
  Clock::time_point end_;
  std::vector<Request> requests_;  // by cookie
  std::vector<Request*> free_;
  Request* sending_ = nullptr;
  Request* receiving_ = nullptr;  // null until a reply's header is complete
  std::string reply_ = std::string(kReplyBytes, '\0');
  std::span<char> unsent_, unreceived_ = reply_;
  Totals totals_;
};

std::vector<Totals> run_clients(const Job& job, int timeout_ms) {
  std::deque<NbdClient> connections;
  while (connections.size() < job.connections)
    connections.emplace_back(job, connections.size(), timeout_ms);
  std::vector<Totals> totals(job.connections);
  std::latch ready(static_cast<std::ptrdiff_t>(job.connections));
  std::vector<std::thread> threads(job.connections);
  try {
    for (size_t number = 0; number < job.connections; ++number) {
      threads[number] = std::thread([&, number] {
        ready.arrive_and_wait();
        totals[number] = connections[number].run();
      });
    }
  } catch (const std::system_error& error) {
    fail(std::string("cannot start a thread for each of numjobs: ") + error.what());
  }
  for (std::thread& thread : threads) thread.join();
  return totals;
}

void run_command(const std::vector<std::string>& arguments) {
  const std::string usage = "usage: nbd_load [--output=FILE] [--timeout-ms=N] JOB_FILE";
  std::string job_path, output;
  int timeout_ms = kSilenceMsMax;
  for (const std::string& argument : arguments) {
    const std::string value = argument.substr(argument.find('=') + 1);
    if (argument.starts_with("--output=")) {
      output = value;
    } else if (argument.starts_with("--timeout-ms=")) {
      timeout_ms = static_cast<int>(number_of("--timeout-ms", value, 1, kTimeMsMax));
    } else if (!argument.starts_with('-') && job_path.empty()) {
      job_path = argument;
    } else if (argument != "--output-format=json") {
      fail((argument + " is not implemented; ").append(usage));
    }
  }
  if (job_path.empty()) fail(usage);
  const Job job = read_job(job_path);
  std::ofstream file;
  if (!output.empty()) file.open(output);
  require(file.good(), output);
  std::ostream& out = output.empty() ? std::cout : file;
  write_json(out, job, run_clients(job, timeout_ms));
  require(out.flush().good(), "writing the result");
}

}  // namespace
}  // namespace strata::load

int main(int argc, char** argv) {
  strata::load::run_command({argv + 1, argv + argc});
}
