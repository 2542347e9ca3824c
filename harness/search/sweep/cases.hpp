// Makes the cases of a sweep from its surveys, and puts them in order. Pure functions, so every
// shard and every resumed sweep gets the same list.
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/search/sweep/treatments.hpp"

namespace faultline::sweep {

// A Survey is a scenario that has passed without a strike, with the sites that it has reached.
struct Survey {
  TestPlan plan;
  std::vector<Site> sites;
  std::vector<Treatment> treatments;
  std::size_t position = 0;  // among the runs of its sweep

  // Returns whether --avoid names the file of the point.
  bool avoids(std::string_view point) const;
};

struct Case {
  const Survey* survey = nullptr;
  const Site* site = nullptr;
  const Treatment* treatment = nullptr;
};

// Returns the name of a point's class. It lacks the callers of a Go program, all but the first word
// of a message, the word "starting", the numbers of folders, and the parts of a path that look
// random. All places in the code are one class.
std::string class_of(std::string_view point);

// Returns the classes of the surveys whose calls change a file that holds state of the node.
std::set<std::string> classes_of_state(std::span<const Survey> surveys);

// Returns a text that is the same for plans that run the same programs with the same settings.
std::string system_of(const TestPlan& plan);

// Returns the cases in the order in which they are to be tried. They point into the surveys. A site
// counts once if several steps reach it in the same role and situation. Every class has one case
// before any has a second, and the faults take turns in that first round.
// See omissions.hpp for the visits that get no case here.
std::vector<Case> cases_of(std::span<const Survey> surveys);

}  // namespace faultline::sweep
