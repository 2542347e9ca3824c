#include "harness/cli/model_option.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/import/judgement/model_choice.hpp"
#include "harness/json/long_numbers.hpp"
#include "harness/plan/flag_values.hpp"

namespace faultline::cli {
namespace {

bool has_owners(OwnModel& model) {
  try {
    return model.introduce().has_owners;
  } catch (const ModelError&) {
    return false;  // The check reports it.
  }
}

}  // namespace

std::shared_ptr<OwnModel> model_of_program(const std::string& typed) {
  std::vector<std::string> command = command_of_model(typed);
  if (command.empty()) {
    throw UsageError(
        fmt::format("--model {}: there is no such model; there are: {}, and for transactions "
                    "list-append and rw-register; or name a program of your own",
                    typed.empty() ? "''" : printable(typed), fmt::join(names_of_models(), ", ")));
  }
  return std::make_shared<OwnModel>(typed, lines_of_program(std::move(command)));
}

WorkloadChecker checker_of_program(const std::string& typed,
                                   const std::optional<std::string>& initial, OwnCheck how) {
  const std::shared_ptr<OwnModel> model = model_of_program(typed);
  if (initial) {
    const Json json = Json::parse(*initial == "nil" ? "null" : *initial, nullptr, false);
    how.initial = json.is_discarded() ? std::nullopt : any_value(json, *initial);
    if (!how.initial) refuse("--initial", *initial, "a state of your model, as JSON");
  }
  return {.name = model->name(),
          .make_checker = [model, how] { return make_own_checker(model, how); },
          .object = kObjectOfOwnModel,
          .of_clients = has_owners(*model)};
}

}  // namespace faultline::cli
