// ImageJobs: `strata volume import` and `export` as jobs of the server, which go on when the page
// that started them is closed.
//
// Thread rule: any thread that may block.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "blockdev/export/host/child_program.h"
#include "common/base/codec/json_fields.h"
#include "common/base/mutex.h"
#include "common/runtime/io/file_system.h"
#include "objstore/services/sessions/job_list.h"

namespace strata::app {

struct ImageJobSpec {
  bool is_export = false;
  std::string volume;
  std::string location;  // a file of the server's, absolute; an import may also come from a URL
  std::string format = "auto";
  bool while_in_use = false;
  bool on_ceph = false;      // an imported volume
  uint64_t size_bytes = 0;   // of an imported volume; 0: as the image's
  uint64_t total_bytes = 0;  // that will be copied, as far as known
};
// {"action": "import", "volume", "source", "format", "on"} or {"action": "export", "volume",
// "file", "format", "while_in_use"}; kInvalidArgument says what is wrong.
[[nodiscard]] Result<ImageJobSpec> parse_image_job(std::string_view json);

// A job's state, as the page gets it.
struct ImageJob {
  uint64_t number = 0;
  ImageJobSpec spec;
  std::string what;  // "Import" or "Export"
  bool ended = false;
  bool failed = false;
  std::string message;  // the last message of its process
  uint64_t done_bytes = 0;
  JSON_FIELDS(ImageJob, named("job", number), what, spec.volume, ended, failed, message, done_bytes,
              spec.total_bytes)
};

class ImageJobs {
 public:
  static constexpr size_t kRunningMax = 4;

  // files outlives this. data: the server's data folder.
  ImageJobs(io::FileSystem& files, std::string data) : files_(files), data_(std::move(data)) {}

  // kBusy while kRunningMax jobs are running.
  [[nodiscard]] Status start(uint64_t number, ImageJobSpec spec);
  // Each with its JSON for the page.
  [[nodiscard]] std::vector<sessions::Job> list();
  // Runs the import of an upload and waits for it.
  [[nodiscard]] Status import_now(const ImageJobSpec& spec) const;
  void stop();

 private:
  struct Running {
    ImageJob job;
    host::ChildProgram program;
    std::string log;
  };
  [[nodiscard]] std::vector<std::string> command(const ImageJobSpec& spec) const;
  void refresh(Running& one) REQUIRES(mutex_);

  io::FileSystem& files_;
  const std::string data_;
  Mutex mutex_;
  std::deque<Running> jobs_ GUARDED_BY(mutex_);  // newest first
};

}  // namespace strata::app
