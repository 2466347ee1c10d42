// Has a merge give keys that ascend files of their own. Such a file overlaps nothing below it, so
// RocksDB moves it down without rewriting it.
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <rocksdb/sst_partitioner.h>

#include <cstdint>
#include <memory>

namespace strata::drive {

// Begins a new file where the first byte of the keys changes, which is a row's kind. Events arrive
// in the order of their keys, and objects in any order.
class KindPartitioner final : public rocksdb::SstPartitioner {
 public:
  explicit KindPartitioner(uint64_t file_bytes_min) : file_bytes_min_(file_bytes_min) {}
  [[nodiscard]] const char* Name() const override { return "strata.KindPartitioner"; }
  rocksdb::PartitionerResult ShouldPartition(const rocksdb::PartitionerRequest& at) override {
    const bool ends = at.current_output_file_size >= file_bytes_min_ &&
                      kind_of(*at.prev_user_key) != kind_of(*at.current_user_key);
    return ends ? rocksdb::kRequired : rocksdb::kNotRequired;
  }
  bool CanDoTrivialMove(const rocksdb::Slice&, const rocksdb::Slice&) override { return true; }

 private:
  [[nodiscard]] static char kind_of(const rocksdb::Slice& key) {
    return key.empty() ? '\0' : key[0];
  }

  const uint64_t file_bytes_min_;
};

class KindPartitionerFactory final : public rocksdb::SstPartitionerFactory {
 public:
  // file_bytes_min: a smaller file goes on, so that a kind with few rows costs no descriptor.
  explicit KindPartitionerFactory(uint64_t file_bytes_min) : file_bytes_min_(file_bytes_min) {}
  [[nodiscard]] const char* Name() const override { return "strata.KindPartitionerFactory"; }
  [[nodiscard]] std::unique_ptr<rocksdb::SstPartitioner> CreatePartitioner(
      const rocksdb::SstPartitioner::Context&) const override {
    return std::make_unique<KindPartitioner>(file_bytes_min_);
  }

 private:
  const uint64_t file_bytes_min_;
};

// Ends a file after the empty key, which is the replay point among the ascending keys of places.
class EmptyKeyPartitioner final : public rocksdb::SstPartitioner {
 public:
  [[nodiscard]] const char* Name() const override { return "strata.EmptyKeyPartitioner"; }
  rocksdb::PartitionerResult ShouldPartition(const rocksdb::PartitionerRequest& at) override {
    const bool ends = at.prev_user_key->empty() && !at.current_user_key->empty();
    return ends ? rocksdb::kRequired : rocksdb::kNotRequired;
  }
  bool CanDoTrivialMove(const rocksdb::Slice&, const rocksdb::Slice&) override { return true; }
};

class EmptyKeyPartitionerFactory final : public rocksdb::SstPartitionerFactory {
 public:
  [[nodiscard]] const char* Name() const override { return "strata.EmptyKeyPartitionerFactory"; }
  [[nodiscard]] std::unique_ptr<rocksdb::SstPartitioner> CreatePartitioner(
      const rocksdb::SstPartitioner::Context&) const override {
    return std::make_unique<EmptyKeyPartitioner>();
  }
};

}  // namespace strata::drive
