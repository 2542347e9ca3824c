#include "harness/verdict/crashes/crash_form.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstring>

#include "harness/core/tools/trimmed.hpp"
#include "harness/verdict/crashes/library_frames.hpp"
#include "harness/verdict/crashes/tracebacks.hpp"

namespace faultline {
namespace {

struct Beginning {
  std::string_view text;
  CrashForm form;
};

constexpr CrashForm kFrames{CrashExtent::frames, CrashKind::failure};
constexpr CrashForm kParagraph{CrashExtent::paragraph, CrashKind::failure};
constexpr CrashForm kIndented{CrashExtent::indented, CrashKind::failure};
constexpr CrashForm kException{CrashExtent::indented, CrashKind::exception};
constexpr CrashForm kTraceback{CrashExtent::traceback, CrashKind::exception};
constexpr CrashForm kGivesUp{CrashExtent::term, CrashKind::giving_up};
constexpr CrashForm kMemoryFrames{CrashExtent::frames, CrashKind::failure, true};
constexpr CrashForm kMemoryLines{CrashExtent::indented, CrashKind::failure, true};

// The beginnings of the first line of a report.
constexpr std::array kBeginnings{
    Beginning{"panic: ", kFrames},                           // Go
    Beginning{"fatal error: ", kFrames},                     // Go's run time: concurrent map writes
    Beginning{"WARNING: DATA RACE", kMemoryFrames},          // go build -race
    Beginning{"SIGSEGV: segmentation", kFrames},             // Go, in code that is not Go
    Beginning{"SIGABRT: abort", kFrames},                    // the same
    Beginning{"WARNING: ThreadSanitizer: ", kMemoryFrames},  // C, C++, Rust
    Beginning{"terminate called ", kIndented},               // libstdc++
    Beginning{"libc++abi: terminating", kIndented},          //
    Beginning{"pure virtual method called", kMemoryLines},   // both
    Beginning{"Assertion failed: ", kIndented},              // musl, BSD
    Beginning{"*** stack smashing detected", kMemoryLines},
    Beginning{"*** buffer overflow detected", kMemoryLines},
    Beginning{"double free or corruption", kMemoryLines},  // glibc
    Beginning{"free(): ", kMemoryLines},                   // glibc
    Beginning{"malloc(): corrupted", kMemoryLines},
    Beginning{"malloc(): invalid", kMemoryLines},
    Beginning{"malloc(): unaligned", kMemoryLines},
    Beginning{"realloc(): invalid", kMemoryLines},
    Beginning{"munmap_chunk(): invalid", kMemoryLines},
    Beginning{"corrupted size vs. prev_size", kMemoryLines},
    Beginning{"corrupted double-linked list", kMemoryLines},
    Beginning{"fatal runtime error: ", kIndented},  // Rust
    Beginning{"Fatal Python error: ", kParagraph},
    Beginning{"# A fatal error has been detected by the Java Runtime", kFrames},
    Beginning{"{\"init terminating in do_boot\"", kGivesUp},  // Erlang
    Beginning{"{\"Kernel pid terminated\"", kGivesUp},        // the same
};

bool contains(std::string_view whole, std::string_view part) {
  return ::memmem(whole.data(), whole.size(), part.data(), part.size()) != nullptr;
}

// "store.c:12:7: runtime error: signed integer overflow", but not "panic: runtime error: ...".
bool is_of_undefined_behaviour(std::string_view line) {
  std::size_t at = line.find(": runtime error: ");
  if (at == std::string_view::npos) return false;
  for (int number = 0; number < 2; ++number) {  // the column, then the line
    const std::size_t colon = line.substr(0, at).find_last_not_of("0123456789");
    if (colon == std::string_view::npos || colon + 1 == at || line[colon] != ':') return false;
    at = colon;
  }
  return true;
}

// "==7==ERROR: AddressSanitizer: heap-use-after-free on address ...".
bool is_of_sanitizer(std::string_view line) {
  return line.starts_with("==") && contains(line, "Sanitizer: ") &&
         (contains(line, "==ERROR: ") || contains(line, "==WARNING: MemorySanitizer"));
}

// "server: log.c:12: append: Assertion `index > 0' failed."
bool is_of_assertion(std::string_view line) {
  return (contains(line, ": Assertion `") || contains(line, ": Assertion '")) &&
         contains(line, "' failed");
}

// Java's and Python's: 'Exception in thread "main" java.lang...', 'Exception in thread Thread-1:'.
const CrashForm* form_of_thread(std::string_view line) {
  constexpr std::string_view kThread = "Exception in thread ";
  if (line.starts_with("Exception: ") && contains(line, " thrown from the UncaughtException")) {
    return &kException;
  }
  if (!line.starts_with(kThread)) return nullptr;
  return line.substr(kThread.size()).starts_with('"') ? &kException : &kTraceback;
}

// Returns the function that a line of a stack trace names, or an empty text.
std::string_view function_in(std::string_view line, std::string_view next) {
  const std::string_view frame = trimmed(line);
  const auto name_after = [&](std::size_t begin) {
    return frame.substr(begin, frame.find_first_of(" (", begin) - begin);
  };
  const std::size_t in = frame.find(" in ");
  // Sanitizers print "#0 0x55 in apply log.c:7", and Python 'File "a.py", line 3, in apply'.
  const bool names_after_in = frame.starts_with('#') || frame.starts_with("File \"");
  if (names_after_in && in != std::string_view::npos) return name_after(in + 4);
  // Java and Node.js print "at Log.apply(Log.java:7)".
  const bool has_place = frame.ends_with(')') || frame.ends_with(") {");
  for (const std::string_view at : {"at async ", "at new ", "at "}) {
    if (is_indented(line) && frame.starts_with(at) && has_place) return name_after(at.size());
  }
  // Go prints "main.(*Log).apply(0xc0, 0x7)", and the place in the next line.
  if (!frame.ends_with(')') || !is_indented(next) || !contains(next, ".go:")) return "";
  return frame.substr(0, frame.rfind('('));
}

std::string_view line_after(const std::vector<std::string>& report, std::size_t line) {
  return line + 1 < report.size() ? std::string_view(report[line + 1]) : "";
}

// Returns "log.go:7" for "/src/log.go:7 +0x1d", and "a.py:3" for 'File "/src/a.py", line 3, in f'.
std::string source_line_in(std::string_view line) {
  const std::string_view separator = contains(line, "\", line ") ? "\", line " : ":";
  for (std::size_t end = line.find(separator); end != std::string_view::npos;
       end = line.find(separator, end + 1)) {
    std::string_view number = line.substr(end + separator.size());
    number = number.substr(0, number.find_first_not_of("0123456789"));
    std::string_view file = line.substr(0, end);
    file.remove_prefix(file.find_last_of("/ \t(\"") + 1);
    if (!number.empty() && contains(file, ".")) return std::string(file).append(":").append(number);
  }
  return "";
}

// Returns the innermost function if it belongs to the library of Python or Node.js.
std::string_view failed_library_function(const std::vector<std::string>& report) {
  std::string_view innermost;
  for (std::size_t i = 1; i < report.size(); ++i) {
    const std::string_view function = function_in(report[i], line_after(report, i));
    if (function.empty() || is_library_frame(function)) continue;
    innermost = is_in_library_file(report[i]) ? function : "";
    if (!trimmed(report[i]).starts_with("File ")) break;
  }
  return innermost;
}

// The term may begin in the second line: "Error in process <0.83.0> with exit value:".
bool has_unfinished_term(const std::vector<std::string>& report) {
  std::ptrdiff_t depth = 0;
  for (const std::string& line : report) {
    depth += std::ranges::count(line, '{') - std::ranges::count(line, '}');
  }
  return depth > 0 || (report.size() == 1 && !contains(report.front(), "{"));
}

}  // namespace

bool is_indented(std::string_view line) {
  return line.starts_with(' ') || line.starts_with('\t');
}

const CrashForm* crash_form(std::string_view line) {
  if (line.size() < 8) return nullptr;
  for (const Beginning& each : kBeginnings) {
    if (line[0] == each.text[0] && line.starts_with(each.text)) return &each.form;
  }
  if (line.starts_with("Exception")) return form_of_thread(line);
  if (is_of_sanitizer(line)) return &kMemoryFrames;
  if (contains(line, "http: panic serving ")) return &kFrames;  // Go's server caught it
  if (is_of_undefined_behaviour(line)) return &kMemoryLines;
  if (is_of_assertion(line)) return &kIndented;
  if (contains(line, "thread '") && contains(line, "' panicked at ")) return &kParagraph;
  if (contains(line, "thread '") && contains(line, ") panicked at ")) return &kParagraph;
  if (contains(line, ") UnhandledPromiseRejectionWarning: ")) return &kException;  // Node.js 14
  if (contains(line, "Error in process <")) return &kGivesUp;                      // Erlang
  return nullptr;
}

bool begins_sanitizer_report(std::string_view line) {
  if (!is_of_undefined_behaviour(line)) {
    return is_of_sanitizer(line) || line.starts_with("WARNING: ThreadSanitizer: ") ||
           line.starts_with("WARNING: DATA RACE");
  }
  // The tests of an interpreter print the same about its scripts: "a.lua:1:5: runtime error: ...".
  std::string_view file = line.substr(0, line.find(": runtime error: "));
  file = file.substr(0, file.find_last_not_of(":0123456789") + 1);
  const std::size_t dot = file.find_last_of("./");
  if (dot == std::string_view::npos || file[dot] == '/')
    return contains(file, "/include/");  // such as <optional>
  const std::string extension = std::string(file.substr(dot)) + ' ';
  return contains(".c .cc .cpp .cxx .C .h .hh .hpp .hxx .inc .inl .ipp .tcc .m .mm ", extension);
}

bool continues_report(CrashExtent extent, const std::vector<std::string>& report,
                      std::string_view line) {
  constexpr std::size_t kMaxLines = 2000;
  if (report.size() >= kMaxLines) return false;
  const auto is_in_paragraph = [line] {
    return !trimmed(line).empty() && crash_form(line) == nullptr;
  };
  switch (extent) {
    case CrashExtent::indented: return is_indented(line) || line.starts_with("Caused by: ");
    case CrashExtent::paragraph: return is_in_paragraph();
    case CrashExtent::traceback: return continues_traceback(report, line);
    case CrashExtent::frames: return true;
    case CrashExtent::term: return is_in_paragraph() && has_unfinished_term(report);
  }
  return false;
}

bool ends_node_js_exception(std::string_view line) {
  constexpr std::string_view kEnd = "Node.js v";
  return line.starts_with(kEnd) && line.size() > kEnd.size() && line[kEnd.size()] >= '0' &&
         line[kEnd.size()] <= '9' && line.find(' ', kEnd.size()) == std::string_view::npos;
}

std::string headline_of(const std::vector<std::string>& report) {
  if (report.empty()) return "";
  std::string line(trimmed(report.front()));
  const auto at = [&](std::size_t i) {
    return i < report.size() ? trimmed(report[i]) : std::string_view();
  };
  if (const std::size_t panic = line.find("http: panic"); panic != std::string_view::npos)
    line.erase(0, panic);
  if (line == "WARNING: DATA RACE") {
    std::size_t function = 2;  // the first one that is not of Go itself; its place follows each
    while (at(function).starts_with("runtime.")) function += 2;
    return at(function).empty() ? line : line + " in " + std::string(at(function));
  }
  // A deferred function of Go may fail by itself while the program gives up.
  if (at(1).starts_with("panic: runtime error: ") && !contains(line, "runtime error: ")) {
    return line + ", then " + std::string(at(1));
  }
  if (line.starts_with("terminate called") && at(1).starts_with("what():")) {
    return line + ", " + std::string(at(1));
  }
  if (line.starts_with("Traceback ") || at(1).starts_with("Traceback ")) {
    const auto said = std::find_if(report.rbegin(), report.rend(), [](const std::string& each) {
      return !trimmed(each).empty() && !is_indented(each);
    });
    if (line.starts_with("Traceback ")) return std::string(trimmed(*said));
    return line + " " + std::string(trimmed(*said));
  }
  const bool goes_on = line.ends_with(':') || line.ends_with(" ==");
  if (goes_on && !at(1).empty()) return line + " " + std::string(at(1));
  return line;
}

std::size_t line_of_top_frame(const std::vector<std::string>& report) {
  int goroutines = 0;
  std::size_t top = 0;
  for (std::size_t i = 1; i < report.size(); ++i) {
    if (report[i].starts_with("goroutine ") && ++goroutines > 1) break;
    const std::string_view function = function_in(report[i], line_after(report, i));
    const bool is_python = trimmed(report[i]).starts_with("File ");  // The innermost one is last.
    if (function == "panic" && goroutines > 0) top = 0;  // The frames above it only recovered.
    if (function.empty() || is_library_frame(function) || is_in_library_file(report[i])) continue;
    if (top == 0 || is_python) top = i;
  }
  return top;
}

std::string top_frame_of(const std::vector<std::string>& report) {
  const std::size_t top = line_of_top_frame(report);
  return top == 0 ? "" : std::string(function_in(report[top], line_after(report, top)));
}

std::string place_of(const std::vector<std::string>& report) {
  const std::size_t top = line_of_top_frame(report);
  std::string place = top == 0 ? "" : source_line_in(report[top]);
  if (top != 0 && place.empty()) place = source_line_in(line_after(report, top));
  if (const std::string_view function = failed_library_function(report); !function.empty())
    place.append(place.empty() ? "" : " ").append(kViaLibrary).append(function);
  return place;
}

bool mentions(std::string_view text, std::initializer_list<std::string_view> phrases) {
  std::string lower(text);
  for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return std::ranges::any_of(phrases, [&lower](auto phrase) { return contains(lower, phrase); });
}

bool speaks_of_connections(std::string_view text) {
  static constexpr std::array<std::string_view, 18> kWords{"ConnectionRefused",
                                                           "ConnectionReset",
                                                           "ConnectionAborted",
                                                           "ConnectionError",
                                                           "BrokenPipe",
                                                           "ConnectException",
                                                           "SocketException",
                                                           "SocketTimeout",
                                                           "TimeoutError",
                                                           "timed out",
                                                           "ECONNREFUSED",
                                                           "ECONNRESET",
                                                           "EPIPE",
                                                           "ETIMEDOUT",
                                                           "EHOSTUNREACH",
                                                           "onnection refused",
                                                           "onnection reset",
                                                           "No route to host"};
  return std::ranges::any_of(kWords, [&](std::string_view word) { return contains(text, word); });
}

}  // namespace faultline
