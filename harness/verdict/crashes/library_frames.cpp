#include "harness/verdict/crashes/library_frames.hpp"

#include <algorithm>
#include <array>

namespace faultline {

bool is_library_frame(std::string_view function) {
  static constexpr std::array kPackages{
      // Go's library
      "runtime.", "runtime/", "internal/", "sync.", "sync/", "reflect.", "net/http.", "os.",
      "bufio.", "bytes.", "strings.", "encoding/", "container/", "log.", "log/slog.",
      // Go's loggers
      "go.uber.org/zap", "github.com/sirupsen/logrus", "github.com/rs/zerolog",
      "github.com/golang/glog", "k8s.io/klog", "github.com/coreos/pkg/capnslog",
      // Java
      "java.", "jdk.", "sun.", "com.google.common.base.",
      // sanitizers
      "__interceptor_", "__asan", "__sanitizer"};
  // A program's own logger has these methods, too.
  static constexpr std::array kMethods{"panic", "Panic",  "Panicf",  "Panicln", "Panicw",
                                       "Fatal", "Fatalf", "Fatalln", "Fatalw"};
  const auto has_it = [function](const char* package) { return function.starts_with(package); };
  const std::string_view method = function.substr(function.rfind('.') + 1);
  return std::ranges::any_of(kPackages, has_it) || std::ranges::count(kMethods, method) > 0;
}

bool is_in_library_file(std::string_view frame) {
  static constexpr std::array kPlaces{"/lib/python3", "/lib64/python3", "\"<frozen",  "(node:",
                                      "(internal/",   "(<anonymous>)",  "Promise.all"};
  const auto has = [frame](const char* part) { return frame.find(part) != std::string_view::npos; };
  return std::ranges::any_of(kPlaces, has) && !has("-packages/");
}

}  // namespace faultline
