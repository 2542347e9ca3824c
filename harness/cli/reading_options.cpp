#include "harness/cli/reading_options.hpp"

#include <utility>

#include "harness/core/errors.hpp"

namespace faultline::cli {

void ReadingOptions::add_to(Command& command) {
  const auto add = [&](const char* option, auto& variable, const char* value, const char* doc) {
    command.add_value(option, variable, value, doc).group = "Reading (default: guessed)";
  };
  add("--field", fields_, "ROLE=NAME,...",
      "which field is the f, process, key, value, args, expected, new, result, type, outcome, "
      "error, call, return, duration, time, index or id, or is ignored");
  add("--function", functions_, "FUNCTION=NAME,...",
      "what the file calls a function of the models, such as read=fetch");
  add("--type", types_, "TYPE=WORD,...",
      "what the file calls invoke, return, ok, fail or info, such as invoke=sent");
  add("--columns", columns_, "NAME,...", "the columns of a table that has no header");
  add("--time-unit", time_unit_, "UNIT",
      "ns, us, ms or s; two, such as s,ms, if returns or durations have another unit than calls");
  add("--keys", keys_, "WHERE",
      "where keys are: in-values (like --independent), or in-fields (values are never split)");
  add("--nil-reads", nil_reads_, "MEANING",
      "absent: a read of nil found nothing; ignored: it says nothing, as in Jepsen");
  add("--written-value", written_value_, "WHICH",
      "invoked or completed: the value that a write wrote, if its two events differ");
  add("--returned", returned_, "STATE",
      "which state increments, writes and deletes return: the one before, the one after, or "
      "ignored");
  add("--unclear-ends", unclear_ends_, "MEANING",
      "what an unknown error or a field such as ok:false means: info (the outcome is unknown), or "
      "answer (it is a result, such as not found)");
  add("--operations", operations_, "HOW",
      "literal: values stay as they are, as for a model of your own; versioned: each put names the "
      "version that it expects");
}

Schema ReadingOptions::given() const {
  SchemaOptions options;
  for (const std::string& field : fields_) options.emplace_back("--field", field);
  for (const std::string& name : functions_) options.emplace_back("--function", name);
  for (const std::string& word : types_) options.emplace_back("--type", word);
  if (keys_) options.emplace_back("--keys", *keys_);
  if (columns_) options.emplace_back("--columns", *columns_);
  if (time_unit_) options.emplace_back("--time-unit", *time_unit_);
  if (nil_reads_) options.emplace_back("--nil-reads", *nil_reads_);
  if (written_value_) options.emplace_back("--written-value", *written_value_);
  if (returned_) options.emplace_back("--returned", *returned_);
  if (unclear_ends_) options.emplace_back("--unclear-ends", *unclear_ends_);
  if (operations_) options.emplace_back("--operations", *operations_);
  Result<Schema> schema = schema_of(options);
  if (!schema) throw UsageError(schema.error().message);
  return std::move(*schema);
}

}  // namespace faultline::cli
