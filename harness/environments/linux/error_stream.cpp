#include "harness/environments/linux/error_stream.hpp"

#include <unistd.h>

#include <array>
#include <cstddef>
#include <utility>

namespace faultline::local {
namespace {

constexpr std::size_t kMostLast = 5;           // lines that are remembered,
constexpr std::size_t kMostRemembered = 1000;  // and bytes of each
constexpr std::size_t kMostOfALine = 1 << 16;  // then it is ended
constexpr int kMostAtTheEnd = 1000;            // takes, of what a process that left it still writes

}  // namespace

ErrorStream::ErrorStream(FileDescriptor pipe, LimitedLog log, std::string label)
    : pipe_(std::move(pipe)), log_(std::move(log)), label_(std::move(label)) {
  if (!label_.empty()) label_ += ": ";
}

bool ErrorStream::take() {
  std::array<char, 1 << 16> bytes;
  const ssize_t size = ::read(pipe_.get(), bytes.data(), bytes.size());
  if (size <= 0) return false;
  add({bytes.data(), static_cast<std::size_t>(size)});
  return true;
}

void ErrorStream::add(std::string_view rest) {
  std::string lines;
  for (std::size_t end = 0; (end = rest.find('\n')) != std::string_view::npos;) {
    begun_ += rest.substr(0, end);
    add_line(begun_, lines);
    begun_.clear();
    rest.remove_prefix(end + 1);
  }
  begun_ += rest;
  if (begun_.size() >= kMostOfALine) add_line(std::exchange(begun_, {}), lines);
  log_.append(lines);
}

void ErrorStream::finish() {
  for (int i = 0; i < kMostAtTheEnd && take(); ++i) {
  }
  if (begun_.empty()) return;
  std::string lines;
  add_line(std::exchange(begun_, {}), lines);
  log_.append(lines);
}

void ErrorStream::add_line(std::string_view line, std::string& lines) {
  lines += label_;
  lines += line;
  lines += '\n';
  if (line.empty()) return;
  last_.emplace_back(line.substr(0, kMostRemembered));
  if (last_.size() > kMostLast) last_.pop_front();
}

std::string ErrorStream::last_lines() const {
  std::string text;
  for (const std::string& line : last_) text += (text.empty() ? "" : "\n") + line;
  return text;
}

}  // namespace faultline::local
