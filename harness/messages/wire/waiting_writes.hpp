// WaitingWrites: watches the writes of one side while its bytes complete no message, and decides
// whether they are pieces of one message or several messages that we have misread. One thread.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::messages {

class WaitingWrites {
 public:
  // Call this for each write that leaves bytes waiting.
  void see_write(std::string_view bytes);
  void see_other_side() { is_answered_ = true; }
  // Forgets all writes, because the side has completed a message.
  void see_message() {
    *this = {};
    has_message_ = true;
  }

  // Returns why the writes are more than one message, or an empty text.
  std::string evidence() const;

 private:
  std::size_t writes_ = 0;
  std::size_t turns_ = 0;  // These writes came after the other side had answered an earlier one.
  std::size_t alike_ = 0;  // These writes began like an earlier one.
  std::vector<std::string> starts_;
  bool was_short_ = false;
  bool is_answered_ = false;
  bool has_message_ = false;
};

}  // namespace faultline::messages
