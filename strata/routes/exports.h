// The control API's routes for the users of volumes: virtual machines, this host and instances.
#pragma once

#include "blockdev/export/registry/instance_list.h"
#include "blockdev/export/registry/ublk_devices.h"
#include "blockdev/export/registry/vhost_exports.h"
#include "common/gateway/route.h"

namespace strata::app::routes {

struct NewExport : exports::VhostExport {
  JSON_FIELDS(NewExport, required(volume), required(socket), queues, read_only)
};

struct Export : exports::VhostExport {
  JSON_FIELDS(Export, volume, socket, queues, read_only, connected, problem)
};

struct ExportList {
  std::vector<Export> exports;
  JSON_FIELDS(ExportList, exports)
};

struct ExportEnd {
  std::string volume;
  std::string socket;  // empty: all of the volume
  bool in_use = false;
  JSON_FIELDS(ExportEnd, required(volume), required(socket), in_use)
};

inline constexpr gateway::Route<gateway::Empty, ExportList> kListExports{
    {"listExports", "GET", "/v1/exports", "List the vhost-user exports"}};
inline constexpr gateway::Route<NewExport, Export> kAddExport{
    {"addExport", "POST", "/v1/exports", "Export by vhost-user", gateway::Channel::kConsole, 201}};
inline constexpr gateway::Route<ExportEnd, gateway::Empty> kEndExport{
    {"endExport", "POST", "/v1/exports/{volume}/end", "End a volume's vhost-user exports"}};

struct UblkDevice : exports::UblkStatus {
  std::string device;  // "/dev/ublkb0"
  JSON_FIELDS(UblkDevice, record.volume, device, record.read_only, queues, recoverable, zero_copy,
              problem)
};

struct UblkList {
  std::vector<UblkDevice> devices;
  JSON_FIELDS(UblkList, devices)
};

struct UblkEnd {
  std::string volume;
  bool force = false;
  JSON_FIELDS(UblkEnd, required(volume), force)
};

inline constexpr gateway::Route<gateway::Empty, UblkList> kListUblk{
    {"listUblk", "GET", "/v1/ublk", "List the ublk devices"}};
inline constexpr gateway::Route<exports::UblkSpec, UblkDevice> kAddUblk{
    {"addUblk", "POST", "/v1/ublk", "Create a ublk device", gateway::Channel::kConsole, 201}};
inline constexpr gateway::Route<UblkEnd, gateway::Empty> kEndUblk{
    {"endUblk", "POST", "/v1/ublk/{volume}/end", "Remove a volume's ublk device"}};

struct AttachmentEnd {
  std::string volume;
  std::string token;
  JSON_FIELDS(AttachmentEnd, required(volume), required(token))
};

// Returns when the connections' requests have ended, also if there were none.
inline constexpr gateway::Route<AttachmentEnd, gateway::Empty> kEndAttachment{
    {"endAttachment", "POST", "/v1/attachments/end", "Close an attachment's NBD connections"}};

struct Instance : exports::Instance {
  std::vector<std::string> volumes{};  // the names of those attached to it
  JSON_FIELDS(Instance, id, name, account, address, registered_ms, volumes)
};

struct InstanceList {
  std::vector<Instance> instances;
  JSON_FIELDS(InstanceList, instances)
};

struct NewInstance {
  std::string name;
  std::optional<std::string> address{};  // absent: unchanged
  JSON_FIELDS(NewInstance, required(name), address)
};

inline constexpr gateway::Route<gateway::Empty, InstanceList> kListInstances{
    {"listInstances", "GET", "/v1/instances", "List the instances"}};
inline constexpr gateway::Route<NewInstance, Instance> kAddInstance{
    {"addInstance", "POST", "/v1/instances", "Add an instance", gateway::Channel::kConsole, 201}};
inline constexpr gateway::Route<gateway::Named, gateway::Empty> kRemoveInstance{
    {"removeInstance", "DELETE", "/v1/instances/{name}", "Remove an instance, by name or id"}};

}  // namespace strata::app::routes
