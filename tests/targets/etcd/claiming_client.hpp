// The tests of a client that claims something of etcd (targets/etcd/claims.hpp): it speaks to one
// node that answers each path as the test says; at first, as etcd does if nobody else is there.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "targets/etcd/claims.hpp"
#include "tests/targets/etcd/loopback_environment.hpp"
#include "tests/targets/etcd/scripted_server.hpp"

namespace faultline::etcd {

inline const Reply kSilence{"", false};

class ClaimingClientTest : public ::testing::Test {
 protected:
  using Make = std::unique_ptr<Client> (*)(Environment&, NodeId, const ClientOptions&,
                                           const ClaimOptions&);

  ClaimingClientTest(Make make, std::map<std::string, Reply> of_client)
      : replies(std::move(of_client)), make_(make) {
    options.port = environment.free_port();
    options.read_timeout = options.connect_timeout = terms.timeout = 20 * kSecond;
    replies["/v3/lease/grant"] = respond(200, R"({"header":{},"ID":"77","TTL":"60"})");
    replies["/v3/lease/revoke"] = respond(200, R"({"header":{}})");
    const auto script = [this](const ScriptedServer::Request& request) {
      return replies.at(request.path);
    };
    server = std::make_unique<ScriptedServer>(environment.loop(), environment.address(0),
                                              options.port, script);
  }

  // Shortens the time-out of an op, for tests that wait for it. Call it before the first op.
  // The last quarter of this time is for revoking the lease, and must outlast a stall.
  void time_out_soon() { terms.timeout = 6 * kSecond; }

  Op invoke(Op op) {
    if (!client) client = make_(environment, 0, options, terms);
    const auto carry_out = [&]() -> Task<> {
      Op done = co_await client->invoke(op);
      op = std::move(done);
    };
    environment.run(carry_out());
    return op;
  }

  // Returns the last part of each path that was requested since the previous call.
  std::string asked() {
    std::string paths;
    for (; seen_ < server->requests.size(); ++seen_) {
      const std::string& path = server->requests[seen_].path;
      paths += (paths.empty() ? "" : " ") + path.substr(path.rfind('/') + 1);
    }
    return paths;
  }

  LoopbackEnvironment environment{1};
  ClientOptions options;
  ClaimOptions terms;
  std::map<std::string, Reply> replies;
  std::unique_ptr<ScriptedServer> server;
  std::unique_ptr<Client> client;  // made when it is needed

 private:
  const Make make_;
  std::size_t seen_ = 0;
};

}  // namespace faultline::etcd
