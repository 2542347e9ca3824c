#include "targets/engine/api/api_description.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "harness/api/draw/lifetimes.hpp"
#include "harness/api/draw/pool_values.hpp"
#include "harness/api/grpc/grpc_transport.hpp"
#include "harness/api/names.hpp"
#include "harness/api/openapi/openapi_reader.hpp"
#include "harness/api/pages.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "targets/engine/api/call_selection.hpp"
#include "targets/engine/api/login_description.hpp"
#include "targets/engine/api/operation_list.hpp"

namespace faultline::folder {
namespace {

constexpr const char* kApiForm = R"(a file, or an object such as {"openapi": "openapi.json"})";

std::string lines_joined(std::string text) {
  for (std::size_t at = 0; (at = text.find('\n', at)) != std::string::npos; ++at)
    text.insert(at + 1, "  ");
  return text;
}

// A description often names the port of some public server, which the nodes need not have. So this
// returns the URL of the target that has `port`, or any URL that suits the API if that is 0.
Url known_url(const TargetDescription& target, bool is_grpc, std::uint16_t port) {
  for (const ClientDescription& client : target.clients) {
    for (const auto& [function, call] : client.http) {
      if (port == 0 ? (call.grpc != nullptr) == is_grpc : call.url.port == port) return call.url;
    }
  }
  const Url& ready = (target.roles.empty() ? target.ready : target.roles.front().ready).asked.http;
  return (port == 0 ? !is_grpc : ready.port == port) ? ready : Url();
}

class ApiReader {
 public:
  ApiReader(const DescriptionParts& parts, const TargetDescription& target)
      : parts_(parts), target_(target) {}

  ApiDescription read(const Place& place) && {
    place.mark_placeholders_filled();  // The braces in paths are not placeholders.
    if (!place.value().is_string()) {
      read_long_form(place);
    } else if (!read_file_of_long_form(place)) {
      const bool is_read =
          path_of(place).extension() == ".proto" ? read_proto(place, {}) : read_openapi(place);
      if (is_read) {
        find_login(api_);
        find_cursors(api_);
        complete(place);
      }
    }
    api_.timeout = target_.timeouts.answer;
    api_.tls_files = target_.tls;
    return std::move(api_);
  }

 private:
  std::filesystem::path path_of(const Place& place) const {
    constexpr std::string_view kFolder = "{target}/";
    const std::string path = place.text("the path of a file").value_or("");
    return parts_.folder() / (path.starts_with(kFolder) ? path.substr(kFolder.size()) : path);
  }

  // Returns false if the file is a description itself.
  bool read_file_of_long_form(const Place& place) {
    constexpr std::uintmax_t kMaxBytes = 1 << 20;
    const std::filesystem::path file = path_of(place);
    std::error_code ignored;
    if (!file.extension().string().starts_with(".json") || file_size(file, ignored) > kMaxBytes)
      return false;
    std::ostringstream stream;
    stream << std::ifstream(file, std::ios::binary).rdbuf();
    const std::string text = stream.str();
    const auto has = [&](const char* key) { return text.find(key) != std::string::npos; };
    const bool may_be_openapi = has("\"swagger\"") || has("\"openapi\"");
    if (may_be_openapi ? has("\"paths\"") || has("\"info\"")
                       : !has("\"operations\"") && !has("\"proto\""))
      return false;
    Problems problems;
    const Result<Json> json = parse_relaxed(text, problems);
    if (json) read_long_form(Place(*json, problems));
    if (!json || !problems.empty()) {
      place.refuse(
          lines_joined(fmt::format("{} is invalid\n{}", printable(file.filename().string()),
                                   json ? problems.text() : json.error().message)));
    }
    return true;
  }

  bool read_openapi(const Place& place) {
    Result<api::Api> read = api::read_openapi(path_of(place));
    if (read) {
      static_cast<api::Api&>(api_) = std::move(*read);
      fix_lifetimes(api_);
      fill_patterns(api_);
    } else {
      place.refuse(read.error().message);
    }
    return read.has_value();
  }

  bool read_proto(const Place& place, const std::optional<Place>& imports) {
    const auto paths = [this](const std::optional<Place>& list) {
      std::vector<std::filesystem::path> all;
      for (const Place& item : one_or_more(list)) all.push_back(path_of(item));
      return all;
    };
    Result<api::ProtoApi> read = api::read_proto(paths(place), paths(imports));
    if (read) {
      static_cast<api::Api&>(api_) = std::move(read->api);
      api_.proto = read->files;
      fix_lifetimes(api_);
    } else {
      place.refuse(read.error().message);
    }
    return read.has_value();
  }

