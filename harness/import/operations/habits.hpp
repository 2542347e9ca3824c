// Habits: how a recorder uses its flags and wraps its results, as a look ahead at its records
// shows. No single record tells that: "committed":false says nothing about a read if no read is
// ever committed. A plain value; any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/import/operations/outcomes.hpp"
#include "harness/import/records/records.hpp"

namespace faultline::formats {

struct Parts;

// A result that names its own kind: {"Ok":4}, ["ok",4] or {"type":"ok","data":4}.
struct Variant {
  std::string_view form;  // "{", "[", or the name of the member that has the tag
  std::string_view tag;
  std::string_view content_name = {};
  const Edn* content = nullptr;
};
std::optional<Variant> variant_in(const Edn& result);

// Says what a flag that is false tells about the operations of one function.
enum class Bearing : std::uint8_t {
  none,      // the recorder does not fill it in for them
  doubtful,  // it probably does not
  counts,
};

class Habits {
 public:
  // Reads the first records, and goes on as long as a flag seems to be unused by some function.
  Habits(const Records& records, const Schema& schema);

  bool has_flags() const { return !flags_.empty(); }
  Bearing bearing_of(std::string_view flag, Symbol f) const;
  // Returns a flag that the record lacks, though others of its function have it and it is never
  // false, as with Go's omitempty. Returns an empty text if there is none.
  std::string_view omitted_flag(const Parts& parts, Symbol f) const;
  // Returns the flags with unknown names that look like marks of trouble: they are true for at most
  // half of the operations of some function.
  std::vector<std::string> rare_flags() const;

  // Returns whether the variant is the one in which all functions return their answers.
  bool is_success(const Variant& variant) const;
  // Returns whether there is such a variant with this form, so that other tags are no answers.
  bool wraps_in(std::string_view form) const { return success_ && success_->form == form; }

 private:
  struct FlagUse {
    std::string name;
    Symbol f;
    unsigned traits = 0;
    std::size_t trues = 0;
    std::size_t falses = 0;
    std::size_t answers = 0;  // reads that returned a value although it was false
    Bearing bearing = Bearing::counts;
  };
  struct VariantUse {
    std::string form, tag, content_name;
    bool ends_changes = false;
    bool has_answers = false;
    bool is_odd = false;  // its content may be an error, or a remark beside the answer
  };

  void see_flags(const Edn& map, const Schema& schema, Symbol f, bool has_answer);
  void see_result(const Edn& result, unsigned traits);
  Bearing decide(const FlagUse& use) const;
  bool decide_flags();
  void choose_success();

  std::vector<FlagUse> flags_;
  std::map<std::uint16_t, std::size_t> counts_;  // of operations, by the id of their function
  std::vector<VariantUse> variants_;
  std::optional<VariantUse> success_;
  bool has_bare_results_ = false;
  bool has_answers_ = false;
};

}  // namespace faultline::formats
