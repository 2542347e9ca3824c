#include "harness/import/schema/model_fields.hpp"

#include <algorithm>
#include <string>

#include "harness/import/operations/outcomes.hpp"
#include "harness/import/records/brackets.hpp"
#include "harness/import/records/records.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/import/schema/time_names.hpp"
#include "harness/json/json_value.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline {

Schema with_porcupines_events(std::string_view text, const Schema& given) {
  const Json first = Json::parse(first_json_object(text), nullptr, false);
  if (!first.is_object() || !first.contains("Id") || !first.contains("Value") ||
      first.value("Kind", Json()) != false || given.has(Role::type))
    return given;
  Schema schema = given;
  for (const Field& field : {Field{"Kind", Role::type}, Field{"Id", Role::id}}) {
    if (!given.has(field.role)) schema.fields.push_back(field);
  }
  schema.types = {{"invoke", "false"}, {"ok", "true"}};
  return schema;
}

Schema with_shared_fields(Schema given) {
  const std::vector<OtherName>& of_process = other_names().front().others;
  for (Field& field : given.fields) {
    const std::string letters = formats::letters_of(field.name);
    const bool is_needed = letters == name_of(Role::process) ||
                           std::ranges::count(of_process, letters, &OtherName::letters) > 0 ||
                           time_name(field.name).role != TimeRole::none;
    if (is_needed && (field.role == Role::value || field.role == Role::result))
      field.name.insert(0, formats::kCopyOf);
  }
  return given;
}

}  // namespace faultline
