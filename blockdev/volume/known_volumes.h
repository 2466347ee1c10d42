// KnownVolumes: a copy of each volume's metadata, outside the folder of the volumes. It tells a
// volume whose files are gone, or whose disk is not mounted, from one that never existed.
//
// A copy is written after its volume is made and removed before its volume is, so a crash never
// makes a volume look missing. Thread rule: one thread at a time for each name.
#pragma once

#include <string>
#include <vector>

#include "blockdev/volume/metadata.h"
#include "common/runtime/io/file_system.h"

namespace strata::volume {

class KnownVolumes {
 public:
  // root: the folder of the volumes. The copies are ROOT.known/NAME.metadata.
  KnownVolumes(io::FileSystem& files, const std::string& root)
      : files_(files), folder_(root + ".known") {}

  [[nodiscard]] Result<std::vector<std::string>> names() const;
  [[nodiscard]] Result<Metadata> read(const std::string& name) const;
  // Writes the copy unless it is up to date. A failure is only logged: the volume works without its
  // copy, and the next start writes it.
  void keep(const Metadata& metadata) const;
  // Durable when it returns. Needs no free space.
  [[nodiscard]] Status forget(const std::string& name) const;

 private:
  [[nodiscard]] std::string path(const std::string& name) const;

  io::FileSystem& files_;
  const std::string folder_;
};

}  // namespace strata::volume
