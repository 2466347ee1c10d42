// Parameter parsing and XML output shared by container and blob listings.
#pragma once

#include <string>
#include <string_view>

#include "common/base/codec/xml.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/call.h"

namespace strata::azure {

inline constexpr size_t kEntriesMax = 5000;

// Parses "maxresults", capped at kEntriesMax. 0 fails with OutOfRangeQueryParameterValue.
[[nodiscard]] Result<size_t> parse_max_results(const gateway::Parameters& query);

// InvalidQueryParameterValue if "include" has a value that is not in the given list.
[[nodiscard]] Status check_includes(const gateway::Parameters& query, std::string_view known_words);
// Whether the "include" parameter lists `what`.
[[nodiscard]] bool includes(const gateway::Parameters& query, std::string_view what);

// <Metadata><name>value</name></Metadata>
void write_metadata(codec::XmlWriter& xml, const Metadata& metadata);

// The properties of a lease, as elements.
void write_lease(codec::XmlWriter& xml, const Lease& lease, io::WallTime now);

// One blob in a listing. snapshot: the snapshot's timestamp, or empty.
struct ListedBlob {
  const object::ObjectInfo& info;
  const BlobState& state;
  std::string_view snapshot{};
  std::optional<bool> current{};  // set only in version listings
  std::optional<object::SoftDeletion> deleted{};
  bool has_versions_only = false;
};
void write_blob(const Call& call, const ListedBlob& blob, codec::XmlWriter& xml);
// The BlobPrefix of a hierarchical namespace, which has its directory's properties.
void write_directory_prefix(const Call& call, std::string_view name, const ListedBlob& directory,
                            codec::XmlWriter& xml);

// A name that XML cannot hold is encoded as in a URL.
void write_name(codec::XmlWriter& xml, std::string_view name);

}  // namespace strata::azure
