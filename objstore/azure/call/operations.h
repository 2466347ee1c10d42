// Declares the handlers of all supported Azure operations, grouped by source file. AzureProtocol
// calls them after authorizing access to the resource in the request's URL.
#pragma once

#include "objstore/azure/call/call.h"

namespace strata::azure {

// blob/get_blob.cc
[[nodiscard]] AnswerTask get_blob(const Call& call);
[[nodiscard]] AnswerTask get_blob_properties(const Call& call);
[[nodiscard]] AnswerTask get_blob_metadata(const Call& call);

// blob/put_blob.cc
[[nodiscard]] AnswerTask put_blob(const Call& call);
[[nodiscard]] AnswerTask put_blob_from_url(const Call& call);

// blob/copy_blob.cc
[[nodiscard]] AnswerTask copy_blob(const Call& call);
[[nodiscard]] AnswerTask abort_copy(const Call& call);

// blob/blocks.cc
[[nodiscard]] AnswerTask put_block(const Call& call);
[[nodiscard]] AnswerTask put_block_from_url(const Call& call);
[[nodiscard]] AnswerTask put_block_list(const Call& call);
[[nodiscard]] AnswerTask get_block_list(const Call& call);

// blob/append_blob.cc
[[nodiscard]] AnswerTask append_block(const Call& call);
[[nodiscard]] AnswerTask append_block_from_url(const Call& call);
[[nodiscard]] AnswerTask seal_append_blob(const Call& call);

// blob/page_blob.cc
[[nodiscard]] AnswerTask put_page(const Call& call);
[[nodiscard]] AnswerTask put_page_from_url(const Call& call);
[[nodiscard]] AnswerTask get_page_ranges(const Call& call);

// blob/change_blob.cc
[[nodiscard]] AnswerTask set_blob_properties(const Call& call);
[[nodiscard]] AnswerTask set_blob_metadata(const Call& call);
[[nodiscard]] AnswerTask set_blob_tier(const Call& call);
[[nodiscard]] AnswerTask set_immutability(const Call& call);
[[nodiscard]] AnswerTask delete_immutability(const Call& call);
[[nodiscard]] AnswerTask set_legal_hold(const Call& call);
[[nodiscard]] AnswerTask lease_blob(const Call& call);

// blob/tags.cc
[[nodiscard]] AnswerTask get_blob_tags(const Call& call);
[[nodiscard]] AnswerTask set_blob_tags(const Call& call);

// blob/delete_blob.cc
[[nodiscard]] AnswerTask snapshot_blob(const Call& call);
[[nodiscard]] AnswerTask delete_blob(const Call& call);
[[nodiscard]] AnswerTask undelete_blob(const Call& call);

// container/containers.cc
[[nodiscard]] AnswerTask create_container(const Call& call);
[[nodiscard]] AnswerTask delete_container(const Call& call);
[[nodiscard]] AnswerTask get_container_properties(const Call& call);
[[nodiscard]] AnswerTask set_container_metadata(const Call& call);
[[nodiscard]] AnswerTask lease_container(const Call& call);

// container/container_acl.cc
[[nodiscard]] AnswerTask get_container_acl(const Call& call);
[[nodiscard]] AnswerTask set_container_acl(const Call& call);

// container/list_containers.cc
[[nodiscard]] AnswerTask list_containers(const Call& call);

// container/list_blobs.cc
[[nodiscard]] AnswerTask list_blobs(const Call& call);

// container/find_blobs.cc
[[nodiscard]] AnswerTask find_blobs_by_tags(const Call& call);

// container/account.cc
[[nodiscard]] AnswerTask get_account_information(const Call& call);
[[nodiscard]] AnswerTask get_service_stats(const Call& call);
[[nodiscard]] AnswerTask get_user_delegation_key(const Call& call);

// container/service_properties.cc
[[nodiscard]] AnswerTask get_service_properties(const Call& call);
[[nodiscard]] AnswerTask set_service_properties(const Call& call);

// lake/filesystems.cc
[[nodiscard]] AnswerTask list_filesystems(const Call& call);
[[nodiscard]] AnswerTask get_filesystem_properties(const Call& call);
[[nodiscard]] AnswerTask set_filesystem_properties(const Call& call);

// lake/list_paths.cc
[[nodiscard]] AnswerTask list_paths(const Call& call);

// lake/paths.cc, write_path.cc, rename_path.cc
[[nodiscard]] AnswerTask create_path(const Call& call);
[[nodiscard]] AnswerTask get_path_properties(const Call& call);
[[nodiscard]] AnswerTask delete_path(const Call& call);
[[nodiscard]] AnswerTask update_path(const Call& call);
[[nodiscard]] AnswerTask rename_path(const Call& call);

}  // namespace strata::azure
