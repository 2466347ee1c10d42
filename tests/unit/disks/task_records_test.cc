// The stored text of image tasks and of Compute Engine's operations.
#include <gtest/gtest.h>

#include "blockdev/api/gce/gce_operations.h"
#include "blockdev/api/image_tasks/image_tasks.h"

namespace strata::cloud {
namespace {

TEST(TaskRecords, an_image_task_keeps_its_text_and_older_ones_are_read) {
  const std::string head =
      R"({"account":"1","bucket":"b","description":"d","disk_description":"e","file_bytes":5,)"
      R"("format":"VMDK","id":"import-snap-1","image":"i","key":"k","made_ms":7,)";
  const std::string tail =
      R"("prefix":"p","problem":"","request":"r","snapshot":"s","state":"cancelled",)"
      R"("tags":{"a":"b"},"token":"t"})";
  const std::string text = head + R"("master":"m","percent":9,)" + tail;
  const ImageTask task = codec::decode_json<ImageTask>(text, codec::kOwnJson).value();
  EXPECT_EQ(task.format, image::Format::kVmdk);
  EXPECT_EQ(task.state, TaskState::kCancelled);
  EXPECT_EQ(codec::encode_json(task), text);
  EXPECT_TRUE(codec::decode_json<ImageTask>(head + tail, codec::kOwnJson).ok());
  EXPECT_FALSE(codec::decode_json<ImageTask>("{" + tail, codec::kOwnJson).ok());
}

TEST(TaskRecords, an_operation_keeps_its_text) {
  const std::string text =
      R"({"account":"1","begun_ms":2,"digest":"d","ended_ms":0,"name":"n","problem":"",)"
      R"("project":"p","request":"r","snapshot":"s","target":"t","target_id":18446744073709551615,)"
      R"("type":"insert","user":"u","zone":"z"})";
  EXPECT_EQ(codec::encode_json(*codec::decode_json<GceOperation>(text, codec::kOwnJson)), text);
  EXPECT_FALSE(codec::decode_json<GceOperation>("{}", codec::kOwnJson).ok());
}

}  // namespace
}  // namespace strata::cloud
