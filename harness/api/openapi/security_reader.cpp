#include "harness/api/openapi/security_reader.hpp"

#include <algorithm>
#include <map>

#include "harness/core/tools/lower_ascii.hpp"

namespace faultline::api::openapi {

// Each item is an alternative, and an empty one stands for no credentials.
bool needs_credentials(const Operation& operation) {
  const Element& ways =
      field(operation.own.contains("security") ? operation.own : operation.root, "security");
  return ways.is_array() && !ways.empty() &&
         std::none_of(ways.begin(), ways.end(), [](const Element& way) { return way.empty(); });
}

void read_security(const Element& root, DescriptionFiles& files, Api& api) {
  using Where = HttpRoute::Parameter::In;
  const Element& all = root.contains("securityDefinitions")
                           ? field(root, "securityDefinitions")
                           : field(field(root, "components"), "securitySchemes");
  std::map<int, SecurityScheme> ranked;
  for (const Element& entry : all) try {
      const Element& scheme = files.resolved(entry);
      const auto word = [&](const char* key) {
        return lower_ascii(scalar_text(field(scheme, key)));
      };
      const std::string name = scalar_text(field(scheme, "name"));
      if (word("type") == "basic" || word("scheme") == "basic") {
        ranked.emplace(5, SecurityScheme{.prefix = "Basic "});
      } else if (word("type") != "apikey") {
        ranked.emplace(0, SecurityScheme());
      } else if (lower_ascii(name) == "authorization") {
        ranked.emplace(1, SecurityScheme());  // Swagger 2 has no other way to write a bearer token.
      } else if (word("in") == "header") {
        ranked.emplace(2, SecurityScheme{Where::header, name, ""});
      } else {
        const bool is_cookie = word("in") == "cookie";
        ranked.emplace(is_cookie ? 3 : 4,
                       SecurityScheme{is_cookie ? Where::cookie : Where::query, name, ""});
      }
      const Element& flow =
          word("flow") == "password" ? scheme : field(field(scheme, "flows"), "password");
      if (flow.contains("tokenUrl")) api.token_path = scalar_text(field(flow, "tokenUrl"));
    } catch (const BadDescription&) {
      files.charge(entry);  // Only the limit is fatal: `headers` can do without a scheme.
    }
  if (!ranked.empty()) api.scheme = ranked.begin()->second;
}

}  // namespace faultline::api::openapi
