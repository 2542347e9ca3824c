// This is the guide for an object that consists of cells, such as the registers of a multi-register
// or the elements of a set. A fact says that one cell holds one value. An operation is legal where
// the facts that it needs hold, and then the facts that it makes hold. Values may repeat.
#pragma once

#include <memory>

#include "checkers/guided/guide.hpp"

namespace faultline::guided {

struct Cells {
  // No fact is in a list twice, and an operation makes at most one fact of each cell.
  struct Access {
    std::vector<std::uint32_t> needs;
    std::vector<std::uint32_t> makes;
    bool illegal = false;  // It contradicts itself.
  };

  std::vector<Access> ops;             // There is one for each operation of the object.
  std::vector<std::uint32_t> cell_of;  // Each fact has its cell here.
  std::vector<std::uint32_t> holds;    // Each cell has its initial fact here.
};

// Operations with equal calls must have equal accesses, unless they make nothing.
std::unique_ptr<Guide> guide_through(const ObjectHistory& object, Cells cells);

}  // namespace faultline::guided
