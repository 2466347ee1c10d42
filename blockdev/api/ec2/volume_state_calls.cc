// EC2 calls that modify volumes and describe their modifications, status and attributes.
#include <algorithm>

#include "blockdev/api/ec2/ec2_filters.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/ec2/ec2_responses.h"
#include "blockdev/api/resources/cloud_errors.h"

namespace strata::cloud {
namespace {

constexpr unsigned kWhole = 100;

void write_values(codec::XmlWriter& xml, const std::string& when,
                  const VolumeModification::Values& values) {
  xml.element(when + "Size", values.gib).element(when + "VolumeType", values.type);
  if (values.iops != 0) xml.element(when + "Iops", values.iops);
  if (values.throughput != 0) xml.element(when + "Throughput", values.throughput);
  xml.element(when + "MultiAttachEnabled", false);
}

void write_modification(const Ec2Call& call, const CloudVolume& volume) {
  codec::XmlWriter& xml = call.xml;
  const VolumeModification& change = *volume.metadata.modification;
  const bool over = volume.modification == ModificationState::kCompleted;
  xml.element("volumeId", volume.id);
  xml.element("modificationState", codec::json_name(volume.modification));
  write_values(xml, "target", change.to);
  write_values(xml, "original", change.from);
  xml.element("progress", uint64_t{volume.modified_percent});
  xml.element("startTime", ec2_time(change.when_ms));
  const int64_t took_ms = 2 * call.deps().state_delay.count();
  if (over) xml.element("endTime", ec2_time(change.when_ms + took_ms));
}

std::string status_of_volume(const CloudVolume& volume) {
  if (!volume.info.health.ok() || volume.info.io == layers::IoState::kStalled) return "impaired";
  return volume.info.io == layers::IoState::kDegraded ? "warning" : "ok";
}

std::string io_performance(const CloudVolume& volume) {
  if (volume.info.io == layers::IoState::kNormal) return "not-applicable";
  return volume.info.io == layers::IoState::kStalled ? "stalled" : "degraded";
}

struct StatusEvent {
  std::string id;
  std::string type;
  std::string description;
};

std::vector<StatusEvent> status_events(const CloudVolume& volume) {
  std::vector<StatusEvent> out;
  if (!volume.info.health.ok()) {
    out.push_back({"e" + volume.id, "potential-data-inconsistency", volume.info.health.problem});
  }
  if (volume.info.io != layers::IoState::kNormal) {
    out.push_back({"e" + volume.id + "-io", "io-performance:" + io_performance(volume),
                   "I/O is " + io_performance(volume) + " by a layer of the volume"});
  }
  return out;
}

FilterAttributes modification_attributes(const CloudVolume& volume) {
  const VolumeModification& change = *volume.metadata.modification;
  FilterAttributes out{
      .values = {{"modification-state", std::string(codec::json_name(volume.modification))},
                 {"original-iops", std::to_string(change.from.iops)},
                 {"original-size", std::to_string(change.from.gib)},
                 {"original-volume-type", change.from.type},
                 {"originalMultiAttachEnabled", "false"},
                 {"target-iops", std::to_string(change.to.iops)},
                 {"target-size", std::to_string(change.to.gib)},
                 {"target-volume-type", change.to.type},
                 {"targetMultiAttachEnabled", "false"},
                 {"volume-id", volume.id}},
      .tags = &volume.metadata.tags};
  out.add_time("start-time", change.when_ms);
  return out;
}

FilterAttributes status_attributes(const Ec2Call& call, const CloudVolume& volume) {
  const volume::Health& health = volume.info.health;
  FilterAttributes out{
      .values = {{"availability-zone", call.zone_of(volume.metadata.zone)},
                 {"volume-status.status", status_of_volume(volume)},
                 {"volume-status.details-name", "io-enabled"},
                 {"volume-status.details-status", health.ok() ? "passed" : "failed"},
                 {"volume-status.details-name", "io-performance"},
                 {"volume-status.details-status", io_performance(volume)}},
      .tags = &volume.metadata.tags};
  for (const StatusEvent& event : status_events(volume)) {
    out.add("event.description", event.description);
    out.add("event.event-id", event.id);
    out.add("event.event-type", event.type);
  }
  if (volume.attachment) {
    out.add("attachment-status.instance-id", volume.attachment->instance);
    out.add("attachment-status.io-performance", "not-applicable");
  }
  return out;
}

void write_status(const Ec2Call& call, const CloudVolume& volume) {
  codec::XmlWriter& xml = call.xml;
  xml.open("item").element("volumeId", volume.id);
  write_zone(call, volume.metadata.zone);
  const volume::Health& health = volume.info.health;
  xml.open("volumeStatus").element("status", status_of_volume(volume)).open("details");
  xml.open("item").element("name", "io-enabled");
  xml.element("status", std::string_view(health.ok() ? "passed" : "failed")).close();
  xml.open("item").element("name", "io-performance");
  xml.element("status", io_performance(volume)).close();
  xml.close().close();
  xml.open("eventsSet");
  for (const StatusEvent& event : status_events(volume)) {
    xml.open("item").element("eventId", event.id).element("eventType", event.type);
    xml.element("description", event.description).close();
  }
  xml.close().open("actionsSet").close();
  if (volume.attachment) {
    xml.open("attachmentStatuses").open("item").element("instanceId", volume.attachment->instance);
    xml.element("ioPerformance", "not-applicable").close().close();
  }
  const auto lazy = call.deps().snapshots.hydration(volume.info.id);
  if (!volume.metadata.source.empty() || !volume.metadata.source_volume.empty()) {
    uint64_t done = volume.metadata.copy ? 0 : kWhole;
    if (lazy && lazy->total_bytes > 0) {
      done = kWhole - std::min<uint64_t>(lazy->absent_bytes * kWhole / lazy->total_bytes, kWhole);
    }
    xml.open("initializationStatusDetails");
    xml.element("initializationType", volume.metadata.source.empty() ? "volume-copy" : "default");
    xml.element("progress", done).close();
  }
  xml.close();
}

}  // namespace

Status modify_volume(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("VolumeId"));
  TRY_ASSIGN(const bool shared, call.flag("MultiAttachEnabled"));
  if (shared) {
    return cloud::error(
        cloud::kUnsupported,
        "MultiAttachEnabled is not supported: a volume is attached to one instance at a time.");
  }
  VolumeChange change;
  if (const std::string* const type = call.find("VolumeType")) change.type = *type;
  TRY_ASSIGN(change.gib, call.number("Size"));
  TRY_ASSIGN(change.iops, call.number("Iops"));
  TRY_ASSIGN(change.throughput, call.number("Throughput"));
  if (call.strict && !change.type && !change.gib && !change.iops && !change.throughput &&
      call.find("MultiAttachEnabled") == nullptr) {
    TRY(call.volumes.find(call.account(), id));
    return cloud::error(cloud::kValue,
                        "Invalid input: Must specify at least one of size, type, iops, throughput "
                        "or multi-attach.");
  }
  TRY_ASSIGN(const CloudVolume changed, call.volumes.modify(call.account(), id, change));
  call.xml.open("volumeModification");
  write_modification(call, changed);
  call.xml.close();
  return {};
}

