// The console's routes for downloading, uploading, importing and exporting volume images:
//
//   GET  /console/volumes/NAME/image[?while_in_use=1]   the volume's bytes as a download
//   PUT  /console/volumes/NAME/image[?size_bytes=N]     a volume of the image in the body: 201
//        then on=ceph says where it is to be, and a last parameter format=vhd that it is a VHD
//   GET  /console/images                                the jobs, newest first
//   POST /console/images                                starts one: image_jobs.h
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/runtime/async/blocking_pool.h"
#include "strata/console/image_jobs.h"
#include "strata/control/control_api.h"

namespace strata::app {

inline constexpr std::string_view kImagesPath = "/console/images";
inline constexpr std::string_view kVolumeImagesPath = "/console/volumes";

// The bytes of a volume, as its clients see them.
using OpenVolume = std::function<Result<std::unique_ptr<io::File>>(const std::string& volume)>;

// The routes' dependencies, which outlive the requests.
struct ImageDeps {
  const ControlApi& control;  // describes volumes
  async::BlockingPool& pool;
  ImageJobs& jobs;  // of this server
  sessions::JobList& all_jobs;
  std::string data;  // the server's data folder
  OpenVolume open_volume;
};

[[nodiscard]] gateway::ResponseTask handle_image_jobs(const gateway::Request& request,
                                                      const ImageDeps& deps);
[[nodiscard]] gateway::ResponseTask handle_volume_image(const gateway::Request& request,
                                                        const ImageDeps& deps);

}  // namespace strata::app
