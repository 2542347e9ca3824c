// A client without a program: a request for each function, as its description says. It speaks to
// one node alone, and to others only if that sends it there (307, 308: then it has done nothing
// itself). On the event loop; refers to the environment, which must outlive it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "harness/core/client.hpp"
#include "harness/core/environment.hpp"
#include "targets/engine/folder/description.hpp"
#include "targets/engine/folder/places.hpp"

namespace faultline::folder {

struct HttpClientOptions {
  std::string object;                             // that it works on
  Duration op_timeout = 2 * kSecond;              // from the invocation to giving up
  Duration connect_timeout = 500 * kMillisecond;  // for a connection to be made
  // The latest value of {request}. All clients of a cluster must share it.
  std::shared_ptr<std::int64_t> last_request = std::make_shared<std::int64_t>(0);
  api::TlsFiles tls = {};
};

// The description must outlive it, too.
std::unique_ptr<Client> make_http_client(Environment& environment, NodeId home,
                                         const ClientDescription& client, Places places,
                                         HttpClientOptions options);

}  // namespace faultline::folder
