// Any bytes that a program sends give one short line of printable text.
#include <cstddef>
#include <cstdint>
#include <string>

#include "harness/environments/virtual/debugging/document_text.hpp"
#include "harness/environments/virtual/debugging/message_text.hpp"
#include "tests/fuzz/require.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const std::string text =
      virtual_time::summarize_message({reinterpret_cast<const char*>(data), size});
  require(!text.empty() && text.size() <= 400 && virtual_time::is_printable_text(text),
          "the summary is short and printable", text);
  return 0;
}
