// The JSON files of exports and attachments, as released programs wrote them.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "blockdev/export/host/attachment.h"
#include "blockdev/export/registry/instance_list.h"
#include "blockdev/export/registry/ublk_list.h"
#include "blockdev/export/registry/vhost_exports.h"
#include "tests/disk/memory_file_system.h"

namespace strata::exports {
namespace {

std::string as_stored(const char* text) {
  return nlohmann::json::parse(text).dump(2) + "\n";
}

constexpr const char* kSharedInstances = R"({"version": 1, "revision": 3, "merged": ["s2"],
  "instances": [{"id": "i-1", "name": "n", "account": "a", "address": "", "registered_ms": 5,
    "tags": {"k": "v"}, "launch": {"reservation": "r", "index": 1, "image": "ami", "type": "t",
      "architecture": "x", "root_device": "d", "key_name": "k", "subnet": "s", "token": "o",
      "request": "q", "zone": "z", "state": "shutting-down", "changed_ms": 6,
      "no_termination": true, "no_stop": false}}],
  "volumes": [{"id": "v", "instance": "i-1", "device": "d", "since_ms": 7, "read_only": true,
    "ends_with_instance": true, "server": "s1"}],
  "hosts": [{"server": "s1", "name": "h", "architecture": "x", "booted_ms": 8}],
  "orders": [{"id": "o", "server": "s1", "account": "a", "volume": "v", "device": "d", "link": "l",
    "reason": "", "problem": "", "read_only": false, "given_ms": 9, "taken": true, "done": false}]})";

TEST(StoredExports, the_list_of_instances_keeps_its_bytes) {
  const char* const local = R"({"version": 1,
    "instances": [{"id": "i-1", "name": "n", "account": "a", "address": "", "registered_ms": 5}],
    "volumes": [{"id": "v", "instance": "i-1", "device": "d", "since_ms": 7}]})";
  for (const std::string& text : {as_stored(local), as_stored(kSharedInstances)}) {
    EXPECT_EQ(*encode_instance_list(*decode_instance_list(as_bytes(text))), text);
  }
  const InstanceList list = *decode_instance_list(as_bytes(as_stored(kSharedInstances)));
  EXPECT_EQ(list.instances.at(0).launch->state, InstanceState::kShuttingDown);
  EXPECT_EQ(list.orders.at(0).state, HostOrder::State::kTaken);
}

TEST(StoredExports, a_damaged_list_of_instances_is_refused) {
  for (const char* member : {"/version", "/volumes", "/hosts", "/instances/0/name",
                             "/instances/0/launch/state", "/orders/0/given_ms"}) {
    for (const char* value : {"null", "\"?\""}) {
      auto list = nlohmann::json::parse(kSharedInstances);
      list[nlohmann::json::json_pointer(member)] = nlohmann::json::parse(value);
      EXPECT_FALSE(decode_instance_list(as_bytes(list.dump())).ok()) << member << " " << value;
    }
  }
}

TEST(StoredExports, the_list_of_ublk_devices_keeps_its_bytes) {
  const std::string text = as_stored(R"({"version": 1, "devices": [{"volume": "db", "token": "t",
    "read_only": false, "number": 2, "identity": "0123456789abcdef"}]})");
  io::MemoryFileSystem files;
  ASSERT_TRUE(io::write_file_atomic(files, "/old", as_bytes(text)).ok());
  const std::vector<UblkRecord> devices = *load_ublk_list(files, "/old");
  EXPECT_EQ(devices.at(0).identity, 0x0123456789abcdefU);
  ASSERT_TRUE(save_ublk_list(files, "/new", devices).ok());
  EXPECT_EQ(as_text(*io::read_file(files, "/new", kMiB)), text);
}

TEST(StoredExports, a_vhost_user_export_keeps_its_bytes) {
  const char* const text =
      R"({"queues":2,"read_only":true,"socket":"/db.sock","token":"t","volume":"db"})";
  EXPECT_EQ(codec::encode_json(*codec::decode_json<VhostExport>(text, codec::kOwnJson)), text);
}

TEST(StoredExports, an_attachment_keeps_its_bytes_and_older_ones_have_no_image) {
  auto record = nlohmann::json::parse(R"({"volume": "db", "volume_id": "1", "token": "t",
    "method": "fuse", "read_only": true, "device": "d", "mount": "m"})");
  const host::Attachment attachment = *codec::read_json<host::Attachment>(record);
  record["image"] = "";
  EXPECT_EQ(codec::encode_json(attachment), record.dump());
}

}  // namespace
}  // namespace strata::exports