  void read_long_form(const Place& place) {
    Fields fields(place, kApiForm);
    if (!place.value().is_object()) return;
    (void)fields.find("$schema");
    parts_.add_secrets(
        names_of_secrets(Json{{"api", {{"login", place.value().value("login", Json())}}}}));
    check_secrets(place, parts_);
    const auto openapi = fields.find("openapi");
    const auto proto = fields.find("proto");
    const auto operations = fields.find("operations");
    if (openapi ? proto || operations : proto.has_value() == operations.has_value())
      return place.refuse("expected exactly one of 'openapi', 'proto' and 'operations'");
    if (openapi ? !read_openapi(*openapi) : proto && !read_proto(*proto, fields.find("imports")))
      return;
    OperationList values(api_, fields.find("pools"));
    if (operations) {
      values.read_operations(*operations);
      api_.knows_lifetimes = true;
      if (const auto client = fields.find("client"))
        api_.client = parts_.command(*client, names_of_clients());
    }
    if (const auto arguments = fields.find("arguments")) read_arguments(*arguments, values);
    if (const auto set = fields.find("set"))
      api_.settings = read_chosen_settings(*set, target_.settings);
    for (const api::Shape& shape : api_.shapes) {
      if (shape.kind == api::Shape::Kind::answer) check_call_of(place, shape.format, api_);
    }
    read_connection(fields);
    if (const auto failure = fields.find("failure")) read_failure(*failure);
    read_statuses(fields);
    read_comparison(fields);
    read_credentials(fields, parts_, api_);
    read_selections(fields, api_);
    find_login(api_);
    if (const auto pages = fields.find("pages")) read_pages(*pages);
    if (!operations) find_cursors(api_);
    fields.refuse_unknown();
    complete(place);
  }

  void read_arguments(const Place& place, OperationList& values) {
    for (const auto& [name, value] : Fields(place, R"(an object such as {"replicas": 3})").all()) {
      const std::string last = name.substr(name.rfind('/') + 1);
      const auto has_it = [&](const api::Shape& shape) {
        return std::ranges::any_of(
            shape.members, [&](const auto& one) { return api::fits_pattern(last, one.name); });
      };
      if (std::ranges::none_of(api_.shapes, has_it))
        value.refuse(fmt::format("no call has an argument '{}'", printable(last)));
      if (name != last) check_call_of(value, name, api_);
      api::FixedArgument fixed{name == last ? "*/" + name : name};
      if (!value.value().is_null()) fixed.shape = values.read_value(value);
      // The more exact patterns come first.
      api_.fixed.insert(name == last ? api_.fixed.end() : api_.fixed.begin(), std::move(fixed));
    }
  }

  void read_connection(Fields& fields) {
    if (const auto port = fields.find("port"))
      stated_port_ = static_cast<std::uint16_t>(port->whole(1, UINT16_MAX).value_or(1));
    if (const auto base = fields.find("base")) {
      const bool is_empty = base->value().is_string() && base->value().get<std::string>().empty();
      api_.base = is_empty ? "/" : base->text("a path").value_or("/");
      if (!api_.base.starts_with('/')) base->refuse(R"(expected a path such as "/v1")");
      if (api_.base.ends_with('/')) api_.base.pop_back();
    }
    if (const auto leader = fields.find("leader")) {
      Fields asking(*leader, R"({"http": URL, "json": POINTER})");
      api_.leader = parts_.question(*leader, asking, "leader", target_.clients);
      if (const auto json = asking.find("json")) api_.leader.json = parts_.pointer(*json);
      asking.refuse_unknown();
    }
    if (const auto tls = fields.find("tls")) stated_tls_ = tls->flag();
  }

  void read_pages(const Place& place) {
    constexpr const char* kForm = R"(false, or {"argument": "after", "next": "/last_id"})";
    for (const auto& [name, how] :
         Fields(place, R"(an object such as {"listItems": false})").all()) {
      for (api::Call* const call : calls_named(how, name, api_)) {
        call->has_pages = how.value() != Json(false);
        if (!call->has_pages) continue;
        Fields fields(how, kForm);
        if (const auto argument = fields.need("argument", "the argument that takes the cursor")) {
          const std::string text = argument->text("its name").value_or("");
          call->cursor =
              text.starts_with('/') ? parts_.pointer(*argument) : api::pointer_step(text);
        }
        if (const auto next = fields.need("next", "the field of the answer that has the cursor"))
          call->next_cursor = parts_.pointer(*next);
        fields.refuse_unknown();
      }
    }
  }

  void read_failure(const Place& place) {
    constexpr const char* kForm = R"({"json": "/error"} or {"json": "/ok", "unless": true})";
    Fields fields(place, kForm);
    if (!place.value().is_object()) return;
    const auto json = fields.find("json");
    if (!json) return place.refuse(fmt::format("expected {}", kForm));
    api_.failure = {parts_.pointer(*json)};
    if (const auto unless = fields.find("unless")) api_.failure->unless = unless->value();
    fields.refuse_unknown();
  }

