// Credentials: the tokens and cookies of a run. They are added to each request, and the secrets
// among them are taken out of each answer, so that neither a history nor a comparison sees them.
//
// All nodes get those of the first login. A node that has refused them gets its own, since some
// services keep their sessions in each node's memory.
#pragma once

#include <map>
#include <string>

#include "harness/api/tested_api.hpp"
#include "harness/core/cluster_secrets.hpp"

namespace faultline::api {

// The secret that a login gives unless it names others.
inline constexpr const char* kTokenSecret = "token";

// Returns the secrets in the answer to a login. It lacks those that the answer does not have.
SecretValues secrets_in(const Login& login, const Reply& reply);

// Replaces the cluster's secrets in the texts of an answer by their placeholders.
void hide_secrets(Reply& reply);

class Credentials {
 public:
  explicit Credentials(const TestedApi& api) : api_(api) {}

  struct Signed {
    Json arguments;
    Headers headers;
  };
  // Fills in the secrets, and adds the headers, the token and the cookies.
  Signed sign(NodeId node, const Call& call, const Json& arguments) const;
  // Takes the answer to a login that has succeeded at the node. Returns false if it lacks a secret.
  bool renew(NodeId node, const Reply& reply);
  // Keeps the cookies of any other answer, and hides its secrets.
  void see(NodeId node, const Call& call, Reply& reply);

 private:
  struct Session {
    SecretValues secrets;
    std::map<std::string, std::string> cookies;
  };

  const TestedApi& api_;
  Session shared_;
  std::map<NodeId, Session> own_;
  bool has_session_ = false;
};

}  // namespace faultline::api
