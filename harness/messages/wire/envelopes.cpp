#include "harness/messages/wire/envelopes.hpp"

#include "harness/core/tools/lower_ascii.hpp"

namespace faultline::messages {
namespace {

std::string_view envelope_text(const Json& object, const char* key) {
  const auto field = object.find(key);
  if (field == object.end() || !field->is_string()) return {};
  return field->get_ref<const std::string&>();
}

std::string kind_of_method(std::string_view method) {
  return kind_word(method.substr(method.rfind('.') + 1));
}

std::uint64_t channel_of_call(const Json& id) {
  if (id.is_null()) return 0;
  if (id.is_number_unsigned()) return id.get<std::uint64_t>() + 1;
  std::uint64_t hash = 0xcbf29ce484222325;  // FNV-1a is the same on every machine.
  for (const unsigned char c : key_text(id)) hash = (hash ^ c) * 0x100000001b3;
  return hash | std::uint64_t{1} << 62;
}

std::optional<WireMessage> go_rpc_header(Side side, const Json& fields) {
  if (fields.size() > 3 || !fields.contains("ServiceMethod") || !fields.contains("Seq")) return {};
  return WireMessage{.kind = kind_of_method(envelope_text(fields, "ServiceMethod")),
                     .channel = channel_of_call(fields["Seq"]),
                     .is_reply = side == Side::acceptor,
                     .is_failure = !envelope_text(fields, "Error").empty()};
}

// Python and Erlang often send a tuple, such as ["vote", {"term": 1}].
void open_named_tuple(WireMessage& message) {
  Json& items = message.fields;
  if (!items.is_array() || items.size() != 2 || !items[0].is_string() || !items[1].is_object()) {
    return;
  }
  message.kind = kind_word(items[0].get_ref<const std::string&>());
  items = Json(std::move(items[1]));
}

}  // namespace

std::string kind_in_type_field(const Json& fields) {
  if (!fields.is_object()) return "";
  for (const auto& [key, value] : fields.get_ref<const Json::object_t&>()) {
    if (key.size() > 14) continue;
    std::string name = lower_ascii(key);
    std::erase_if(name, [](char c) { return c == '_' || c == '-' || c == '@' || c == '$'; });
    if (name != "type" && name != "kind" && name != "method" && name != "rpc" &&
        name != "msgtype" && name != "messagetype") {
      continue;
    }
    if (value.is_string()) return kind_word(value.get_ref<const std::string&>());
    if (value.is_number_integer()) return "type-" + value.dump();
  }
  return "";
}

std::string kind_of_fields(const Json& fields) {
  std::string kind = kind_in_type_field(fields);
  const bool has_one_object =
      fields.is_object() && fields.size() == 1 && fields.front().is_object();
  return kind.empty() && has_one_object ? kind_word(fields.begin().key()) : kind;
}

void RpcEnvelopes::set_call(Side side, std::string_view method, Json params, WireMessage& message) {
  message.kind = kind_of_method(method);
  message.fields = std::move(params.is_array() && params.size() == 1 ? params[0] : params);
  if (message.fields.is_null()) message.fields = Json::object();
  auto& kinds = directions_[index_of(side)].kinds_of_calls;
  if (kinds.size() >= kMaxOpenCalls) kinds.erase(kinds.begin());
  if (message.channel != 0) kinds[message.channel] = message.kind;
}

void RpcEnvelopes::set_reply(Side side, bool is_failure, Json result, WireMessage& message) {
  auto call = directions_[1 - index_of(side)].kinds_of_calls.extract(message.channel);
  if (call) message.kind = std::move(call.mapped());
  message.is_reply = true;
  message.is_failure = is_failure;
  message.fields = result.is_null() ? Json::object() : std::move(result);
}

bool RpcEnvelopes::open_json_rpc(Side side, WireMessage& message) {
  Json& fields = message.fields;
  if (!fields.is_object() || fields.size() > 5 || message.is_protobuf) return false;
  const auto take = [&](const char* key) {
    return fields.contains(key) ? std::move(fields[key]) : Json();
  };
  const bool has_version = fields.contains("jsonrpc");
  if (!has_version && !fields.contains("id")) return false;
  const std::uint64_t channel = fields.contains("id") ? channel_of_call(fields["id"]) : 0;
  const std::string method(envelope_text(fields, "method"));
  if (!method.empty() && (has_version || (fields.contains("params") && fields.size() == 3))) {
    message.channel = channel;
    set_call(side, method, take("params"), message);
    return true;
  }
  if (!fields.contains("result") && !fields.contains("error")) return false;
  if (!has_version && !directions_[1 - index_of(side)].kinds_of_calls.contains(channel)) {
    return false;
  }
  message.channel = channel;
  const bool is_failure = !take("error").is_null();
  set_reply(side, is_failure, take("result"), message);
  return true;
}

WireMessages RpcEnvelopes::open_json_rpc_batch(Side side, WireMessage& batch) {
  const auto has_version = [](const Json& item) { return item.contains("jsonrpc"); };
  if (!batch.fields.is_array() || std::ranges::none_of(batch.fields, has_version)) return {};
  WireMessages items;
  for (Json& fields : batch.fields) {
    WireMessage& item = items.emplace_back(WireMessage{.fields = std::move(fields)});
    if (open_json_rpc(side, item)) continue;
    item = {.problem = "an item in a batch of JSON-RPC is neither a call nor a reply"};
  }
  return items;
}

// A call is [0, id, method, params], a reply [1, id, error, result], and a notification
// [2, method, params].
bool RpcEnvelopes::open_msgpack_rpc(Side side, WireMessage& message) {
  Json& items = message.fields;
  if (!items.is_array() || items.size() < 3 || items.size() > 4) return false;
  const bool has_id = items.size() == 4 && items[1].is_number_unsigned();
  const std::uint64_t channel = has_id ? channel_of_call(items[1]) : 0;
  const Json& method_or_error = items[items.size() - 2];
  if (items[0] == (has_id ? 0 : 2) && method_or_error.is_string() && items.back().is_array()) {
    message.channel = channel;
    set_call(side, method_or_error.get<std::string>(), std::move(items.back()), message);
    return true;
  }
  if (items[0] != 1 || !directions_[1 - index_of(side)].kinds_of_calls.contains(channel)) {
    return false;
  }
  message.channel = channel;
  set_reply(side, !method_or_error.is_null(), std::move(items.back()), message);
  return true;
}

void RpcEnvelopes::hold_scalar(Side side, const Json& scalar) {
  auto& prefix = directions_[index_of(side)].prefix;
  if (scalar.is_number_unsigned()) {
    prefix = WireMessage{.kind = "type-" + scalar.dump()};
  } else if (side == Side::acceptor) {
    const auto* const error = scalar.get_ptr<const std::string*>();
    const bool is_failure = error != nullptr ? !error->empty() : !scalar.is_null();
    prefix = WireMessage{.is_reply = true, .is_failure = is_failure};
  }
}

void RpcEnvelopes::add(Side side, WireFormat format, WireMessage value, WireMessages& out) {
  Direction& direction = directions_[index_of(side)];
  const bool is_msgpack = format.encoding == WireEncoding::msgpack;
  if (direction.header) {
    out.push_back(*std::exchange(direction.header, std::nullopt));
    if (!value.fields.is_null()) out.back().fields = std::move(value.fields);
    return;
  }
  if (is_msgpack && format.length == WireFormat::Length::none && !value.fields.is_structured()) {
    // hashicorp/raft sends nil instead of the map if a request has failed.
    const bool is_result = value.fields.is_null() && direction.prefix && direction.prefix->is_reply;
    if (!is_result) return hold_scalar(side, value.fields);
    value.fields = Json::object();
  }
  std::optional<WireMessage> prefix = std::exchange(direction.prefix, std::nullopt);
  direction.header = go_rpc_header(side, value.fields);
  if (direction.header) return;
  if (WireMessages items = open_json_rpc_batch(side, value); !items.empty()) {
    std::ranges::move(items, std::back_inserter(out));
    return;
  }
  if (prefix) {
    prefix->fields = std::move(value.fields);
    value = std::move(*prefix);
    if (side == Side::opener && unanswered_kinds_.size() < kMaxOpenCalls) {
      unanswered_kinds_.push_back(value.kind);
    } else if (value.is_reply && !unanswered_kinds_.empty()) {
      value.kind = std::move(unanswered_kinds_.front());
      unanswered_kinds_.pop_front();
    }
  } else if (!open_json_rpc(side, value) && !(is_msgpack && open_msgpack_rpc(side, value)) &&
             value.kind.empty()) {
    value.kind = kind_of_fields(value.fields);
    open_named_tuple(value);
  }
  out.push_back(std::move(value));
}

}  // namespace faultline::messages
