#include "harness/import/judgement/rereader.hpp"

#include <algorithm>
#include <string_view>

namespace faultline {

Rereader::Rereader(const std::string& file, const RecordedHistory& history, const HowToJudge& how)
    : file_(file),
      known_(history.schema),
      unknown_(history.schema.names(Role::unknown)),
      options_{.independent = how.independent, .given = how.given} {
  // Another name for a field does not change who recorded the file.
  options_.given.nil_reads = history.nil_read_unconstrained ? NilReads::ignored : NilReads::absent;
}

std::span<const std::string> Rereader::candidates(Role role, std::size_t most) const {
  return std::span(unknown_).first(options_.given.has(role) ? 0 : std::min(most, unknown_.size()));
}

Schema Rereader::stated(const std::string& name, Role role) const {
  Schema schema;
  if (role != Role::key) {
    for (const std::string& other : known_.names(role)) schema = schema.with(other, role);
  }
  return schema.with(name, role);
}

ReadOptions Rereader::options_with(const std::string& name, Role role) const {
  ReadOptions options = options_;
  const Schema more = stated(name, role);
  for (const Field& field : more.fields) options.given = options.given.with(field.name, role);
  return options;
}

Result<RecordedHistory> Rereader::whole(const std::string& name, Role role) const {
  return read_history(file_, options_with(name, role));
}

Result<RecordedHistory> Rereader::beginning(const std::string& name, Role role) const {
  constexpr std::size_t kLookAt = 1 << 20;
  const Result<Source> source = Source::open(file_);
  if (!source) return whole(name, role);  // a folder
  std::string_view text = source->text();
  if (text.size() > kLookAt) text = text.substr(0, text.rfind('\n', kLookAt) + 1);
  ReadOptions options = options_with(name, role);
  options.is_part = true;
  return read_history(Source::of_text(source->name(), std::string(text)), options);
}

}  // namespace faultline
