// OperationList: reads the calls and values of an API that a user has listed by hand.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "harness/api/api.hpp"
#include "targets/engine/folder/checked_json.hpp"

namespace faultline::folder {

class OperationList {
 public:
  // All that it reads is added to `api`, which must outlive it.
  OperationList(api::Api& api, const std::optional<Place>& pools);

  void read_operations(const Place& place);
  api::ShapeId read_value(const Place& place);

 private:
  api::Shape shape_of(const Place& place);
  std::optional<api::Shape> shape_of_word(Fields& fields);
  api::Shape choice_of(const Place& list);
  std::vector<api::ShapeId> read_values(const Place& list);
  api::HttpRoute read_route(const Place& place, api::ShapeId arguments) const;

  api::Api& api_;
  std::map<std::string, api::ShapeId> pools_;
};

}  // namespace faultline::folder
