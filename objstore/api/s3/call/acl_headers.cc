// Converts ACL headers and XML, and validates grantees.
#include "objstore/api/s3/call/acl_headers.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/auth/access/named_grantee.h"
#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/s3/call/ignored_values.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/error_variants.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/response.h"

namespace strata::s3 {

namespace {

using access::Permission;
using codec::XmlElement;

struct GrantHeader {
  std::string_view name;
  Permission permission;
};
constexpr GrantHeader kGrantHeaders[] = {
    {"x-amz-grant-read", Permission::kRead},
    {"x-amz-grant-write", Permission::kWrite},
    {"x-amz-grant-read-acp", Permission::kReadAcp},
    {"x-amz-grant-write-acp", Permission::kWriteAcp},
    {"x-amz-grant-full-control", Permission::kFullControl},
};

Error malformed_acl() {
  return {Code::kInvalidArgument, code::kMalformedAcl, malformed().message};
}

Error canned_with_grants() {
  return invalid_request("Specifying both Canned ACLs and Header Grants is not allowed");
}

Error unresolvable() {
  return {Code::kInvalidArgument, code::kUnresolvableGrant,
          "The email address you provided does not match any account on record."};
}

Error bad_grantee(std::string_view what, std::string_view argument, std::string_view value) {
  constexpr size_t kShownBytesMax = 256;
  return invalid_argument(std::string(what))
      .with(error_value::kArgument, argument)
      .with(error_value::kValue, value.substr(0, kShownBytesMax));
}

// The grantee must exist on this server.
Status check_grantee(const access::Grantee& grantee, const iam::Directory& directory,
                     std::string_view argument) {
  if (grantee.group || !directory.account_of(grantee.canonical_id).empty()) return {};
  return bad_grantee("Invalid id", argument, grantee.canonical_id);
}

Result<std::vector<access::Grantee>> grantees_of(std::string_view name, std::string_view header) {
  Result<std::vector<access::Grantee>> grantees = access::parse_grant_header(header);
  if (grantees.ok()) return grantees;
  if (grantees.error().code == Code::kUnsupported) return unresolvable();
  // Find the first invalid grantee.
  while (header.find(',') != std::string_view::npos &&
         access::parse_grant_header(header.substr(0, header.find(','))).ok()) {
    header.remove_prefix(header.find(',') + 1);
  }
  header = trim(header.substr(0, header.find(',')));
  if (access::parse_grant_header(header).ok()) return grantees;  // too many
  const std::string* const type = grantees.error().find(error_value::kArgument);
  if (type == nullptr) return bad_grantee("Argument format not recognized", name, header);
  return bad_grantee(grantees.error().message, *type,
                     unquoted(header.substr(header.find('=') + 1)));
}

Result<access::Grantee> parse_grantee(const XmlElement& element) {
  std::optional<std::string> id;
  std::optional<std::string> uri;
  const auto other = [](const XmlElement& child) -> Status {
    if (is_one_of(child.name, {"DisplayName", "Type"})) return {};
    return child.name == "EmailAddress" ? unresolvable() : malformed_acl();
  };
  TRY(read_children(element, {{"ID", id}, {"URI", uri}}, other));
  if (id.has_value() == uri.has_value()) return malformed_acl();
  if (id) return access::Grantee{ascii_lower(trim(*id)), std::nullopt};
  const auto group = access::parse_group_uri(trim(*uri));
  if (!group) return bad_grantee("Invalid group uri", "Group/URI", *uri);
  return access::Grantee{{}, group};
}

Result<access::Grant> parse_grant(const XmlElement& element, Checks checks) {
  const XmlElement* const grantee = element.child("Grantee");
  if (element.name != "Grant" || grantee == nullptr || element.children.size() != 2) {
    return malformed_acl();
  }
  const auto permission = access::parse_permission(trim(element.child_text("Permission")));
  if (!permission) return malformed_acl();
  TRY_ASSIGN(access::Grantee who, parse_grantee(*grantee));
  const auto type = grantee->attribute("type");
  if (checks == Checks::kStrict && type &&
      !is_one_of(*type, {"CanonicalUser", "Group", "AmazonCustomerByEmail"})) {
    return malformed_acl();
  }
  return access::Grant{std::move(who), *permission};
}

// See OwnerIds about DisplayName.
void write_account(codec::XmlWriter& xml, const std::string& canonical_id,
                   const iam::Directory& directory, bool named) {
  xml.element("ID", canonical_id);
  if (!named) return;
  const std::string name = directory.name_of(directory.account_of(canonical_id));
  if (!name.empty()) xml.element("DisplayName", name);
}

}  // namespace

Error acls_not_supported() {
  return {Code::kInvalidArgument, code::kAclNotSupported, "The bucket does not allow ACLs"};
}

bool is_full_control_of(const access::Acl& acl, std::string_view id) noexcept {
  return acl.grants.size() == 1 && acl.grants[0].grantee.canonical_id == id &&
         acl.grants[0].permission == Permission::kFullControl;
}

bool has_acl_headers(const http::Headers& headers) noexcept {
  if (!headers.get("x-amz-acl").empty()) return true;
  return std::any_of(std::begin(kGrantHeaders), std::end(kGrantHeaders),
                     [&](const GrantHeader& row) { return headers.find(row.name) != nullptr; });
}

Status check_no_grants(const Call& call) {
  for (const GrantHeader& row : kGrantHeaders) {
    if (call.request.headers().find(row.name) == nullptr) continue;
    TRY(refuse_if_strict(call, row.name, canned_with_grants()));
  }
  return {};
}

Result<std::optional<access::Acl>> acl_of_headers(const http::Headers& headers,
                                                  const AclTarget& target,
                                                  const iam::Directory& directory) {
  const std::string_view canned = headers.get("x-amz-acl");  // as on AWS, empty means none
  std::optional<access::Acl> granted;
  for (const GrantHeader& row : kGrantHeaders) {
    const std::string* header = headers.find(row.name);
    if (header == nullptr) continue;
    if (!granted) granted.emplace().owner_id = target.owner_id;
    TRY_ASSIGN(std::vector<access::Grantee> grantees, grantees_of(row.name, *header));
    for (access::Grantee& grantee : grantees) {
      TRY(check_grantee(grantee, directory, "id"));
      granted->grants.push_back({std::move(grantee), row.permission});
    }
  }
  if (granted && granted->grants.size() > access::kGrantsMax) {
    return invalid_argument("An access control list has at most 100 grants");
  }
  if (canned.empty()) return granted;
  if (granted) {
    return canned_with_grants();
  }
  std::optional<access::Acl> acl =
      access::canned_acl(canned, target.of, target.owner_id, target.bucket_owner_id);
  if (!acl) {
    return invalid_argument("The canned access control list is not one that S3 has for this.")
        .with(error_value::kVariant, variant::kBadCannedAcl)
        .with(error_value::kHeader, "x-amz-acl");
  }
  return acl;
}

Result<access::Acl> parse_acl(std::string_view xml, Checks checks) {
  // A grant has at most six elements.
  const Result<XmlElement> root =
      parse_root(xml, "AccessControlPolicy", kConfigurationXmlBytesMax, access::kGrantsMax * 8);
  if (!root.ok()) return malformed_acl();
  const XmlElement* const owner = root->child("Owner");
  const XmlElement* const list = root->child("AccessControlList");
  if (owner == nullptr || list == nullptr || root->children.size() != 2) return malformed_acl();
  access::Acl acl;
  acl.owner_id = ascii_lower(trim(owner->child_text("ID")));
  if (acl.owner_id.empty() || list->children.size() > access::kGrantsMax) return malformed_acl();
  acl.grants.reserve(list->children.size());
  for (const XmlElement& element : list->children) {
    TRY_ASSIGN(access::Grant grant, parse_grant(element, checks));
    acl.grants.push_back(std::move(grant));
  }
  return acl;
}

Status check_acl(const access::Acl& acl, std::string_view owner_id,
                 const iam::Directory& directory) {
  if (acl.owner_id != owner_id) {
    constexpr size_t kIdDigits = 64;
    if (acl.owner_id.size() != kIdDigits || !codec::from_hex(acl.owner_id)) {
      return bad_grantee("Invalid id", "CanonicalUser/ID", acl.owner_id);
    }
    return access_denied();
  }
  for (const access::Grant& grant : acl.grants) {
    TRY(check_grantee(grant.grantee, directory, "CanonicalUser/ID"));
  }
  return {};
}

std::string acl_document(const access::Acl& acl, const iam::Directory& directory, bool named) {
  codec::XmlWriter xml = s3_document("AccessControlPolicy");
  xml.open("Owner");
  write_account(xml, acl.owner_id, directory, named);
  xml.close();
  xml.open("AccessControlList");
  for (const access::Grant& grant : acl.grants) {
    if (grant.grantee.canonical_id.starts_with(access::kUploaderPrefix))
      continue;  // grants nothing
    xml.open("Grant").open("Grantee");
    xml.attribute("xmlns:xsi", "http://www.w3.org/2001/XMLSchema-instance");
    if (grant.grantee.group) {
      xml.attribute("xsi:type", "Group").element("URI", access::group_uri(*grant.grantee.group));
    } else {
      xml.attribute("xsi:type", "CanonicalUser");
      write_account(xml, grant.grantee.canonical_id, directory, named);
    }
    xml.close().element("Permission", access::permission_name(grant.permission)).close();
  }
  return xml.finish();
}

AclTarget acl_target(const Call& call, access::AclOf of, const std::string& owner) {
  const iam::Directory& directory = call.service.directory;
  AclTarget target;
  target.of = of;
  target.bucket_owner_id = directory.canonical_id(call.rules.owner);
  target.owner_id = owner.empty() ? target.bucket_owner_id : directory.canonical_id(owner);
  return target;
}

Status check_acl_allowed(const access::BucketAccess& rules, const access::Acl& acl,
                         std::string_view bucket_owner_id) {
  if (!rules.acls_count()) {
    return is_full_control_of(acl, bucket_owner_id) ? Status() : Status(acls_not_supported());
  }
  if (rules.block.block_public_acls && access::is_public(acl)) return access_denied();
  return {};
}

}  // namespace strata::s3
