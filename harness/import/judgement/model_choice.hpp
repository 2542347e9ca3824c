// Which model a recorded history is of, if nobody said: told from its functions and values. Pure
// functions.
#pragma once

#include <string>
#include <vector>

#include "checkers/model.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline {

std::vector<std::string_view> names_of_models();

// The first model that knows all functions of the history and can have its values. Throws
// UsageError if there is none; `file` is for the message.
const Model& fitting_model(const std::string& file, const RecordedHistory& history);

// Returns whether the history is of the model versioned-kv: it was read as such, or each put has a
// value [version value] and returns the next version.
bool is_of_versioned_puts(const RecordedHistory& history);

// Throws UsageError if the versions of a versioned-register are far more than its updates can have
// made, so that they are none of this object's. (One that is skipped is a fault: an update was
// carried out twice.)
void require_versions_of_objects(const std::string& file, const RecordedHistory& history);

// Other models that people mean by the same functions. A history that only one of these allows is
// no proof of a fault unless the model was named.
std::vector<const Model*> others_meant(const Model& model);

// Returns a note that says on what an uncertain choice rests, and how to choose another model.
// Empty: the choice is certain.
std::string note_on_choice(const Model& model);

}  // namespace faultline
