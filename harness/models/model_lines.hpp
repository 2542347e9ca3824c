// The lines of a user's model, wherever they come from. One thread at a time.
#pragma once

#include <chrono>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

namespace faultline {

// The model cannot be asked, or its answer makes no sense. The text continues "the model ...".
class ModelError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class ModelLines {
 public:
  virtual ~ModelLines() = default;
  // Returns the line with which the model begins. It is asked for before each history, so a program
  // that has failed after that line is started again. Both functions throw ModelError.
  virtual std::string first_line() = 0;
  virtual std::string answer(const std::string& question) = 0;
};

// The program is started when it is first asked. It ends with this object, or with our process.
std::unique_ptr<ModelLines> lines_of_program(
    std::vector<std::string> command, std::chrono::seconds patience = std::chrono::seconds(20));

// Returns the command that the value of --model stands for, or no word if the value is only a name.
std::vector<std::string> command_of_model(const std::string& typed);

}  // namespace faultline
