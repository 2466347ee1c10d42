// Reports the restore status of archived objects in headers and listings.
#pragma once

#include <optional>

#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

// Adds x-amz-restore, if a temporary copy is being made or is there.
void add_restore_header(const Call& call, const object::ObjectInfo& info, http::Headers& headers);

// RestoreStatus in the entries of a listing, for a request that asks for it.
class RestoreStatus {
 public:
  // kInvalidArgument if x-amz-optional-object-attributes names anything else.
  [[nodiscard]] static Result<RestoreStatus> asked_by(const Call& call);

  void write(codec::XmlWriter& xml, const object::Attributes& attributes,
             const object::Extras& extras) const;
  void write(codec::XmlWriter& xml, const object::ListedObject& listed) const {
    if (now_) write_of_record(xml, listed);
  }

 private:
  void write_of_record(codec::XmlWriter& xml, const object::ListedObject& listed) const;

  std::optional<io::WallTime> now_;  // absent: not asked for
};

}  // namespace strata::s3
