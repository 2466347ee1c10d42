// Recognizes the last part of argv[0].
#include "strata/serve/program_names.h"

#include "common/base/strings.h"
#include "strata/serve/process.h"

namespace strata::app {

std::string_view linked_name() {
  const std::string_view path = program_called_as();
  const std::string_view name = path.substr(path.rfind('/') + 1);
  return has_word("minio azurite azurite-blob fake-gcs-server", name) ? name : std::string_view();
}

}  // namespace strata::app
