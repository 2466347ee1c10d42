// CloudMetadataStore: the metadata records of all volumes, all snapshots or all images.
//
// Thread rule: from any thread that may block.
#pragma once

#include "blockdev/api/resources/cloud_metadata.h"
#include "blockdev/api/resources/record_store.h"

namespace strata::cloud {

class CloudMetadataStore : public RecordStore<CloudMetadata> {
 public:
  // prefix: the key prefix of the records.
  CloudMetadataStore(FindRepository repository, std::string prefix)
      : RecordStore(std::move(repository), std::move(prefix), {encode_metadata, decode_metadata}) {}

  // Like update(). A missing record starts from `otherwise`, unless that was stored before: writing
  // it again would undo a delete.
  [[nodiscard]] Status change(const std::string& name, const CloudMetadata& otherwise,
                              const Edit& edit) {
    return update(name, edit, otherwise.made_ms == 0 ? &otherwise : nullptr);
  }
};

}  // namespace strata::cloud
