// The device nodes of an attached disk's partitions. A container's /dev is often a static copy, in
// which the kernel makes no nodes.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/result.h"

namespace strata::host {

// Makes the node of a partition that the kernel has ("/dev/loop0p1"), if it is missing or is left
// from another device.
[[nodiscard]] Status make_partition_node(const std::string& partition);

// The node of the device's partition of that number, by its MBR or GPT. If there is no such
// partition, the error lists those that there are.
[[nodiscard]] Result<std::string> partition_node(const std::string& device, uint32_t number);

// Has the kernel forget the device's partitions, and removes their nodes.
void forget_partitions(const std::string& device);

}  // namespace strata::host
