// Any bytes on a connection give messages with a short kind and printable fields. The input is a
// series of writes, each after one byte that holds its side (the lowest bit) and its size.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "harness/messages/wire/conversation.hpp"
#include "harness/messages/wire/fields_text.hpp"
#include "harness/messages/wire/payload.hpp"
#include "harness/messages/wire/proto_schema.hpp"
#include "tests/fuzz/require.hpp"

namespace faultline::messages {
namespace {

void check_wire_messages(const std::vector<WireMessage>& messages) {
  for (const WireMessage& message : messages) {
    const std::string text = fields_text(message.fields, 100);
    const std::string all = message.kind + text + message.problem;
    require(std::ranges::all_of(all, [](char c) { return c >= ' ' && c <= '~'; }),
            "all is printable", all);
    require(message.kind.size() <= 60 && text.size() <= 100, "the texts are short", all);
    require(message.kind.find_first_of(", ") == std::string::npos, "the kind is one word", all);
    require(!message.fields.dump().empty(), "all strings are UTF-8", all);
  }
}

}  // namespace
}  // namespace faultline::messages

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline::messages;
  static const auto kSchema = ProtoSchema::parse(
      {"enum T { A = 0; } message M { T type = 1; repeated M m = 2; map<string, M> n = 3;"
       "repeated sint32 i = 4; repeated float f = 5; }"},
      "M");
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const ProtoSchema* schema = size % 2 == 0 ? nullptr : &*kSchema;
  (void)ProtoSchema::parse({std::string(bytes)}, "");
  for (const faultline::Json& value :
       {faultline::Json(bytes), faultline::Json::binary({data, data + size})}) {
    if (const auto payload = read_payload(value)) check_wire_messages({{.fields = *payload}});
  }
  std::optional<FrameHeader> header;
  if (size % 5 == 0) header = {3, 1, size % 3, size % 4 == 0, size % 7 == 0};
  check_wire_messages(read_datagram(bytes, schema, header));
  Conversation conversation(schema, header);
  while (!bytes.empty()) {
    const auto first = static_cast<std::uint8_t>(bytes[0]);
    const std::string_view write = bytes.substr(1, first >> 1);
    check_wire_messages(conversation.read((first & 1) != 0 ? Side::acceptor : Side::opener, write));
    bytes.remove_prefix(1 + write.size());
  }
  for (const Side side : {Side::opener, Side::acceptor}) {
    const std::string why = conversation.unread(side);
    faultline::require(why.empty() || conversation.has_leftover(side), "unread bytes are left",
                       why);
    check_wire_messages({{.problem = why}});
  }
  return 0;
}
