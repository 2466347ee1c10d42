// DataObjects: the RADOS objects that hold an image's bytes. librbd has no call for their lengths.
//
// Thread rule: any thread. Destroy it only when no query is in flight.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "blockdev/volume/rbd/image.h"

namespace strata::rbd {

class DataObjects {
 public:
  // Null if they cannot be reached. The image must outlive the result.
  [[nodiscard]] static std::unique_ptr<DataObjects> open(Image& image);
  ~DataObjects();
  DataObjects(const DataObjects&) = delete;
  DataObjects& operator=(const DataObjects&) = delete;

  [[nodiscard]] const ceph::RadosFunctions& api() const noexcept { return api_; }
  // Whether the pool has been deleted, by the map with which librados answers requests. Never
  // waits.
  [[nodiscard]] bool pool_is_gone() const noexcept;
  // Asks for an object's length without waiting. If the result is true, librados sets `bytes` and
  // then calls done(completion, argument), which must release the completion.
  [[nodiscard]] bool query_length(uint64_t object, uint64_t& bytes,
                                  void (*done)(rados_completion_t, void*), void* argument) noexcept;

 private:
  DataObjects(const ceph::RadosFunctions& api, rados_ioctx_t pool, std::string prefix)
      : api_(api), pool_(pool), prefix_(std::move(prefix)) {}

  const ceph::RadosFunctions& api_;
  const rados_ioctx_t pool_;
  const std::string prefix_;
};

}  // namespace strata::rbd