Status describe_volumes_modifications(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kModificationFilters));
  TRY_ASSIGN(auto volumes, call.volumes_in_region(call.list("VolumeId")));
  if (call.find("VolumeId.1") != nullptr) {
    for (const CloudVolume& one : volumes) {
      if (one.metadata.modification) continue;
      return Error(Code::kNotFound, cloud::kNoModification,
                   "Modification for volume '" + one.id + "' does not exist.");
    }
  }
  std::erase_if(volumes, [&](const CloudVolume& one) {
    return !one.metadata.modification || !filters.matches_all(modification_attributes(one));
  });
  return write_page(call, "volumeModificationSet", volumes, &CloudVolume::id,
                    as_item(write_modification));
}

Status describe_volume_status(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kStatusFilters));
  TRY_ASSIGN(auto volumes, call.volumes_in_region(call.list("VolumeId")));
  std::erase_if(volumes, [&](const CloudVolume& one) {
    return !filters.matches_all(status_attributes(call, one));
  });
  return write_page(call, "volumeStatusSet", volumes, &CloudVolume::id, write_status);
}

Status describe_volume_attribute(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("VolumeId"));
  TRY_ASSIGN(const std::string attribute, call.need("Attribute"));
  TRY_ASSIGN(const CloudVolume volume, call.volumes.find(call.account(), id));
  call.xml.element("volumeId", volume.id);
  if (attribute == "autoEnableIO") {
    call.xml.open("autoEnableIO").element("value", false).close();
  } else if (attribute == "productCodes") {
    call.xml.open("productCodes").close();
  } else {
    return invalid_value("attribute", attribute);
  }
  return {};
}

}  // namespace strata::cloud
