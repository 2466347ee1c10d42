// Handles /v1/verify for one object or a page of a bucket.
#include <fmt/format.h>

#include <memory>

#include "common/base/mutex.h"
#include "objstore/object/receipt.h"
#include "strata/control/object_routes.h"
#include "strata/routes/drives.h"

namespace strata::app {
namespace {

routes::Receipt describe_receipt(const store::Inspector& inspector,
                                 const object::ObjectReceipt& receipt) {
  routes::Receipt out{receipt.bucket, receipt.key, receipt.error, receipt.etag, receipt.size_bytes};
  out.good = receipt.good();
  out.durability = inspector.is_relaxed() ? "relaxed" : "strict";
  for (const object::CopyReceipt& copy : receipt.copies) {
    routes::VerifiedCopy& shown = out.copies.emplace_back(routes::VerifiedCopy{copy});
    if (copy.row_checksum != 0) shown.row_xxh3 = fmt::format("{:016x}", copy.row_checksum);
    if (copy.data == store::CopyReport::State::kGood) {
      shown.data_xxh3 = fmt::format("{:016x}", copy.data_checksum);
    }
  }
  return out;
}

// An object that cannot be verified gets a receipt with the error, and the rest continues.
Result<routes::Receipts> verify_bucket(store::Inspector& inspector, const std::string& bucket,
                                       const std::string& after,
                                       const object::ShouldContinue& go_on) {
  TRY_ASSIGN(const std::vector<std::string> keys,
             object::keys_for_receipts(inspector, bucket, after, kReceiptsMax));
  routes::Receipts page;
  const Deadline enough = Deadline::after(kReceiptTime);
  uint64_t bytes = 0;
  for (size_t i = 0; i < keys.size(); ++i) {
    const auto receipt = object::make_receipt(inspector, bucket, keys[i], go_on);
    if (receipt.ok()) {
      page.objects.push_back(describe_receipt(inspector, *receipt));
      bytes += receipt->bytes_read;
    } else if (receipt.error().code == Code::kClosed) {
      return receipt.error();
    } else if (receipt.error().code != Code::kNotFound) {  // it may be deleted meanwhile
      page.objects.push_back({bucket, keys[i], receipt.error().message});
    }
    const bool last = i + 1 == keys.size();
    if (last && keys.size() < kReceiptsMax) break;
    if (last || bytes >= kReceiptBytesMax || enough.passed(std::chrono::steady_clock::now())) {
      page.next = keys[i];
      break;
    }
  }
  return page;
}

Result<routes::Receipts> verify(store::Inspector& inspector, const routes::VerifyRequest& request,
                                const object::ShouldContinue& go_on) {
  if (request.key) {
    TRY_ASSIGN(const object::ObjectReceipt receipt,
               object::make_receipt(inspector, request.bucket, *request.key, go_on));
    return routes::Receipts{{describe_receipt(inspector, receipt)}};
  }
  TRY_ASSIGN(routes::Receipts page, verify_bucket(inspector, request.bucket, request.after, go_on));
  if (page.next) return page;
  TRY_ASSIGN(const std::vector<store::DriveDamage> drives, inspector.damaged_drives(go_on));
  for (const store::DriveDamage& drive : drives) page.damaged_drives.push_back({drive});
  return page;
}

// The store of a temporary server does not know that its flushes do nothing.
void mark_unflushed(routes::Receipts& receipts) {
  for (routes::Receipt& receipt : receipts.objects) {
    receipt.durability = "none";
    for (routes::VerifiedCopy& copy : receipt.copies) copy.flushed = false;
  }
}

}  // namespace

void add_verify_route(gateway::Router& router, store::Inspector& inspector,
                      const std::atomic<bool>& stopping, bool temporary) {
  // One verification at a time: each holds a pool thread and reads at full drive speed.
  const auto busy = std::make_shared<Mutex>();
  const auto handle =
      [&, busy, temporary](const routes::VerifyRequest& request) -> Result<routes::Receipts> {
    if (!busy->try_lock()) {
      return Error(Code::kBusy, "another verification is under way; try again");
    }
    const MutexLock lock(*busy, std::adopt_lock);
    auto receipts = verify(inspector, request, [&stopping] { return !stopping.load(); });
    if (receipts.ok() && temporary) mark_unflushed(*receipts);
    return receipts;
  };
  router.add(routes::kVerify, handle);
}

}  // namespace strata::app
