// TlsFiles: what the field `tls` of a target says. A plain value.
#pragma once

#include <string>

namespace faultline::api {

// Each of the first three is empty, the path of a PEM file, or a {secret:NAME} with such a text.
struct TlsFiles {
  std::string authority;    // Without one, any certificate of a node is accepted.
  std::string certificate;  // of the client
  std::string key;
  std::string server_name;  // It replaces the node's address in the check of its certificate.

  friend auto operator<=>(const TlsFiles&, const TlsFiles&) = default;
};

}  // namespace faultline::api
