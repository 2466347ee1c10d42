// Declares the handlers of all supported Azure operations, grouped by source file. AzureProtocol
// calls them after authorizing access to the resource in the request's URL.
#pragma once

#include "objstore/api/azure/call/call.h"

namespace strata::azure {

// blob/get_blob.cc
[[nodiscard]] ResponseTask get_blob(const Call& call);
[[nodiscard]] ResponseTask get_blob_properties(const Call& call);
[[nodiscard]] ResponseTask get_blob_metadata(const Call& call);

// blob/put_blob.cc
[[nodiscard]] ResponseTask put_blob(const Call& call);
[[nodiscard]] ResponseTask put_blob_from_url(const Call& call);

// blob/copy_blob.cc
[[nodiscard]] ResponseTask copy_blob(const Call& call);
[[nodiscard]] ResponseTask abort_copy(const Call& call);

// blob/blocks.cc
[[nodiscard]] ResponseTask put_block(const Call& call);
[[nodiscard]] ResponseTask put_block_from_url(const Call& call);
[[nodiscard]] ResponseTask put_block_list(const Call& call);
[[nodiscard]] ResponseTask get_block_list(const Call& call);

// blob/append_blob.cc
[[nodiscard]] ResponseTask append_block(const Call& call);
[[nodiscard]] ResponseTask append_block_from_url(const Call& call);
[[nodiscard]] ResponseTask seal_append_blob(const Call& call);

// blob/page_blob.cc
[[nodiscard]] ResponseTask put_page(const Call& call);
[[nodiscard]] ResponseTask put_page_from_url(const Call& call);
[[nodiscard]] ResponseTask get_page_ranges(const Call& call);

// blob/change_blob.cc
[[nodiscard]] ResponseTask set_blob_properties(const Call& call);
[[nodiscard]] ResponseTask set_blob_metadata(const Call& call);
[[nodiscard]] ResponseTask set_blob_tier(const Call& call);
[[nodiscard]] ResponseTask set_immutability(const Call& call);
[[nodiscard]] ResponseTask delete_immutability(const Call& call);
[[nodiscard]] ResponseTask set_legal_hold(const Call& call);
[[nodiscard]] ResponseTask lease_blob(const Call& call);

// blob/tags.cc
[[nodiscard]] ResponseTask get_blob_tags(const Call& call);
[[nodiscard]] ResponseTask set_blob_tags(const Call& call);

// blob/delete_blob.cc
[[nodiscard]] ResponseTask snapshot_blob(const Call& call);
[[nodiscard]] ResponseTask delete_blob(const Call& call);
[[nodiscard]] ResponseTask undelete_blob(const Call& call);

// container/containers.cc
[[nodiscard]] ResponseTask create_container(const Call& call);
[[nodiscard]] ResponseTask delete_container(const Call& call);
[[nodiscard]] ResponseTask get_container_properties(const Call& call);
[[nodiscard]] ResponseTask set_container_metadata(const Call& call);
[[nodiscard]] ResponseTask lease_container(const Call& call);

// container/container_acl.cc
[[nodiscard]] ResponseTask get_container_acl(const Call& call);
[[nodiscard]] ResponseTask set_container_acl(const Call& call);

// container/list_containers.cc
[[nodiscard]] ResponseTask list_containers(const Call& call);

// container/list_blobs.cc
[[nodiscard]] ResponseTask list_blobs(const Call& call);

// container/find_blobs.cc
[[nodiscard]] ResponseTask find_blobs_by_tags(const Call& call);

// container/account.cc
[[nodiscard]] ResponseTask get_account_information(const Call& call);
[[nodiscard]] ResponseTask get_service_stats(const Call& call);
[[nodiscard]] ResponseTask get_user_delegation_key(const Call& call);

// container/service_properties.cc
[[nodiscard]] ResponseTask get_service_properties(const Call& call);
[[nodiscard]] ResponseTask set_service_properties(const Call& call);

// lake/access_control.cc
[[nodiscard]] ResponseTask set_access_control(const Call& call);
[[nodiscard]] ResponseTask set_access_control_recursive(const Call& call);

// lake/expiry.cc
[[nodiscard]] ResponseTask set_blob_expiry(const Call& call);

// lake/filesystems.cc
[[nodiscard]] ResponseTask list_filesystems(const Call& call);
[[nodiscard]] ResponseTask get_filesystem_properties(const Call& call);
[[nodiscard]] ResponseTask set_filesystem_properties(const Call& call);

// lake/list_paths.cc
[[nodiscard]] ResponseTask list_paths(const Call& call);

// lake/paths.cc, write_path.cc, rename_path.cc
[[nodiscard]] ResponseTask create_path(const Call& call);
[[nodiscard]] ResponseTask get_path_properties(const Call& call);
[[nodiscard]] ResponseTask delete_path(const Call& call);
[[nodiscard]] ResponseTask update_path(const Call& call);
[[nodiscard]] ResponseTask rename_path(const Call& call);

}  // namespace strata::azure
