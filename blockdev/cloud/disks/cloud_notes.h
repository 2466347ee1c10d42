// CloudMetadataStore: the metadata records of all volumes, all snapshots or all images.
//
// Thread rule: from any thread that may block.
#pragma once

#include "blockdev/cloud/disks/cloud_note.h"
#include "blockdev/cloud/disks/cloud_records.h"

namespace strata::cloud {

class CloudNotes : public CloudRecords<CloudNote> {
 public:
  // prefix: of their keys.
  CloudNotes(FindRepository repository, std::string prefix)
      : CloudRecords(std::move(repository), std::move(prefix), {encode_note, decode_note}) {}

  // Like update(). A missing record starts from `otherwise`, unless that was stored before: writing
  // it again would undo a delete.
  [[nodiscard]] Status change(const std::string& name, const CloudNote& otherwise,
                              const Edit& edit) {
    return update(name, edit, otherwise.made_ms == 0 ? &otherwise : nullptr);
  }
};

}  // namespace strata::cloud
