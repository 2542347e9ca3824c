#include "targets/engine/folder/grpc_description.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/api/grpc/proto_json.hpp"

namespace faultline::folder {
namespace {

std::vector<std::filesystem::path> proto_paths(const std::optional<Place>& place,
                                               const DescriptionParts& parts) {
  std::vector<std::filesystem::path> paths;
  if (!place) return paths;
  if (place->value().is_string()) return {parts.folder() / place->value().get<std::string>()};
  for (const std::string& name : place->texts("a path in the target's folder, or a list of them")) {
    paths.push_back(parts.folder() / name);
  }
  return paths;
}

// Fills the placeholders with values that fit nearly every field.
std::string with_any_values(const Template& text) {
  return text.fill(
      [](const Placeholder&, Quoting quoting) { return quoting == Quoting::json ? "null" : "0"; });
}

}  // namespace

GrpcService::GrpcService(Fields& fields, const DescriptionParts& parts) {
  if (const auto port = fields.need("port", "the port on which the nodes serve gRPC")) {
    port_ = static_cast<std::uint16_t>(port->whole(1, 65535).value_or(0));
  }
  const auto tls = fields.find("tls");
  has_tls_ = tls ? tls->flag().value_or(false) : parts.has_tls();
  const auto place = fields.need("proto", "the .proto file of the service");
  const auto files = proto_paths(place, parts);
  const auto imports = proto_paths(fields.find("imports"), parts);
  if (files.empty()) return;
  if (Result<api::ProtoApi> read = api::read_proto(files, imports)) {
    proto_ = std::move(*read);
  } else {
    place->refuse(read.error().message);
  }
}

bool GrpcService::is_own_field(const std::string& name) {
  return name == "proto" || name == "imports" || name == "port" || name == "tls";
}

void GrpcService::read_method(const Place& place, HttpCall& call) const {
  const auto name = place.text(R"(the name of a method: "Get")");
  if (!name || !proto_.files) return;
  std::vector<std::string> names;
  for (const api::Call& method : proto_.api.calls) {
    names.push_back(method.name);
    // "Store.Get" may be written even where "Get" would do.
    std::string full = method.route.path;
    std::ranges::replace(full, '/', '.');
    if (name->size() < method.name.size() || !full.ends_with("." + *name)) continue;
    if (method.returns_stream)
      return place.refuse("it cannot be called, since it returns a stream");
    call.url = {port_, Template(method.route.path), has_tls_};
    call.grpc = proto_.files;
    return;
  }
  for (const api::UnusableCall& method : proto_.api.unusable) {
    if (method.name == *name)
      return place.refuse("it cannot be called, since " +
                          method.why.substr(0, method.why.find(';')));
  }
  place.refuse(fmt::format("there is no such method; there are: {}", fmt::join(names, ", ")));
}

void check_grpc_body(const Place& place, const HttpCall& call) {
  if (!call.grpc) return;
  const Json body = Json::parse(with_any_values(call.body), nullptr, false);
  if (body.is_discarded()) return;  // A placeholder has been refused.
  const auto bytes =
      api::encode_request(*call.grpc, with_any_values(call.url.path), body, api::BytesAs::text);
  if (!bytes) place.refuse(bytes.error().message);
}

void check_grpc_pointer(const Place& place, const HttpCall& call, const std::string& pointer) {
  if (!call.grpc) return;
  const auto fits = api::check_answer_pointer(*call.grpc, with_any_values(call.url.path), pointer);
  if (!fits) place.refuse(fits.error().message);
}

}  // namespace faultline::folder
