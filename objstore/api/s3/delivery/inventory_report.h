// InventoryReport: lists a bucket page by page into data files, and ends with the manifest.
//
// Source: Amazon S3 user guide, "Locating your inventory list". Thread rule: one task at a time.
#pragma once

#include <string>
#include <vector>

#include "common/base/table/table.h"
#include "objstore/api/s3/delivery/delivery_access.h"
#include "objstore/object/bucket_config/inventory.h"

namespace strata::s3 {

class InventoryReport {
 public:
  // Service and random outlive this.
  InventoryReport(const Service& service, RandomSource& random, api::Bucket source,
                  bucket_config::Inventory inventory);

  // Takes one page, and returns the number of its versions. A failure ends the report.
  [[nodiscard]] async::Task<Result<size_t>> step();
  [[nodiscard]] bool is_complete() const noexcept { return complete_; }

 private:
  struct DataFile {
    std::string key;
    size_t bytes = 0;
    std::string md5;
  };

  [[nodiscard]] async::Task<Status> put(std::string key, std::string_view type,
                                        std::string_view content) const;
  [[nodiscard]] async::Task<Status> write_data();
  [[nodiscard]] async::Task<Status> write_manifest() const;
  [[nodiscard]] std::string manifest() const;

  const Service& service_;
  RandomSource& random_;
  const api::Bucket source_;
  const bucket_config::Inventory inventory_;
  const io::WallTime begun_;
  std::string folder_;
  object::ListVersionsRequest next_page_;
  table::Table rows_;
  size_t rows_bytes_ = 0;
  std::vector<DataFile> files_;
  bool complete_ = false;
};

}  // namespace strata::s3
