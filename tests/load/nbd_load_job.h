// The part of fio's job files that nbd_load implements. Anything else is refused by name.
#pragma once

#include <charconv>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

namespace strata::load {

constexpr size_t kJobFileBytesMax = 65536;
constexpr uint64_t kRequestBytesMax = 32 << 20;   // what every NBD server takes
constexpr uint64_t kBufferBytesMax = 4ULL << 30;  // of all requests in flight
constexpr uint64_t kConcurrencyMax = 1024;
constexpr uint64_t kSizeBytesMax = 1ULL << 50;  // times kConcurrencyMax, it fits into 64 bits
constexpr uint64_t kTimeMsMax = 86'400'000;

// Ends the program, from any thread.
[[noreturn]] inline void fail(const std::string& text) {
  std::fprintf(stderr, "nbd_load: %s\n", text.c_str());
  std::_Exit(1);
}

inline uint64_t number_of(const std::string& name, const std::string& text, uint64_t least,
                          uint64_t most, const std::string& unit = "") {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != unit || number < least || number > most) {
    fail(name + "=" + text + " is not a number from " + std::to_string(least) + unit + " to " +
         std::to_string(most) + unit);
  }
  return number;
}

// The NAME=VALUE lines of a file with one section. Each is taken once.
class JobFile {
 public:
  explicit JobFile(const std::string& path) {
    std::ifstream file(path);
    std::string text(kJobFileBytesMax + 1, '\0');
    file.read(text.data(), static_cast<std::streamsize>(text.size()));
    if (!file.eof()) fail(path + " cannot be read, or is too long for a job");
    std::istringstream lines(text.substr(0, file.gcount()));
    int sections = 0;
    for (std::string line; std::getline(lines, line);) {
      if (line.empty() || line.starts_with(';')) continue;
      if (line.starts_with('[')) {
        if (++sections > 1) fail("a second section is not implemented: " + line);
        continue;
      }
      const size_t equals = line.find('=');
      if (equals == std::string::npos) fail(line + " is not NAME=VALUE");
      options_[line.substr(0, equals)] = line.substr(equals + 1);
    }
  }

  // An option without a default must be there.
  std::string take(const std::string& name, const char* otherwise = nullptr) {
    const auto found = options_.extract(name);
    if (found) return found.mapped();
    if (otherwise == nullptr) fail("the job lacks the option " + name);
    return otherwise;
  }

  uint64_t take_number(const std::string& name, uint64_t least, uint64_t most,
                       const char* otherwise = nullptr) {
    return number_of(name, take(name, otherwise), least, most);
  }

  // For an option whose default in fio is not implemented either.
  void expect(const std::string& name, const std::string& value) {
    if (take(name, "") != value) fail("only " + name + "=" + value + " is implemented");
  }

  void refuse_rest() const {
    if (options_.empty()) return;
    fail("the option " + options_.begin()->first + " is not implemented for this job");
  }

 private:
  std::map<std::string, std::string> options_;
};

struct Job {
  std::string socket;
  std::string export_name;
  bool random = false;
  uint64_t read_percent = 0;
  uint64_t block_bytes = 0;
  uint64_t depth = 0;
  uint64_t connections = 0;
  uint64_t size_bytes = 0;        // of each connection's range
  uint64_t increment_bytes = 0;   // from the start of one range to that of the next
  uint64_t writes_per_flush = 0;  // 0: no flushes
  bool flush_at_end = false;
  uint64_t runtime_ms = 0;  // 0: as many requests as the range has blocks
  std::vector<double> percentiles;
};

inline std::string percent_decoded(const std::string& text) {
  std::string plain;
  for (size_t at = 0; at < text.size(); ++at) {
    auto letter = static_cast<uint8_t>(text[at]);
    if (letter == '%') {
      const std::string digits = text.substr(at + 1, 2);
      const char* end =
          std::from_chars(digits.data(), digits.data() + digits.size(), letter, 16).ptr;
      if (end - digits.data() != 2) fail("in uri, two hexadecimal digits must follow each %");
      at += 2;
    }
    plain += static_cast<char>(letter);
  }
  return plain;
}

inline void take_address(JobFile& file, Job& job) {
  const std::string uri = file.take("uri"), scheme = "nbd+unix:///", query = "?socket=";
  const size_t at = uri.find(query);
  if (!uri.starts_with(scheme) || at == std::string::npos) {
    fail("only uri=nbd+unix:///EXPORT?socket=PATH is implemented");
  }
  job.export_name = uri.substr(scheme.size(), at - scheme.size());
  job.socket = percent_decoded(uri.substr(at + query.size()));
}

inline void take_pattern(JobFile& file, Job& job) {
  const std::string pattern = file.take("rw");
  if (pattern == "randrw") {
    job.read_percent = file.take_number("rwmixread", 0, 100, "50");
  } else if (pattern == "read" || pattern == "randread") {
    job.read_percent = 100;
  } else if (pattern != "write" && pattern != "randwrite") {
    fail("rw=" + pattern + " is not implemented");
  }
  job.random = pattern.starts_with("rand");
  if (job.random) file.expect("norandommap", "1");
}

inline void take_percentiles(JobFile& file, Job& job) {
  std::istringstream list(file.take("percentile_list"));
  for (std::string text; std::getline(list, text, ':');) {
    char* end = nullptr;
    const double percent = std::strtod(text.c_str(), &end);
    if (*end != '\0' || !(percent > 0 && percent <= 100)) {
      fail("percentile_list: '" + text + "' is not above 0 and at most 100");
    }
    job.percentiles.push_back(percent);
  }
}

inline Job read_job(const std::string& path) {
  JobFile file(path);
  file.expect("ioengine", "nbd");
  for (const char* name : {"refill_buffers", "group_reporting", "lat_percentiles"})
    file.expect(name, "1");
  for (const char* name : {"randrepeat", "clat_percentiles"}) file.expect(name, "0");
  Job job;
  take_address(file, job);
  take_pattern(file, job);
  take_percentiles(file, job);
  job.block_bytes = file.take_number("bs", 1, kRequestBytesMax);
  job.depth = file.take_number("iodepth", 1, kConcurrencyMax, "1");
  job.connections = file.take_number("numjobs", 1, kConcurrencyMax, "1");
  job.size_bytes = file.take_number("size", job.block_bytes, kSizeBytesMax);
  job.increment_bytes = file.take_number("offset_increment", 0, kSizeBytesMax, "0");
  job.writes_per_flush = file.take_number("fsync", 0, UINT32_MAX, "0");
  job.flush_at_end = file.take_number("end_fsync", 0, 1, "0") == 1;
  if (file.take_number("time_based", 0, 1, "0") == 1) {
    job.runtime_ms = number_of("runtime", file.take("runtime"), 1, kTimeMsMax, "ms");
  }
  file.refuse_rest();
  // A flush does not cover the writes that are in flight beside it.
  if (job.writes_per_flush > 0 && job.depth > 1) fail("fsync is implemented only with iodepth=1");
  if (job.block_bytes * job.depth * job.connections > kBufferBytesMax) {
    fail("bs * iodepth * numjobs is more than " + std::to_string(kBufferBytesMax) + " bytes");
  }
  return job;
}

}  // namespace strata::load
