// NamedSwap: what a cas was given in members of their own, {"expected":1,"new":2} or old and new,
// as the value [1 2]. One thread; the fields must outlive it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "harness/core/value.hpp"
#include "harness/store/schema.hpp"

namespace faultline::formats {

class NamedSwap {
 public:
  // Returns whether the field may be a part, by its role or by its name.
  static bool may_be(const Field& field);
  // Of two that may be the same part, the better one counts.
  void see(std::string_view name, Value value);
  void see(Field& field, Value value);

  // Returns the value, and gives the fields that it is made of their roles. Returns nullopt if a
  // part is missing.
  std::optional<Value> take();

 private:
  struct Part {
    std::size_t place = SIZE_MAX;  // the best is the first
    Value value;
    Field* field = nullptr;
  };
  Part* part_for(std::string_view name);

  Part expected_;
  Part made_;
};

}  // namespace faultline::formats