  void read_statuses(Fields& fields) {
    using enum api::Reply::Kind;
    for (const auto& [name, kind] : {std::pair("fail", unserved), std::pair("refused", refused),
                                     std::pair("unknown", unknown)}) {
      for (const Place& item : one_or_more(fields.find(name))) {
        const std::string status = api::bare_text(item.value());
        const bool is_of_http = status.size() == 3 && status > "200" && status <= "599" &&
                                status.find_first_not_of("0123456789") == std::string::npos;
        const bool is_of_field = api_.failure && status == api::kStatusOfFailure;
        if (!is_of_field && (api_.proto ? !api::is_grpc_status(status) : !is_of_http))
          item.refuse(api_.proto ? R"(expected a status such as "UNAVAILABLE")"
                                 : "expected a status such as 503");
        if (!api_.statuses.emplace(status, kind).second) item.refuse("this status is listed twice");
      }
    }
  }

  void read_comparison(Fields& fields) {
    for (const auto& [name, list] :
         {std::pair("varies", &api_.noise.varies), std::pair("unordered", &api_.noise.unordered),
          std::pair("data", &api_.noise.data)}) {
      for (const Place& item : one_or_more(fields.find(name))) {
        list->push_back(item.text(R"(a field such as "getItem /item/age")").value_or("/"));
        check_call_of(item, list->back(), api_);
      }
    }
    if (const auto settle = fields.find("settle")) {
      api_.settle = std::max(api_.settle, settle->whole(1, 3'600).value_or(1) * kSecond);
      api_.knows_lifetimes = true;
    }
  }

  void find_port() {
    const Url url = known_url(target_, api_.proto != nullptr, stated_port_);
    const Ready& ready = target_.roles.empty() ? target_.ready : target_.roles.front().ready;
    for (const std::uint16_t port : {ready.port, url.port, stated_port_}) {
      if (port != 0) api_.port = port;
    }
    api_.has_tls = stated_tls_.value_or(url.empty() ? parts_.has_tls() : url.has_tls);
  }

  void complete(const Place& place) {
    const auto count = [this](const auto& holds) {
      return std::ranges::count_if(api_.calls, holds);
    };
    if (count([](const api::Call& call) { return !call.is_read; }) == 0)
      return place.refuse("no call changes anything, so there is nothing to test");
    if (count([](const api::Call& call) { return call.is_read && !call.may_wait; }) == 0)
      place.refuse(
          R"(no call is known to only read; name such calls in the long form: "reads": ["Get*"])");
    const auto of_program = count([](const api::Call& call) { return call.route.path.empty(); });
    if (of_program == 0) {
      find_port();
      if (api_.port == 0)
        place.refuse(R"(the port is not known; add it in the long form: "port": 7000)");
      if (!api_.client.empty()) place.refuse("operations with 'http' need no 'client'");
      return;
    }
    if (of_program < std::ssize(api_.calls))
      place.refuse("either all operations have 'http', or none");
    for (const ClientDescription& client : target_.clients) {
      if (api_.client.empty()) api_.client = client.program;
    }
    if (api_.client.empty())
      place.refuse("the operations need 'http', or a 'client' that is a program");
  }

  DescriptionParts parts_;
  const TargetDescription& target_;
  ApiDescription api_;
  std::uint16_t stated_port_ = 0;
  std::optional<bool> stated_tls_;
};

}  // namespace

std::vector<std::string> ApiDescription::with_own_settings(std::vector<std::string> given) const {
  for (const std::string& setting : settings) {
    const std::string name = setting.substr(0, setting.find('=') + 1);
    if (std::ranges::none_of(given, [&](const auto& one) { return one.starts_with(name); }))
      given.push_back(setting);
  }
  return given;
}

void read_api(const Place& place, const DescriptionParts& parts, TargetDescription& target) {
  if (std::ranges::count(target.stated, kApiWorkload, &StatedDescription::name) > 0)
    place.refuse("one of the 'workloads' is called 'api', too; give that another name");
  target.api = std::make_shared<ApiDescription>(ApiReader(parts, target).read(place));
  auto service = std::ranges::find(target.services, kApiWorkload, &Service::workload);
  if (service == target.services.end()) service = target.services.emplace(service);
  *service = {kApiWorkload, target.clients.size(), {kApiWorkload, {kApiCall, f::kRead}}};
  target.clients.push_back({target.api->client});
}

std::shared_ptr<const ApiDescription> built_in_api(std::string_view text) {
  Problems problems;
  const Json json = require<std::logic_error>(parse_relaxed(std::string(text), problems));
  TargetDescription target;
  read_api(Place(json, problems), DescriptionParts({}, {}, false), target);
  if (!problems.empty()) throw std::logic_error(problems.text());
  return target.api;
}

}  // namespace faultline::folder
