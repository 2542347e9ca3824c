// Says why records are no operations; see guessed_schema.hpp.
#include <fmt/format.h>

#include <algorithm>

#include "harness/import/records/json_parser.hpp"
#include "harness/import/schema/guessed_schema.hpp"
#include "harness/store/source.hpp"

namespace faultline {

std::string missing_members(std::string_view object, const Schema& given) {
  formats::Record record;
  std::size_t at = 0;
  formats::JsonParser(object).parse(at, record.tree, record);  // as far as it is JSON
  std::vector<Member> members;
  add_members(record.tree, members);
  return missing_members(members, given);
}

std::string missing_members(const std::vector<Member>& members, const Schema& given) {
  std::string names;
  for (const Member& member : members) names += ' ' + excerpt(member.name);
  const Schema schema = guessed_schema(members, given);
  const bool lacks_f = std::ranges::count(members, schema.first(Role::f), &Member::name) == 0;
  if (lacks_f && std::ranges::count(members, "[{", &Member::value) > 0) {
    return "found lists of objects; put each operation on its own line: jq -c '.[][]' FILE";
  }
  return fmt::format("it lacks {}, and has{}; --field {}",
                     lacks_f ? "an \"f\" (the function)"
                             : "\"call\" and \"return\" (the times), or a \"type\" as in Jepsen",
                     names.empty() ? " no names" : names,
                     lacks_f ? "f=NAME names it"
                             : "call=NAME,return=NAME names them, or --field type=NAME with --type "
                               "invoke=WORD,return=WORD");
}

}  // namespace faultline
