// An iterator that skips deleted ranges by confirming each key with a lookup.
#include "objstore/store/local/drive/rocksdb_iterator.h"

#include <rocksdb/snapshot.h>

namespace strata::drive {

namespace {

std::unique_ptr<rocksdb::Iterator> ignoring_ranges(rocksdb::DB& database,
                                                   rocksdb::ColumnFamilyHandle& family,
                                                   rocksdb::ReadOptions options) {
  options.ignore_range_deletions = true;
  return std::unique_ptr<rocksdb::Iterator>(database.NewIterator(options, &family));
}

class ConfirmingIterator final : public rocksdb::Iterator {
 public:
  ConfirmingIterator(rocksdb::DB& database, rocksdb::ColumnFamilyHandle& family,
                     rocksdb::ReadOptions options)
      : database_(database), family_(family), snapshot_(&database) {
    look_up_.snapshot = options.snapshot = snapshot_.snapshot();
    look_up_.fill_cache = options.fill_cache;
    all_ = ignoring_ranges(database, family, options);
  }

  void SeekToFirst() override {
    all_->SeekToFirst();
    confirm(&Iterator::Next);
  }
  void SeekToLast() override {
    all_->SeekToLast();
    confirm(&Iterator::Prev);
  }
  void Seek(const rocksdb::Slice& target) override {
    all_->Seek(target);
    confirm(&Iterator::Next);
  }
  void SeekForPrev(const rocksdb::Slice& target) override {
    all_->SeekForPrev(target);
    confirm(&Iterator::Prev);
  }
  void Next() override {
    all_->Next();
    confirm(&Iterator::Next);
  }
  void Prev() override {
    all_->Prev();
    confirm(&Iterator::Prev);
  }
  [[nodiscard]] bool Valid() const override { return looked_up_.ok() && all_->Valid(); }
  [[nodiscard]] rocksdb::Slice key() const override { return all_->key(); }
  [[nodiscard]] rocksdb::Slice value() const override { return all_->value(); }
  // Newer releases of RocksDB call this when a batch is laid over the iterator.
  [[nodiscard]] const rocksdb::WideColumns& columns() const override { return all_->columns(); }
  [[nodiscard]] rocksdb::Status status() const override {
    return looked_up_.ok() ? all_->status() : looked_up_;
  }

 private:
  // Steps over the keys that lie in a deleted range.
  void confirm(void (Iterator::*step)()) {
    for (; all_->Valid(); (*all_.*step)()) {
      rocksdb::PinnableSlice found;
      looked_up_ = database_.Get(look_up_, &family_, all_->key(), &found);
      if (!looked_up_.IsNotFound()) return;
    }
    looked_up_ = rocksdb::Status::OK();
  }

  rocksdb::DB& database_;
  rocksdb::ColumnFamilyHandle& family_;
  rocksdb::ManagedSnapshot snapshot_;
  rocksdb::ReadOptions look_up_;
  std::unique_ptr<rocksdb::Iterator> all_;
  rocksdb::Status looked_up_;
};

}  // namespace

std::unique_ptr<rocksdb::Iterator> new_iterator(rocksdb::DB& database,
                                                rocksdb::ColumnFamilyHandle& family,
                                                rocksdb::ReadOptions options, bool has_ranges) {
  if (!has_ranges) return ignoring_ranges(database, family, std::move(options));
  return std::make_unique<ConfirmingIterator>(database, family, std::move(options));
}

}  // namespace strata::drive
