#include "harness/api/call_op.hpp"

#include <algorithm>

#include "harness/api/names.hpp"
#include "harness/core/tools/answer_label.hpp"

namespace faultline::api {
namespace {

constexpr std::string_view kDollarSign = "${$}";

const Json* referred_by(const std::string& reference, const LabelledAnswers& answers) {
  std::size_t slash = std::min(reference.find('/'), reference.size());
  if (std::string_view(reference).substr(slash).starts_with(kHeaderStep))
    slash += kHeaderStep.size();
  const auto answer = answers.find(reference.substr(0, slash));
  if (answer == answers.end()) return nullptr;
  try {
    return &answer->second.at(Json::json_pointer(reference.substr(slash)));
  } catch (const Json::exception&) {
    return nullptr;
  }
}

bool resolve_in(Json& json, const LabelledAnswers& answers) {
  if (json.is_structured()) {
    return std::all_of(json.begin(), json.end(),
                       [&](Json& part) { return resolve_in(part, answers); });
  }
  if (!json.is_string()) return true;
  auto& text = json.get_ref<std::string&>();
  for (std::size_t begin = 0; (begin = text.find("${", begin)) != std::string::npos;) {
    const std::size_t end = text.find('}', begin);
    if (end == std::string::npos) break;
    if (text.compare(begin, kDollarSign.size(), kDollarSign) == 0) {
      text.erase(++begin, kDollarSign.size() - 1);
      continue;
    }
    if (label_at(text, begin).empty()) {
      begin += 2;
      continue;
    }
    const Json* const value = referred_by(text.substr(begin + 2, end - begin - 2), answers);
    if (value == nullptr) return false;
    if (begin == 0 && end + 1 == text.size()) {
      json = *value;
      break;
    }
    const std::string part = bare_text(*value);
    text.replace(begin, end + 1 - begin, part);
    begin += part.size();
  }
  return true;
}

}  // namespace

Value CallOp::value() const {
  Value::List parts{name, json_text(arguments), label};
  if (!status.empty()) parts.insert(parts.end(), {status, json_text(answer)});
  if (!status.empty() && !headers.is_null()) parts.emplace_back(json_text(headers));
  return parts;
}

std::optional<CallOp> CallOp::of(const Op& op) {
  const Value::List parts = op.value.items();
  if (op.is_nemesis() || parts.empty() || !std::ranges::all_of(parts, &Value::is_text))
    return std::nullopt;
  CallOp call{parts[0].text()};
  if (parts.size() > 1) call.arguments = json_or_text(parts[1].text());
  if (parts.size() > 2) call.label = parts[2].text();
  if (parts.size() > 3) call.status = parts[3].text();
  if (parts.size() > 4) call.answer = json_or_text(parts[4].text());
  if (parts.size() > 5) call.headers = json_or_text(parts[5].text());
  return call;
}

std::string reference_to(const std::string& label, const std::string& pointer) {
  return "${" + label + pointer + "}";
}

Json as_literal(Json value) {
  if (value.is_structured()) {
    for (Json& part : value) part = as_literal(std::move(part));
  } else if (value.is_string()) {
    auto& text = value.get_ref<std::string&>();
    for (std::size_t at = 0; (at = text.find("${", at)) != std::string::npos; at += 2) {
      if (!label_at(text, at).empty() || text.compare(at, kDollarSign.size(), kDollarSign) == 0)
        text.replace(at, 1, kDollarSign);
    }
  }
  return value;
}

Json passed_headers(const Call& call, const Reply& reply) {
  Json passed;
  if (reply.kind != Reply::Kind::done) return passed;
  for (const auto& [name, value] : reply.headers) {
    if (name == "location") {
      std::string path = value.substr(0, value.find_first_of("?#"));
      path.erase(path.find_last_not_of('/') + 1);
      const std::size_t last = path.rfind('/');
      const std::string above = path.substr(0, last == std::string::npos ? 0 : last);
      passed[name] = {{above.substr(above.rfind('/') + 1), {{"id", path.substr(last + 1)}}}};
    } else if (std::ranges::count(call.answer_headers, name) > 0) {
      passed[name] = value;
    }
  }
  return passed;
}

void add_answer(const CallOp& done, LabelledAnswers& answers) {
  if (done.label.empty()) return;
  answers[done.label] = done.answer;
  if (!done.headers.is_null()) answers[done.label + std::string(kHeaderStep)] = done.headers;
}

std::optional<Json> resolved(Json arguments, const LabelledAnswers& answers) {
  if (!resolve_in(arguments, answers)) return std::nullopt;
  return std::optional<Json>(std::in_place, std::move(arguments));
}

}  // namespace faultline::api
