// TlsFiles: the paths of a listener's certificate and keys.
#pragma once

#include <string>

namespace strata::app {

// Paths; an empty one is not used. The certificate and its key, both or neither; the CA for client
// certificates; pre-shared keys.
struct TlsFiles {
  std::string certificate;
  std::string key;
  std::string client_ca;
  std::string psk;
};

}  // namespace strata::app
