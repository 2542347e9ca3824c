// Converts the messages of a gRPC method between JSON and their bytes. Pure functions.
//
// The JSON is that of proto3, with the field names of the .proto file. It differs where the
// converter of libprotobuf would not serve: integers of 64 bits are numbers, a string field takes a
// number, bytes may be text, and an Any of an unknown type does not spoil the whole answer.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/core/result.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::api {

class ProtoFiles;

// Says how JSON holds a field of the type `bytes`.
enum class BytesAs : std::uint8_t {
  base64,
  text,  // Bytes that are not UTF-8 are written as "base64:/w==".
};

// In each function, `path` must be that of one of the files' calls.

bool returns_stream(const ProtoFiles& files, const std::string& path);

// Leaves out fields and items that are null. An error names the field that does not fit.
Result<std::string> encode_request(const ProtoFiles& files, const std::string& path,
                                   const Json& request, BytesAs bytes_as);

// The result has default values, too, and the keys of its maps are sorted. It lacks the messages
// and optional fields that are not set. Returns an error if the bytes are not such a message.
Result<Json> decode_answer(const ProtoFiles& files, const std::string& path, std::string_view bytes,
                           BytesAs bytes_as);

// Returns an error if no answer can have something at this JSON pointer.
Result<void> check_answer_pointer(const ProtoFiles& files, const std::string& path,
                                  const std::string& pointer);

}  // namespace faultline::api
