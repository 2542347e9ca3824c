// Accesses: the places before loads and stores of memory that threads may share. A large program
// has millions, so those of a function are found only when they are asked for. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/environments/virtual/code/places.hpp"

namespace faultline::virtual_time {

class Accesses {
 public:
  // The arguments must outlive it. An address that has one of the `others` keeps that place.
  Accesses(const ProgramFile& file, const std::vector<Function>& functions, const Places& others);

  // Returns all accesses of a small program, and those of random functions of a large one. Half
  // of the samples have only stores.
  std::vector<const Place*> sample(Rng rng);
  // Returns the places whose names begin with these words.
  std::vector<const Place*> named(std::string_view pattern);
  // Returns null unless one of the two above has returned a place at this address.
  const Place* at(std::uint64_t address) const;

 private:
  // Overloads and instances of a template have one name.
  struct Namesakes {
    std::vector<const Function*> functions;  // These have not been searched yet.
    std::vector<const Place*> places;
  };
  const std::vector<const Place*>& places_of(const std::string& name, Namesakes& namesakes);

  const ProgramFile& file_;
  const Places& others_;
  std::map<std::string, Namesakes, std::less<>> by_name_;
  std::map<std::uint64_t, Place> found_;
  std::uint64_t own_bytes_ = 0;
  std::uint64_t library_bytes_ = 0;
};

}  // namespace faultline::virtual_time
