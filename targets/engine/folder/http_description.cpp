#include "targets/engine/folder/http_description.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <memory>

#include "harness/core/tools/closest_name.hpp"
#include "targets/engine/folder/grpc_calls.hpp"
#include "targets/engine/folder/grpc_description.hpp"
#include "targets/engine/folder/http_steps.hpp"

namespace faultline::folder {
namespace {

constexpr int kLeastStatus = 200;
constexpr int kMostStatus = 599;
constexpr const char* kFormType = "application/x-www-form-urlencoded";

// What a function's request may say, besides where its node is: who asks, the key, its argument.
Names names_of_call(std::string_view function) {
  constexpr std::array<std::string_view, 10> kWithoutArgument{
      "read",  "dequeue", "generate", "acquire", "release",
      "watch", "renew",   "discover", "resign",  "observe"};
  Names names = with(names_of_clients(), {"key", "process", "request"});
  if (std::ranges::count(kWithoutArgument, function) > 0) return names;
  names.emplace_back("value");
  if (function == "cas") return with(std::move(names), {"old", "new"});
  if (function == "transfer") return with(std::move(names), {"from", "to", "amount"});
  return names;
}

// A JSON document with placeholders in its texts; one that is a whole text becomes a JSON value.
class JsonBody {
 public:
  JsonBody(const DescriptionParts& parts, const Names& names) : parts_(parts), names_(names) {}

  Template read(const Place& place) {
    add(place);
    return std::move(body_);
  }

 private:
  void add(const Place& place) {
    const Json& value = place.value();
    if (value.is_object()) {
      body_.add("{");
      const char* separator = "";
      for (const auto& [name, inner] : value.items()) {
        body_.add(std::exchange(separator, ","));
        add_text(place, name);
        body_.add(":");
        add(place.at(name));
      }
      body_.add("}");
    } else if (value.is_array()) {
      body_.add("[");
      for (std::size_t i = 0; i < value.size(); ++i) {
        if (i > 0) body_.add(",");
        add(place.at(i));
      }
      body_.add("]");
    } else if (value.is_string()) {
      add_value(place, value.get<std::string>());
    } else {
      body_.add(value.dump());
    }
  }

  void add_value(const Place& place, const std::string& text) {
    const auto placeholders = Template(text).placeholders();
    const bool alone = placeholders.size() == 1 && placeholders.front().text() == text;
    if (!alone) return add_text(place, text);
    body_.add(parts_.text(place, text, names_, Quoting::json));
  }

  void add_text(const Place& place, const std::string& text) {
    const std::string quoted = Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
    body_.add(parts_.text(place, quoted, names_, Quoting::json_text));
  }

  const DescriptionParts& parts_;
  const Names& names_;
  Template body_;
};

// Reads a JSON pointer that may be "", which stands for the whole document.
std::string pointer_or_whole(const Place& place, const DescriptionParts& parts) {
  return place.value() == Json("") ? std::string() : parts.pointer(place);
}

BodyOutcomes read_body_outcomes(const Place& place, const DescriptionParts& parts) {
  BodyOutcomes outcomes;
  Fields fields(place, R"({"ok": ["true"], "fail": {"false": "conflict"}})");
  if (const auto json = fields.find("json")) outcomes.json = pointer_or_whole(*json, parts);
  if (const auto ok = fields.need("ok", "the bodies that mean success")) {
    const std::vector<std::string> texts = ok->texts(R"(a list of strings: ["true"])");
    outcomes.ok.insert(texts.begin(), texts.end());
  }
  if (const auto fail = fields.find("fail")) {
    for (const auto& [body, error] : Fields(*fail, R"({"false": "conflict"})").all()) {
      if (outcomes.ok.contains(body)) error.refuse("this body is in 'ok', too");
      outcomes.fail[body] = error.text(R"(why it failed, in a word: "conflict")").value_or("");
    }
  }
  fields.refuse_unknown();
  return outcomes;
}

FirstRequest::Take read_take(const Place& place, const DescriptionParts& parts) {
  if (!place.value().is_object()) return {pointer_or_whole(place, parts)};
  FirstRequest::Take take;
  Fields fields(place, R"({"json": POINTER, "decode": "base64"})");
  if (const auto json = fields.need("json", "the place of the value in the answer")) {
    take.json = pointer_or_whole(*json, parts);
  }
  if (const auto decode = fields.find("decode")) {
    take.is_base64 = decode->value() == Json("base64");
    if (!take.is_base64) decode->refuse(R"(expected "base64")");
  }
  fields.refuse_unknown();
  return take;
}

class CallReader {
 public:
  // `grpc` is null for a call by HTTP.
  CallReader(const DescriptionParts& parts, Names names, const GrpcService* grpc)
      : parts_(parts), names_(std::move(names)), grpc_(grpc) {}

