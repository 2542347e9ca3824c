#include "harness/environments/virtual/code/function_names.hpp"

#include <cxxabi.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdlib>
#include <initializer_list>
#include <memory>

namespace faultline::virtual_time {
namespace {

using Words = std::initializer_list<std::string_view>;

bool begins_with_any(std::string_view name, Words words) {
  return std::ranges::any_of(words,
                             [name](std::string_view word) { return name.starts_with(word); });
}

bool contains_any(std::string_view name, Words words) {
  return std::ranges::any_of(
      words, [name](std::string_view word) { return name.find(word) != std::string_view::npos; });
}

bool is_any(std::string_view name, Words words) {
  return std::ranges::find(words, name) != words.end();
}

// Leaves out what stands between these pairs of brackets.
std::string outside_of(std::string_view text, std::string_view opening, std::string_view closing) {
  std::string kept;
  int depth = 0;
  for (const char c : text) {
    if (opening.find(c) != std::string_view::npos) ++depth;
    if (depth == 0) kept += c;
    if (depth > 0 && closing.find(c) != std::string_view::npos) --depth;
  }
  return kept;
}

// Names go into histories, so they are short and printable.
std::string as_word(std::string name) {
  constexpr std::size_t kMaxName = 120;
  name.resize(std::min(name.size(), kMaxName));
  std::ranges::replace_if(
      name, [](char c) { return c <= ' ' || c > '~'; }, '_');
  return name;
}

// "_$LT$kv..Store$u20$as$u20$Drop$GT$" becomes "kv::Store".
void append_rust_part(std::string_view part, std::string& name) {
  if (part.starts_with("_$u7b$")) part = "{closure}";
  if (part.starts_with("_$LT$")) part.remove_prefix(5);
  part = part.substr(0, part.find('$'));
  if (!name.empty() && !part.empty()) name += "::";
  for (const char c : part) name += c == '.' ? ':' : c;
}

// Both of Rust's manglings put its length before each part of a path. In the newer one, "s" and "B"
// begin numbers that end with "_".
std::string rust_name(std::string_view rest, bool is_new) {
  std::string name;
  while (!rest.empty()) {
    std::size_t length = 0;
    const char* const end = std::from_chars(rest.data(), rest.data() + rest.size(), length).ptr;
    if (length == 0 || rest.front() == '0') {
      const bool is_number = rest.front() == 's' || rest.front() == 'B';
      rest.remove_prefix(is_number ? std::min(rest.find('_'), rest.size() - 1) + 1 : 1);
      continue;
    }
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
    if (is_new && rest.starts_with('_')) rest.remove_prefix(1);
    append_rust_part(rest.substr(0, length), name);
    rest.remove_prefix(std::min(length, rest.size()));
  }
  return name;
}

std::string cxx_name(const std::string& symbol) {
  const std::unique_ptr<char, void (*)(void*)> whole(
      abi::__cxa_demangle(symbol.c_str(), nullptr, nullptr, nullptr), std::free);
  if (!whole) return symbol;
  std::string name = outside_of(whole.get(), "<([", ">)]");
  // The last of these is what remains of an anonymous namespace.
  for (const std::string_view needless : {" const", " &&", " &", "::::"}) {
    for (std::size_t at = name.find(needless); at != std::string::npos; at = name.find(needless)) {
      name.erase(at, needless.front() == ':' ? 2 : needless.size());
    }
  }
  name.erase(0, name.rfind(' ') + 1);  // A template has its return type first.
  return name.erase(0, name.find_first_not_of(':'));
}

}  // namespace

std::string plain_name(std::string_view symbol) {
  constexpr std::size_t kRustHash = 20;  // "17h", 16 digits and "E"
  symbol = symbol.substr(0, std::min(symbol.find(".llvm."), symbol.find('@')));
  const std::size_t hash = symbol.size() - std::min(symbol.size(), kRustHash);
  if (symbol.starts_with("_ZN") && symbol.ends_with('E') &&
      symbol.substr(hash).starts_with("17h")) {
    return as_word(rust_name(symbol.substr(0, hash), false));
  }
  const std::string stem(symbol.substr(0, symbol.find('.')));
  if (stem.starts_with("_RN") || stem.starts_with("_RI")) return as_word(rust_name(stem, true));
  return as_word(stem.starts_with("_Z") ? cxx_name(stem) : stem);
}

std::string plain_go_name(std::string_view symbol) {
  symbol.remove_prefix(symbol.rfind('/', symbol.find('[')) + 1);
  const bool is_generic = symbol.find('[') != std::string_view::npos;
  return as_word(is_generic ? outside_of(symbol, "[", "]") : std::string(symbol));
}

bool is_library_function(std::string_view plain) {
  return plain == "_start" ||
         begins_with_any(plain, {"std::", "core::", "alloc::", "__", "Py", "_Py"});
}

bool is_go_library_function(std::string_view symbol) {
  const std::size_t end = symbol.find_first_of("./:");
  if (end == std::string_view::npos || symbol[end] == ':') return true;  // assembly, or generated
  if (begins_with_any(symbol, {"_Z", "__"})) return true;  // The race detector is written in C++.
  if (begins_with_any(symbol, {"go/", "golang.org/", "google.golang.org/", "go.uber.org/",
                               "go.opentelemetry.io/", "github.com/prometheus/",
                               "github.com/golang/", "github.com/gogo/"}))
    return true;
  return is_any(
      symbol.substr(0, end),
      {"archive",  "bufio", "bytes",   "cmp",      "compress", "container", "context", "crypto",
       "database", "debug", "embed",   "encoding", "errors",   "expvar",    "flag",    "fmt",
       "hash",     "html",  "image",   "internal", "io",       "iter",      "log",     "maps",
       "math",     "mime",  "net",     "os",       "path",     "reflect",   "regexp",  "runtime",
       "slices",   "sort",  "strconv", "strings",  "sync",     "syscall",   "testing", "text",
       "time",     "type",  "unicode", "unique",   "vendor",   "weak"});
}

bool is_sanitizer_function(std::string_view plain) {
  return begins_with_any(plain, {"__sanitizer", "__asan", "__lsan", "__msan", "__tsan", "__ubsan",
                                 "__intercept", "___intercept"});
}

bool is_system_library(std::string_view path) {
  path.remove_prefix(path.rfind('/') + 1);
  return is_any(path.substr(0, path.find_first_of(".-")),
                {"ld",        "libc",       "libm",        "libdl",       "librt",     "libpthread",
                 "libgcc_s",  "libstdc++",  "libc++",      "libssl",      "libcrypto", "libgcrypt",
                 "libgnutls", "libz",       "libjemalloc", "libtcmalloc", "libasan",   "libtsan",
                 "libjvm",    "libcoreclr", "libclrjit",   "liblsan"});
}

CallRole role_of(std::string_view plain) {
  if (is_any(plain, {"read", "write", "writev", "pwrite", "pwrite64", "recv", "recvfrom", "recvmsg",
                     "send", "sendto", "sendmsg", "fsync", "fdatasync", "rename", "accept",
                     "accept4", "poll", "select", "epoll_wait"})) {
    return CallRole::transfers;
  }
  std::string name(plain);
  for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  const std::string_view last = std::string_view(name).substr(name.rfind(':') + 1);
  if (contains_any(last, {"init", "destroy", "attr", "block", "clock_", "unlocked"}))
    return CallRole::none;
  if (contains_any(last, {"unlock", "lockrelease", "release_lock"})) return CallRole::releases;
  if ((last.ends_with("lock") && !last.ends_with("clock")) ||
      contains_any(last, {"lockacquire", "acquire_lock"}))
    return CallRole::acquires;
  return contains_any(name, {"_cond_", "cnd_", "condition_variable::", "condvar::", "sem_",
                             "pthread_create", "pthread_join", "start_thread", "__tsan_atomic"})
             ? CallRole::synchronizes
             : CallRole::none;
}

CallRole role_in_go(std::string_view plain) {
  if (plain.starts_with("sync.")) {
    // The fast path of a mutex is inlined, and is found by its atomic instruction.
    if (plain.ends_with("Slow") || plain.starts_with("sync.(*Pool)")) return CallRole::none;
    if (plain.ends_with("Unlock")) return CallRole::releases;
    return plain.ends_with("Lock") ? CallRole::acquires : CallRole::synchronizes;
  }
  if (begins_with_any(plain, {"os.(*File).", "os.Rename", "time.Sleep"}))
    return CallRole::transfers;
  return begins_with_any(plain, {"runtime.chansend", "runtime.chanrecv", "runtime.closechan",
                                 "runtime.select", "runtime.newproc", "atomic."})
             ? CallRole::synchronizes
             : CallRole::none;
}

}  // namespace faultline::virtual_time
