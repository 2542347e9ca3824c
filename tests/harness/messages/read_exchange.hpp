// The fixture of the tests that give single messages to a ProtocolReader.
#pragma once

#include <gtest/gtest.h>

#include "harness/messages/protocol_reader.hpp"

namespace faultline::messages::protocol_reader_test {

using Role = FieldRole;

inline constexpr const char* kVote = R"({"term": 3, "lastLogIndex": 7, "lastLogTerm": 2})";
inline constexpr const char* kAppend =
    R"({"term": 3, "prevLogIndex": 7, "prevLogTerm": 2, "entries": [{"term": 3}], "commit": 6})";
inline constexpr const char* kYes = R"({"term": 3, "success": true})";

inline WireMessage wire(const std::string& fields, const char* kind = "") {
  return {kind, Json::parse(fields)};
}

inline MappedField at(FieldPath path) {
  return {{std::move(path)}};
}

// All messages use one connection. n1 asks and n2 answers, a second apart.
class ProtocolReaderTest : public testing::Test {
 protected:
  ProtocolReader::Reading read(const WireMessage& message, NodeId from) {
    now_ += kSecond;
    return read_all(message, from).back();
  }
  std::vector<ProtocolReader::Reading> read_all(const WireMessage& message, NodeId from) {
    if (!reader_) reader_.emplace(mapping_);
    return reader_->read(message, {{}, from, 1 - from, now_}, open_);
  }
  MessagePtr ask(const WireMessage& message) { return read(message, 0).message; }
  MessagePtr answer(const WireMessage& message) { return read(message, 1).message; }
  std::string text(const std::string& fields, const char* kind = "") {
    return ask(wire(fields, kind))->text(mapping_.protocol);
  }
  MessageTally tally() const {
    MessageTally tally;
    reader_->complete(tally);
    return tally;
  }

  Mapping mapping_;
  std::optional<ProtocolReader> reader_;
  OpenRequests open_;
  Time now_ = 0;
};

}  // namespace faultline::messages::protocol_reader_test
