// Any bytes as a Compose file and its .env give sound services, or an error that can be shown.
#include <cstddef>
#include <cstdint>

#include "tests/fuzz/require.hpp"
#include "tests/harness/environments/compose/any_input.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  static const ScratchDirectory kFolder;
  const std::string broken = compose_spec::broken_promise(
      compose_spec::read_bytes(kFolder, {reinterpret_cast<const char*>(data), size}));
  require(broken.empty(), "the services are sound or the error is printable", broken);
  return 0;
}
