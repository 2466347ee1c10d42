// Finds out whether an image that qemu-img is to read is cut short. QEMU reads zeroes past the end
// of a file, so such an image would give a damaged disk without an error.
#pragma once

#include "blockdev/device/image/image_type.h"
#include "blockdev/device/image/vmdk_descriptor.h"

namespace strata::image {

// For VHD, VDI and Parallels images; qcow2.h has the check for qcow2. QEMU itself notices a cut
// VHDX or QED. kCorrupt if it is cut short, kUnsupported if it is a differencing disk.
[[nodiscard]] Status check_complete(ImageFile& file, Type type);

// Whether each block in a VDI's table has a slot of its own, among those that the header counts.
// A killed writer may have counted more. Those only take space, but `qemu-img check` calls them
// damage, and cannot repair it.
[[nodiscard]] Result<bool> has_sound_vdi_table(ImageFile& file);

// For one file of a VMDK. Also refuses a sparse extent that is itself a descriptor, whose extents
// QEMU would open.
[[nodiscard]] Status check_vmdk_extent(ImageFile& file, const VmdkExtent& extent);

}  // namespace strata::image
