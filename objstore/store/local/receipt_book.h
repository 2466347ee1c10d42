// ReceiptBook: the last acknowledged change that each drive has flushed, for the next marker
// (protocol/receipts.h).
//
// Thread rule: any thread, also under the lock of Order.
#pragma once

#include <algorithm>

#include "common/base/mutex.h"
#include "objstore/store/local/protocol/receipts.h"
#include "objstore/store/local/view.h"

namespace strata::store::local {

class ReceiptBook {
 public:
  explicit ReceiptBook(Receipts at_start) : receipts_(std::move(at_start)) {}

  void add(const drive::Receipt& receipt) {
    const MutexLock lock(mutex_);
    add_receipt(receipts_, receipt);
  }

  [[nodiscard]] Receipts of_members(const Plan& plan) const {
    const MutexLock lock(mutex_);
    Receipts receipts;
    for (const Assignment& assignment : plan.assignments) {
      const auto own =
          std::ranges::find(receipts_, assignment.member.drive, &drive::Receipt::drive);
      if (own != receipts_.end()) receipts.push_back(*own);
    }
    return receipts;
  }

 private:
  mutable Mutex mutex_;
  Receipts receipts_ GUARDED_BY(mutex_);
};

}  // namespace strata::store::local
