#include "harness/api/openapi/openapi_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "harness/api/openapi/description_files.hpp"
#include "harness/api/openapi/operation_reader.hpp"
#include "harness/api/openapi/response_reader.hpp"
#include "harness/api/openapi/security_reader.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::api {
namespace openapi {
namespace {

constexpr std::size_t kMaxCallNameLength = 200;
constexpr std::size_t kMaxUrlLength = 4'096;
constexpr std::size_t kMaxServersCompared = 16;

constexpr std::pair<const char*, const char*> kHttpMethods[] = {
    {"delete", "DELETE"}, {"get", "GET"},   {"head", "HEAD"}, {"options", "OPTIONS"},
    {"patch", "PATCH"},   {"post", "POST"}, {"put", "PUT"},   {"trace", "TRACE"}};

struct ServerAddress {
  std::string base;
  std::uint16_t port = 0;
};

// Takes "http://host:80/v1", "host:80/v1", "/v1" or "v1".
ServerAddress address_of(const Element& place, std::string_view url) {
  if (url.size() > kMaxUrlLength) reject(place, "the URL of the server is too long");
  ServerAddress address;
  url = url.substr(0, url.find_first_of("?#"));
  if (url == "." || url.starts_with("./")) url.remove_prefix(1);
  const std::size_t slash = std::min(url.find('/'), url.size());
  const bool has_scheme = url.substr(slash).starts_with("//");
  if (has_scheme) url.remove_prefix(slash + 2);
  const std::string_view host = url.substr(0, url.find('/'));
  const std::size_t colon = host.rfind(':');
  if (colon != std::string_view::npos && !host.ends_with(']')) {
    std::from_chars(host.data() + colon + 1, host.data() + host.size(), address.port);
  }
  if (has_scheme || colon != std::string_view::npos) url.remove_prefix(host.size());
  while (url.starts_with('/')) url.remove_prefix(1);
  while (url.ends_with('/')) url.remove_suffix(1);
  if (!url.empty()) address.base = fmt::format("/{}", url);
  return address;
}

// Prefers a local server. A hosted one may be behind a proxy that has its own port and path.
const Element& preferred_server(const Element& servers) {
  for (std::size_t i = 0; i < std::min(servers.size(), kMaxServersCompared); ++i) {
    const std::string url = text_field(servers[i], "url").substr(0, kMaxUrlLength);
    if (url.starts_with('/') || url.find("//localhost") != std::string::npos ||
        url.find("//127.0.0.1") != std::string::npos) {
      return servers[i];
    }
  }
  return servers.front();
}

// Returns the address in the `servers` of `owner`, with the defaults of its variables.
ServerAddress server_of(const Element& owner, const ServerAddress& otherwise) {
  const Element& servers = list_field(owner, "servers");
  if (servers.empty()) return otherwise;
  const Element& server = preferred_server(servers);
  if (!server.is_object()) reject(server, "a server must be an object with a \"url\"");
  std::string url = text_field(server, "url");
  for (std::size_t open = url.find('{'); url.size() <= kMaxUrlLength;) {
    const std::size_t close = url.find('}', open);
    if (close == std::string::npos) break;
    const std::string name = url.substr(open + 1, close - open - 1);
    const std::string value =
        scalar_text(field(field(field(server, "variables"), name), "default"));
    url.replace(open, close + 1 - open, value);
    open = url.find('{', open + value.size());
  }
  return address_of(server, url);
}

// Replaces each run of characters that a name cannot have by one underscore.
std::string sanitized_name(std::string_view text) {
  std::string name;
  bool is_after_gap = false;
  for (const char c : text.substr(0, kMaxCallNameLength)) {
    const bool is_kept = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                         (c >= '0' && c <= '9') || c == '_' || c == '-' || c == '.';
    if (is_kept && is_after_gap && !name.empty()) name += '_';
    if (is_kept) name += c;
    is_after_gap = !is_kept;
  }
  return name;
}

// Returns the operations by their unique names.
std::map<std::string, Operation> find_operations(DescriptionFiles& files, const Element& root) {
  std::multimap<std::string, Operation> wanted;
  const Element& paths = files.resolved(object_field(root, "paths"));
  for (const auto& [path, entry] : paths.items()) {
    if (path.starts_with("x-") || entry.is_null()) continue;
    const Element& item = files.resolved(entry);
    if (!item.is_object()) reject(item, "a path must be an object with methods such as \"get\"");
    if (path.size() > kMaxUrlLength) reject(entry, "the path is too long");
    for (const auto& [key, method] : kHttpMethods) {
      const Element& own = files.resolved(object_field(entry.contains(key) ? entry : item, key));
      if (own.is_null()) continue;
      if (wanted.size() == kMaxCalls) {
        reject(paths, fmt::format("there are more than {} calls; remove some", kMaxCalls));
      }
      std::string name = sanitized_name(text_field(own, "operationId"));
      if (name.empty()) name = sanitized_name(fmt::format("{} {}", key, path));
      wanted.emplace(name, Operation{method, path, root, item, own});
    }
  }
  if (wanted.empty()) reject(root, "the description has no calls under \"paths\"");
  std::map<std::string, Operation> operations;
  std::map<std::string, int> repeats;
  for (const auto& [name, operation] : wanted) {
    std::string unique = name;
    while (operations.contains(unique) || (unique != name && wanted.contains(unique))) {
      unique = fmt::format("{}_{}", name, ++repeats[name] + 1);
    }
    operations.emplace(unique, operation);
  }
  return operations;
}

Api read_description(DescriptionFiles& files, const Element& root) {
  const Element& version = field(root, root.contains("openapi") ? "openapi" : "swagger");
  if (version.is_null() && root.contains("swaggerVersion")) {
    reject(root, "Swagger 1 is not supported; convert the file to OpenAPI 3 or Swagger 2");
  }
  if (version.is_null()) {
    reject(root, "this is not OpenAPI 3 or Swagger 2: it has no field \"openapi\" or \"swagger\"");
  }
  if (!(scalar_text(version) + ".").starts_with(root.contains("openapi") ? "3." : "2.")) {
    reject(version, "this version is not supported; use OpenAPI 3 or Swagger 2");
  }
  const ServerAddress server = server_of(root, {address_of(root, text_field(root, "basePath")).base,
                                                address_of(root, text_field(root, "host")).port});
  Api api;
  SchemaReader schemas(files, api);
  std::vector<std::string> bases;
  const std::map<std::string, Operation> operations = find_operations(files, root);
  for (const auto& [name, operation] : operations) {
    Result<Call> call = read_operation(operation, files, schemas, api);
    if (!call) {
      api.unusable.push_back({name, call.error().message});
      continue;
    }
    call->name = name;
    call->is_secured = needs_credentials(operation);
    api.calls.push_back(std::move(*call));
    bases.push_back(server_of(operation.own, server_of(operation.item, server)).base);
  }
  api.port = server.port;
  if (std::set(bases.begin(), bases.end()).size() == 1) {
    api.base = bases.front();
  } else {
    for (std::size_t i = 0; i < bases.size(); ++i) api.calls[i].route.path.insert(0, bases[i]);
  }
  read_responses(operations, files, api);
  read_security(root, files, api);
  std::erase_if(api.calls, [&api](const Call& call) {
    if (!call.returns_stream || call.is_read) return false;
    api.unusable.push_back({call.name, kUnreadStream, call});
    return true;
  });
  return api;
}

}  // namespace
}  // namespace openapi

Result<Api> read_openapi(const std::filesystem::path& file) {
  openapi::DescriptionFiles files;
  try {
    return openapi::read_description(files, files.open(file));
  } catch (const openapi::BadDescription& problem) {
    return Error{files.describe(problem)};
  } catch (const std::exception& exception) {  // A file has vanished, or memory has run out.
    return Error{printable(fmt::format("{}: {}", file.string(), exception.what()))};
  }
}

}  // namespace faultline::api
