// Says what the names of functions and libraries mean. Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace faultline::virtual_time {

// Returns the name of a symbol of C, C++ or Rust as one word that survives a rebuild: it has no
// parameters, template arguments or hashes. "_ZN5Store3addEi.cold" becomes "Store::add".
std::string plain_name(std::string_view symbol);
// Does the same for Go: "example.com/kv/store.(*Store).add" becomes "store.(*Store).add".
std::string plain_go_name(std::string_view symbol);

// These return whether code belongs to a language or to a library that most programs have.
bool is_library_function(std::string_view plain);
bool is_go_library_function(std::string_view symbol);
bool is_sanitizer_function(std::string_view plain);
bool is_system_library(std::string_view path);

// What a call of a function means to other threads.
enum class CallRole : std::uint8_t {
  none,
  acquires,      // It takes a lock.
  releases,      // It releases one.
  synchronizes,  // It uses a channel, a condition or an atomic value, or it starts a thread.
  transfers      // It reads, writes or waits in the kernel.
};
CallRole role_of(std::string_view plain);
CallRole role_in_go(std::string_view plain);

}  // namespace faultline::virtual_time
