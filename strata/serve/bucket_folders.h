// Creates buckets for empty folders, as `mkdir /data/photos && minio server /data` does on MinIO.
#pragma once

#include "strata/options/options.h"

namespace strata::app {

// Adds a bucket to make at start for each folder in the data folder that has a bucket's name, holds
// no file and is not the server's own. One that holds files is named in the log: they are not
// served.
void add_buckets_of_folders(ServeOptions& options);

}  // namespace strata::app
