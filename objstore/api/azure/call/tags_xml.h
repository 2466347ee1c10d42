// Writes a blob's tags as XML.
#pragma once

#include "common/base/codec/xml.h"
#include "objstore/object/records/types.h"

namespace strata::azure {

// <TagSet><Tag><Key/><Value/></Tag></TagSet>
inline void write_tag_set(codec::XmlWriter& xml, const object::Tags& tags) {
  xml.open("TagSet");
  for (const auto& [key, value] : tags) {
    xml.open("Tag").element("Key", key).element("Value", value).close();
  }
  xml.close();
}

}  // namespace strata::azure
