// JsonFields: reads the fields of an object in a campaign's journal, and keeps the first error.
// After that it does nothing more.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

class JsonFields {
 public:
  explicit JsonFields(const Json& json) : json_(json) {
    if (!json.is_object()) error_ = Error{"expected an object"};
  }

  void read(const char* name, std::string& text) {
    if (const Json* field = find(name, &Json::is_string, "a string"))
      text = field->get<std::string>();
  }
  template <std::integral Number>
  void read(const char* name, Number& number) {
    if (const Json* field = find(name, &Json::is_number_unsigned, "a whole number from 0")) {
      number = field->get<Number>();
    }
  }
  void read(const char* name, bool& truth) {
    if (const Json* field = find(name, &Json::is_boolean, "true or false")) {
      truth = field->get<bool>();
    }
  }
  void read(const char* name, double& number) {
    if (const Json* field = find(name, &Json::is_number, "a number")) number = field->get<double>();
  }
  void read(const char* name, std::vector<std::string>& texts) {
    const Json* const field = list(name);
    if (field == nullptr) return;
    if (std::ranges::all_of(*field, [](const Json& each) { return each.is_string(); })) {
      texts = field->get<std::vector<std::string>>();
    } else {
      error_ = Error{fmt::format("field '{}' must be a list of strings", name)};
    }
  }
  template <class Member>
  void read(const char* name, std::map<std::string, Member>& values) {
    const Json* const field = find(name, &Json::is_object, "an object");
    if (field == nullptr) return;
    JsonFields members(*field);
    for (const auto& member : field->items())
      members.read(member.key().c_str(), values[member.key()]);
    error_ = members.error();
  }
  bool has(const char* name) const { return !error_ && json_.contains(name); }
  const Json* list(const char* name) { return find(name, &Json::is_array, "a list"); }

  template <class Value>
  std::optional<Value> keep(Result<Value> result) {
    if (result) return std::move(*result);
    if (!error_) error_ = result.error();
    return std::nullopt;
  }
  const std::optional<Error>& error() const { return error_; }

 private:
  const Json* find(const char* name, bool (Json::*is)() const noexcept, const char* expected) {
    if (error_) return nullptr;
    const auto found = json_.find(name);
    if (found != json_.end() && ((*found).*is)()) return &*found;
    error_ =
        Error{fmt::format("field '{}' {} {}", name,
                          found == json_.end() ? "is missing: expected" : "must be", expected)};
    return nullptr;
  }

  const Json& json_;
  std::optional<Error> error_;
};

}  // namespace faultline