  HttpCall read(const Place& place) {
    Fields fields(place, example());
    if (const auto first = fields.find("first")) {
      call_.first =
          std::make_shared<FirstRequest>(CallReader(parts_, names_, grpc_).read_first(*first));
      for (const auto& [name, take] : call_.first->take) names_.push_back("taken:" + name);
    }
    read_request(fields);
    if (const auto json = fields.find("json")) {
      call_.json = pointer_or_whole(*json, parts_);
      check_grpc_pointer(*json, call_, *call_.json);
    }
    if (const auto outcomes = fields.find("outcomes")) {
      call_.outcomes = std::make_shared<BodyOutcomes>(read_body_outcomes(*outcomes, parts_));
      check_grpc_pointer(*outcomes, call_, call_.outcomes->json.value_or(""));
    }
    if (const auto ok = fields.find("ok")) call_.ok = statuses(*ok);
    if (const auto nothing = fields.find("nothing")) {
      call_.nothing = statuses(*nothing);
      if (std::ranges::count(names_, "value") > 0)
        nothing->refuse("it is only for functions that return a value");
    }
    if (const auto fail = fields.find("fail")) read_fail(*fail);
    fields.refuse_unknown();
    return std::move(call_);
  }

 private:
  bool is_grpc() const { return grpc_ != nullptr; }
  const char* example() const {
    return is_grpc() ? R"({"method": "Get", "body": {...}, ...})"
                     : R"({"method": "GET", "url": "http://{address}:PORT/...", ...})";
  }

  void read_destination(Fields& fields) {
    if (is_grpc()) {
      const auto method = fields.need("method", "the name of a method of the service");
      if (method) grpc_->read_method(*method, call_);
      return;
    }
    if (const auto url = fields.need("url", "http://{address}:PORT/...")) {
      call_.url = parts_.url(*url, names_);
    }
    if (const auto method = fields.find("method")) read_method(*method);
  }

  void read_request(Fields& fields) {
    read_destination(fields);
    if (const auto headers = fields.find("headers")) read_headers(*headers);
    if (const auto body = fields.find("body")) read_body(*body);
    if (const auto next = fields.find("next")) call_.next = statuses(*next);
    for (const int status : call_.next) call_.fail.emplace(status, "not-leader");
  }

  FirstRequest read_first(const Place& place) {
    FirstRequest first;
    Fields fields(place, example());
    read_request(fields);
    if (const auto ok = fields.find("ok")) call_.ok = statuses(*ok);
    if (const auto fail = fields.find("fail")) read_fail(*fail);
    if (const auto take = fields.find("take")) {
      for (const auto& [name, value] : Fields(*take, R"({"index": "/0/ModifyIndex"})").all()) {
        first.take[name] = read_take(value, parts_);
        check_grpc_pointer(value, call_, first.take[name].json);
      }
    }
    if (const auto expect = fields.find("expect")) {
      for (const auto& [name, value] : Fields(*expect, R"({"value": "{old}"})").all()) {
        if (!first.take.contains(name)) value.refuse("'take' defines no value of this name");
        first.expect[name] = parts_.text(value, value.text("a string").value_or(""), names_);
      }
    }
    if (const auto otherwise = fields.find("else")) {
      first.otherwise = otherwise->text(R"(why it failed, in a word: "mismatch")").value_or("");
      if (first.expect.empty()) otherwise->refuse("it needs 'expect'");
    }
    fields.refuse_unknown();
    first.call = std::move(call_);
    return first;
  }

  void read_method(const Place& place) {
    constexpr std::array<std::string_view, 5> kMethods{"GET", "PUT", "POST", "PATCH", "DELETE"};
    const std::string expected = fmt::format("one of {}", fmt::join(kMethods, ", "));
    call_.method = place.text(expected).value_or("");
    if (!call_.method.empty() && std::ranges::count(kMethods, call_.method) == 0) {
      place.refuse("expected " + expected);
    }
  }

  void read_headers(const Place& place) {
    for (const auto& [name, value] : Fields(place, R"({"Accept": "text/plain"})").all()) {
      const auto text = value.text("a string");
      if (!text) continue;
      const auto is_control = [](unsigned char c) { return std::iscntrl(c) != 0; };
      if (name.empty() || name.find_first_of(": \t") != name.npos ||
          std::ranges::any_of(name + *text, is_control)) {
        value.refuse("this is not a valid header");
        continue;
      }
      call_.headers.emplace_back(name, parts_.text(value, *text, names_, Quoting::url));
    }
  }

