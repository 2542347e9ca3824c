#include "harness/environments/virtual/command/command_variables.hpp"

#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <set>
#include <sstream>

#include "harness/environments/stack/secrets.hpp"

namespace faultline::virtual_time {

// A shell changes some variables from one command to the next, which would change the run.
std::string variables_to_store() {
  std::set<std::string> all;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string variable = *entry;
    const std::string name = variable.substr(0, variable.find('='));
    const bool is_left_out =
        name == "_" || name == "OLDPWD" || name == "SHLVL" || name == "FAULTLINE_COMMAND";
    if (is_left_out || name == variable) continue;
    const bool is_secret =
        name != "PWD" && stack::has_secret(name, variable.substr(name.size() + 1));
    all.insert(is_secret ? name : variable);
  }
  std::string text;
  for (const std::string& variable : all) text += variable + '\0';
  return text;
}

std::vector<std::string> variables_from(const std::string& file) {
  std::ifstream stored(file);
  std::istringstream ours(variables_to_store());
  std::istream& text = stored ? static_cast<std::istream&>(stored) : ours;
  std::vector<std::string> all;
  for (std::string variable; std::getline(text, variable, '\0');) {
    if (variable.find('=') != std::string::npos) {
      all.push_back(variable);
    } else if (const char* const value = std::getenv(variable.c_str())) {
      all.push_back(variable + "=" + value);
    }
  }
  all.emplace_back("PYTHONFAULTHANDLER=1");  // Python then prints its stacks if it hangs.
  all.emplace_back("FAULTLINE_FILLER=");     // The supervisor pads the last variable.
  return all;
}

}  // namespace faultline::virtual_time
