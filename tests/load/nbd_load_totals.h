// What nbd_load measures, and how it is written: the fields of fio's JSON that bench/compare reads.
#pragma once

#include <algorithm>
#include <bit>
#include <cmath>
#include <ostream>
#include <vector>

#include "tests/load/nbd_load_job.h"

namespace strata::load {

// A histogram with 64 buckets for each power of two, so a percentile is off by less than 1%.
class Latencies {
 public:
  void add(uint64_t ns) {
    const uint64_t shift = std::bit_width(ns / (2 * kSteps));
    ++buckets_[shift * kSteps + (ns >> shift)];
    ++count_;
    sum_ns_ += static_cast<double>(ns);
  }

  void add(const Latencies& other) {
    for (size_t index = 0; index < buckets_.size(); ++index)
      buckets_[index] += other.buckets_[index];
    count_ += other.count_;
    sum_ns_ += other.sum_ns_;
  }

  [[nodiscard]] uint64_t count() const { return count_; }
  [[nodiscard]] double mean_ns() const {
    return count_ == 0 ? 0 : sum_ns_ / static_cast<double>(count_);
  }

  // The middle of the bucket that holds the nearest rank; 0 without samples.
  [[nodiscard]] uint64_t percentile_ns(double percent) const {
    const auto rank = static_cast<uint64_t>(std::ceil(percent * static_cast<double>(count_) / 100));
    uint64_t index = 0;
    for (uint64_t seen = buckets_[0]; seen < rank;) seen += buckets_[++index];
    const uint64_t shift = std::max(index, kSteps) / kSteps - 1;
    return ((index - shift * kSteps) << shift) + (1ULL << shift) / 2;
  }

 private:
  static constexpr uint64_t kSteps = 64;
  std::vector<uint64_t> buckets_ = std::vector<uint64_t>(64 * kSteps);
  uint64_t count_ = 0;
  double sum_ns_ = 0;
};

// Of one connection, or summed over several.
struct Totals {
  Latencies reads, writes, flushes;
  double seconds = 0, user_seconds = 0, system_seconds = 0;
};

inline void write_json(std::ostream& out, const Job& job, const std::vector<Totals>& connections) {
  Totals all;
  double seconds_max = 0;  // fio takes a group's rates over its longest job
  for (const Totals& one : connections) {
    all.reads.add(one.reads);
    all.writes.add(one.writes);
    all.flushes.add(one.flushes);
    all.seconds += one.seconds;
    all.user_seconds += one.user_seconds;
    all.system_seconds += one.system_seconds;
    seconds_max = std::max(seconds_max, one.seconds);
  }
  const auto part = [&](const char* name, const Latencies& latencies, uint64_t bytes_each) {
    const uint64_t count = latencies.count(), bytes = count * bytes_each;
    out << ",\n \"" << name << R"(": {"total_ios": )" << count << R"(, "io_bytes": )" << bytes
        << R"(, "iops": )" << static_cast<double>(count) / seconds_max << R"(, "bw_bytes": )"
        << static_cast<double>(bytes) / seconds_max << R"(, "lat_ns": {"mean": )"
        << latencies.mean_ns() << R"(, "percentile": {)";
    const char* separator = "";
    for (const double percent : job.percentiles) {
      out << separator << '"' << percent << "\": " << latencies.percentile_ns(percent);
      separator = ", ";
    }
    out << "}}}";
  };
  out << std::fixed << R"({"program": "nbd_load", "jobs": [{"error": 0, "job_runtime": )"
      << all.seconds * 1000 << R"(, "usr_cpu": )" << 100 * all.user_seconds / all.seconds
      << R"(, "sys_cpu": )" << 100 * all.system_seconds / all.seconds;
  part("read", all.reads, job.block_bytes);
  part("write", all.writes, job.block_bytes);
  part("sync", all.flushes, 0);
  out << "}]}\n";
}

}  // namespace strata::load
