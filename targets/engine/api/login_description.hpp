// Reads the fields of `api` that say how calls get their credentials.
#pragma once

#include "targets/engine/api/api_description.hpp"

namespace faultline::folder {

// Reads 'headers', 'token' and 'login'. The calls and their 'arguments' are known already, and none
// has been left out yet.
void read_credentials(Fields& fields, const DescriptionParts& parts, ApiDescription& api);

// Looks for a login among the calls, unless the user has given credentials.
void find_login(ApiDescription& api);

// Refuses each {secret:NAME} in the texts of this value that nothing takes.
void check_secrets(const Place& place, const DescriptionParts& parts);

}  // namespace faultline::folder
