// Fields of what etcd's JSON gateway answers: 64 bit numbers are text, bytes are base64, and what
// has its default value is left out. Pure functions.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "harness/core/value.hpp"
#include "targets/engine/http_connection.hpp"

namespace faultline::etcd {

bool is_done(const HttpAnswer& answer);  // etcd did what it was asked for
// What it returned then. Null: it did not, or that is no JSON.
nlohmann::json body_of(const HttpAnswer& answer);

// 0 if it is left out. Nothing: this is no object, or the field no such number.
std::optional<std::uint64_t> number(const nlohmann::json& object, const char* field);
// Nothing: it is left out, or no base64.
std::optional<std::string> decoded(const nlohmann::json& object, const char* field);

// Decimal, and nothing else.
std::optional<std::int64_t> integer_of(const std::string& text);

// Of a key "k7/3" in the group 7: 3. Of any other the key, for the checker to find.
Value item_of(const nlohmann::json& kv, const Value& group);

}  // namespace faultline::etcd
