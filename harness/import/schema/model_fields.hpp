// What a history for a user's model needs besides the fields that the user has named. Pure
// functions.
#pragma once

#include <string_view>

#include "harness/store/schema.hpp"

namespace faultline {

// Adds the roles of Porcupine's Event if the text is a list of those, and the user has named none.
Schema with_porcupines_events(std::string_view text, const Schema& given);

// A model may be given an operation's client or times, which the readers need as well. So this
// gives the model copies of the fields that have such names.
Schema with_shared_fields(Schema given);

}  // namespace faultline
