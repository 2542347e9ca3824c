// Any bytes as an OpenAPI file give a sound Api whose requests are well formed, or a printable
// error that names the file.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>

#include "harness/api/openapi/http_request.hpp"
#include "harness/api/openapi/openapi_reader.hpp"
#include "harness/core/tools/utf8.hpp"
#include "tests/fuzz/require.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::api {
namespace {

void check_shape(const Api& api, const Shape& shape) {
  using Kind = Shape::Kind;
  const bool needs_parts =
      shape.kind == Kind::list || shape.kind == Kind::map || shape.kind == Kind::choice;
  require(needs_parts != shape.parts.empty(), "lists, maps and choices have parts", "");
  require(shape.kind != Kind::constant || !shape.values.empty(), "a constant has values", "");
  require(!shape.min || !shape.max || *shape.min <= *shape.max, "the bounds are in order", "");
  for (const ShapeId part : shape.parts) require(part < api.shapes.size(), "a part exists", "");
  for (const Shape::Member& member : shape.members) {
    require(member.shape < api.shapes.size(), "a member's shape exists", member.name);
  }
  const Shape* chosen = &shape;
  for (std::size_t steps = 0; chosen->kind == Kind::choice; ++steps) {
    require(steps < api.shapes.size(), "choices form no cycle", "");
    chosen = &api.shapes.at(chosen->parts.front());
  }
}

void check_request(const Api& api, const Call& call, const Json& value) {
  Json arguments = Json::object();
  for (const Shape::Member& member : api.shapes.at(call.arguments).members) {
    arguments[member.name] = value;
  }
  const EncodedRequest request = encode_request(api.base, call.route, arguments);
  const auto is_word = [](const std::string& text) {
    return std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~'; });
  };
  const std::string& target = request.target;
  require(is_word(target) && target.starts_with('/') && !target.starts_with("//"),
          "the target is a path", target);
  for (const auto& [name, text] : request.headers) {
    require(is_word(name) && text.find_first_of("\r\n") == std::string::npos,
            "a header is one line", name + text);
  }
}

void check_description(std::string_view bytes) {
  static const ScratchDirectory kFolder(kInMemory);
  spill(kFolder / "api", bytes);
  const Result<Api> api = read_openapi(kFolder / "api");
  if (!api) {
    const std::string message = api.error().message;
    require(message.starts_with(kFolder.path().string()) && printable(message) == message &&
                !message.starts_with((kFolder / "api").string() + ": [json.exception"),
            "the error is ours, is printable and names the file", message);
    return;
  }
  for (const Shape& shape : api->shapes) check_shape(*api, shape);
  const std::string text = "/\xff \r\n" + std::string(bytes.substr(bytes.size() / 2, 16));
  std::set<std::string> names;
  for (const Call& call : api->calls) {
    require(!call.name.empty() && names.insert(call.name).second, "names are unique", call.name);
    check_request(*api, call, text);
    check_request(*api, call, Json::array({text, nullptr}));
    check_request(*api, call, Json::object({{text, text}}));
  }
}

}  // namespace
}  // namespace faultline::api

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  faultline::api::check_description({reinterpret_cast<const char*>(data), size});
  return 0;
}
