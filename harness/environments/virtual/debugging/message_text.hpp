// Shows the bytes that a program sent as text, for the trace of a run. Pure functions.
#pragma once

#include <string>
#include <string_view>

namespace faultline::virtual_time {

// Returns one short line, which labels the message in diagrams. Lines of text are joined, and the
// headers of HTTP are left out: "POST /raft HTTP/1.1 {"term":3}". Binary data is shown by its size
// and its values if it has JSON, MessagePack, CBOR or a protobuf, else by the words in it, as in
// "312 bytes /etcdserverpb.KV/Put", else in hexadecimal with a dot for each run of zero bytes.
std::string summarize_message(std::string_view bytes);

// Returns whether the first 4096 bytes are lines of printable ASCII.
bool is_plain_text(std::string_view bytes);

// Returns the first 4096 bytes, followed by "..." if there are more. A backslash and all bytes that
// are not printable ASCII, except for line ends and tabs, are written as \xNN.
std::string escape_message(std::string_view bytes);

}  // namespace faultline::virtual_time
