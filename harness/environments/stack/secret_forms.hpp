// Recognizes secrets by the names and the notations that they come with. `Secrets` collects and
// replaces them. Nothing here blocks.
#pragma once

#include <string>
#include <vector>

namespace faultline::stack {

// Returns whether the whole value of a variable or option is a secret. That holds for DB_PASSWORD,
// AWS_ACCESS_KEY_ID and SECRET_KEY_BASE, but not for DB_PASSWORD_FILE, KEY_SERIALIZER, sort-key,
// TOKEN_LIFETIME=3600 or ALLOW_EMPTY_PASSWORD=yes.
bool looks_secret(const std::string& name, const std::string& value);

// Returns the secrets in URLs, in "host=db password=secret" and in "Authorization: Bearer secret".
std::vector<std::string> passwords_in(const std::string& value);

struct ArgumentValue {
  std::string name;  // It is judged like the name of a variable.
  std::string value;
  std::string lead = {};  // If the command does not spell the name, this precedes the value: "-p".
};

// Returns all values that may be or contain a secret. It reads "--password=X", "--token X",
// "--env=API_KEY=X", "X-Api-Key: X", "-u user:X" and "sshpass -p X", also within a script.
std::vector<ArgumentValue> values_in_arguments(const std::vector<std::string>& arguments);

}  // namespace faultline::stack
