// FailureStory: the few steps that led to the first finding of a run, and the state of each node
// at each of them. The page, the terminal and the summary of a CI job all show this one value;
// harness/report/content/story makes it. A plain value whose texts are printable and have one line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/time.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

struct FailureStory {
  enum class Kind : std::uint8_t { fault, heal, leader, operation, event, failure, message };
  // A node that is in several conditions is shown in the last one of this list.
  enum class Condition : std::uint8_t { well, disturbed, cut, paused, down };
  struct State {
    Condition condition = Condition::well;
    bool leads = false;
  };
  struct Step {
    Time at = 0;
    Kind kind = Kind::fault;
    std::string text = {};                // "isolate n2 (the leader)"
    std::string label = {};               // This stands in the picture: "isolated".
    std::vector<std::string> lanes =
        {};  // These have the label. A message goes from the first to the second.
    std::string detail = {};
    std::string evidence = {};  // `explain` has shown by these counts that the step is needed.
    Time began = kNever;        // An operation is told when it ends, and was invoked at this time.
    std::size_t left_out = 0;   // So many steps before this one are not told.
    std::vector<State> before = {};  // Both have one state for each lane of the story.
    std::vector<State> after = {};
    bool is_answered_there = false;  // The lane of an operation is not just that of its client.
  };

  std::string title;               // "n2 crashed"
  std::vector<std::string> lanes;  // These are nodes, and "clients" if those have no own nodes.
  std::vector<Step> steps;         // They are in order of time.
};

std::string_view to_string(FailureStory::Condition condition);
Json to_json(const FailureStory& story);
// Returns the title and the numbered steps. A long detail gets a line of its own.
std::string story_text(const FailureStory& story);
// Returns that text of a stored run. It is empty if the run has none, or `run` is empty.
std::string stored_story(const std::filesystem::path& run);

}  // namespace faultline
