// Respelling: a random way to write the messages of Raft or Paxos in JSON. It renames, nests,
// batches, omits and shifts their fields, but never changes what the nodes did.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/core/protocol/protocol_message.hpp"
#include "harness/core/rng.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::messages {

class Respelling {
 public:
  Respelling(Protocol protocol, Rng rng);

  std::string bytes_of(const SentMessage& message);
  // Each request then has a connection, which also carries its replies.
  bool uses_connections() const { return has("connections"); }
  std::string text() const;  // This lists the habits.

 private:
  bool has(const std::string& habit) const { return habits_.contains(habit); }
  void put(Json& object, const std::string& name, Json value) const;
  void put_index(Json& object, const std::string& name, std::int64_t index) const;
  void put_ballot(Json& object, std::int64_t ballot) const;
  void put_answer(Json& object, bool is_ok) const;
  Json entries_of(const SentMessage& message) const;
  Json raft_fields(const SentMessage& message) const;
  Json paxos_fields(const SentMessage& message) const;

  const Protocol protocol_;
  std::set<std::string> habits_;
  std::map<std::string, std::string> names_;
  std::int64_t sent_ = 0;
};

}  // namespace faultline::messages