  // A text goes as it is, everything else as JSON.
  void read_body(const Place& place) {
    if (is_grpc() || !place.value().is_string()) {
      call_.body = JsonBody(parts_, names_).read(place);
      check_grpc_body(place, call_);
      return;
    }
    const auto type = std::ranges::find_if(call_.headers, [](const auto& header) {
      return std::ranges::equal(header.first, std::string_view("content-type"), {},
                                [](unsigned char c) { return std::tolower(c); });
    });
    const std::string name =
        type == call_.headers.end()
            ? ""
            : type->second.fill([](const Placeholder&, Quoting) { return ""; });
    if (type == call_.headers.end()) call_.headers.emplace_back("Content-Type", "text/plain");
    call_.body = parts_.text(place, place.value().get<std::string>(), names_,
                             name == kFormType ? Quoting::url : Quoting::none);
  }

  void see(const Place& place, int status) {
    if (seen_.insert(status).second) return;
    const std::string name =
        is_grpc() ? std::string(grpc_status_name(status)) : std::to_string(status);
    place.refuse(name + " has a meaning already");
  }

  // Each of these two returns 0 if it refuses the place.
  int status_named(const Place& place, const std::string& name) const {
    if (is_grpc()) {
      if (const std::optional<int> status = grpc_status_number(name)) return *status;
      place.refuse(fmt::format("expected a gRPC status: {}", fmt::join(api::kGrpcStatuses, ", ")));
      return 0;
    }
    const auto is_digit = [](unsigned char c) { return std::isdigit(c) != 0; };
    if (name.size() == 3 && std::ranges::all_of(name, is_digit) && name >= "200" && name <= "599") {
      return std::stoi(name);
    }
    place.refuse("expected an HTTP status in quotes, such as \"409\"");
    return 0;
  }
  int status_at(const Place& place) const {
    if (!is_grpc()) return static_cast<int>(place.whole(kLeastStatus, kMostStatus).value_or(0));
    return status_named(place, place.value().is_string() ? place.value().get<std::string>() : "");
  }

  std::set<int> statuses(const Place& place) {
    std::set<int> all;
    const auto read = [&](const Place& one) {
      const int status = status_at(one);
      if (status == 0) return;
      see(one, status);
      all.insert(status);
    };
    if (place.value().is_array()) {
      for (const Place& one : place.items("a status, or a list of them")) read(one);
    } else {
      read(place);
    }
    return all;
  }

  void read_fail(const Place& place) {
    const char* expected = is_grpc() ? R"({"ABORTED": "mismatch"})" : R"({"409": "mismatch"})";
    for (const auto& [name, value] : Fields(place, expected).all()) {
      const int status = status_named(value, name);
      if (status == 0) continue;
      see(value, status);
      if (const auto error = value.text("why it failed, in a word: \"mismatch\"")) {
        call_.fail.emplace(status, *error);
      }
    }
  }

  const DescriptionParts& parts_;
  Names names_;
  const GrpcService* grpc_;
  HttpCall call_;
  std::set<int> seen_;
};

std::map<std::string, HttpCall, std::less<>> read_function_calls(
    const Place& place, const DescriptionParts& parts, std::span<const std::string> functions,
    const GrpcService* grpc) {
  auto all = Fields(place, R"({"read": {...}, "write": {...}})").all();
  if (grpc != nullptr) {
    std::erase_if(all, [](const auto& field) { return GrpcService::is_own_field(field.first); });
  }
  std::map<std::string, HttpCall, std::less<>> calls;
  for (const auto& [name, value] : all) {
    if (std::ranges::count(functions, name) == 0) {
      const std::string meant = closest_name(name, functions);
      const std::set<std::string> known(functions.begin(), functions.end());
      value.refuse(fmt::format("no workload has such a function{}; there are: {}",
                               meant.empty() ? "" : fmt::format("; is it '{}'?", meant),
                               fmt::join(known, ", ")));
      continue;
    }
    calls.emplace(name, CallReader(parts, names_of_call(name), grpc).read(value));
  }
  if (place.value().is_object() && all.empty()) place.refuse("it has no function");
  return calls;
}

}  // namespace

std::map<std::string, HttpCall, std::less<>> read_http_calls(
    const Place& place, const DescriptionParts& parts, std::span<const std::string> functions) {
  return read_function_calls(place, parts, functions, nullptr);
}

std::map<std::string, HttpCall, std::less<>> read_grpc_calls(
    const Place& place, const DescriptionParts& parts, std::span<const std::string> functions) {
  Fields fields(place, R"({"proto": "kv.proto", "port": 7000, "read": {...}})");
  if (!place.value().is_object()) return {};
  const GrpcService service(fields, parts);
  return read_function_calls(place, parts, functions, &service);
}

}  // namespace faultline::folder
