// A JSON file that people write, read as a whole: everything that is wrong in it is noted, with its
// place, instead of the first thing alone. Comments, trailing commas and a byte-order mark are
// allowed. Includes JSON: for the sources that read descriptions only. One thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::folder {

// What is wrong in a document that is JSON.
class Problems {
 public:
  // `path` is of a place, "/client/http". A field's line is that of its name.
  void put(const std::string& path, int line) { lines_.emplace(path, line); }
  void add(const std::string& path, std::string_view why);
  bool empty() const { return all_.empty(); }
  // In the order of the lines: "line 3, /client/http: expected ...".
  std::string text() const;

 private:
  friend class Place;

  std::set<const Json*> filled_;  // the values whose placeholders are filled in
  std::map<std::string, int> lines_;
  std::multimap<int, std::string> all_;
};

// Notes where everything stands, and names that an object has twice. Error: what is no JSON, "line
// 3, column 5: ...".
Result<Json> parse_relaxed(std::string text, Problems& problems);

// A value in a document. Refers to both the document and the problems.
class Place {
 public:
  Place(const Json& value, Problems& problems) : Place(value, "", problems) {}

  const Json& value() const { return *value_; }
  const std::string& path() const { return path_; }
  void refuse(std::string_view why) const;  // notes a problem
  Place at(const std::string& name) const;  // must exist
  Place at(std::size_t index) const;
  // Notes that the placeholders in this value, and in all of its parts, are filled in.
  void mark_placeholders_filled() const { problems_->filled_.insert(value_); }
  bool has_placeholders_filled() const { return problems_->filled_.contains(value_); }

  // Each refuses what is something else, and then returns nothing.
  std::optional<std::string> text(std::string_view expected) const;  // and it is not empty
  std::optional<std::int64_t> whole(std::int64_t least, std::int64_t most) const;
  std::optional<bool> flag() const;
  // Every item of a list that is not empty.
  std::vector<Place> items(std::string_view expected) const;
  std::vector<std::string> texts(std::string_view expected) const;

 private:
  Place(const Json& value, std::string path, Problems& problems)
      : value_(&value), path_(std::move(path)), problems_(&problems) {}

  const Json* value_;
  std::string path_;
  Problems* problems_;
};

// The fields of an object; what is no object is refused, and then has none.
class Fields {
 public:
  Fields(const Place& place, std::string_view expected);

  std::optional<Place> find(const std::string& name);
  // Refuses the object if there is none of that name.
  std::optional<Place> need(const std::string& name, std::string_view what);
  // Of any name. Nothing is unknown then.
  std::vector<std::pair<std::string, Place>> all();
  // Refuses every field that nobody asked for, with what may have been meant. To be called last.
  void refuse_unknown() const;

 private:
  Place place_;
  bool is_object_;
  std::vector<std::string> known_;
};

}  // namespace faultline::folder
