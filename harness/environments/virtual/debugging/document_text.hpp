// Shows a message in a format that names its own fields: JSON, MessagePack or CBOR. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace faultline::virtual_time {

// Returns "01 {Term:2 Entries:[{Index:7}]}" if the bytes are such documents, after a header of at
// most 16 bytes, which is shown in hexadecimal. Fields that are null are left out. If the text
// exceeds `room`, inner lists and maps become "[...]", so that the outer fields keep their values.
// Returns nullopt for other bytes, for keys that are not texts, and for the tags of CBOR.
std::optional<std::string> document_text(std::string_view bytes, std::size_t room);

// Returns printable ASCII in quotes and without the end of a long text, and else "<12 bytes>".
std::string quoted_or_size(std::string_view bytes);

bool is_printable_text(std::string_view bytes);

}  // namespace faultline::virtual_time
