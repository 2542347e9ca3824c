// ClusterSecrets: the values that a cluster hands out at run time, such as the token from its setup
// or from a login. A description names them as {secret:NAME}.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace faultline {

// This file of a run has an object from each value to its name, so that `export` can withhold them.
inline constexpr const char* kSecretsFile = "secrets.json";

using SecretValues = std::map<std::string, std::string>;  // by their names

struct ClusterSecrets {
  SecretValues latest;
  std::map<std::string, std::string> names;   // by every value that was ever seen
  std::map<std::string, std::string> others;  // the same for credentials without a placeholder

  void set(const std::string& name, const std::string& value) {
    latest[name] = value;
    if (!value.empty()) names.emplace(value, name);
  }
};

// Returns those of the cluster that this thread's event loop runs. Several targets may use that
// cluster one after another, so none of them owns its secrets.
inline ClusterSecrets& cluster_secrets() {
  thread_local ClusterSecrets secrets;
  return secrets;
}

inline std::string secret_placeholder(const std::string& name) {
  return "{secret:" + name + "}";
}

// Replaces the placeholders of these secrets. Any other text stays as it is.
inline std::string with_values(std::string text, const SecretValues& values) {
  for (const auto& [name, value] : values) {
    const std::string placeholder = secret_placeholder(name);
    for (std::size_t at = 0; (at = text.find(placeholder, at)) != std::string::npos;
         at += value.size())
      text.replace(at, placeholder.size(), value);
  }
  return text;
}

}  // namespace faultline
