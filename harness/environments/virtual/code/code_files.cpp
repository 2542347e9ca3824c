#include "harness/environments/virtual/code/code_files.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/hold.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/virtual/code/function_names.hpp"

namespace faultline::virtual_time {
namespace {

// The folder is left out, since it differs from build to build.
std::string text_of_frame(const SourceFrame& frame) {
  constexpr std::size_t kMaxFileName = 80;
  const std::string file = printable(frame.file.substr(frame.file.rfind('/') + 1, kMaxFileName));
  return fmt::format("`{}`", frame.function) +
         (file.empty() || frame.line <= 0 ? "" : fmt::format(" ({}:{})", file, frame.line));
}

}  // namespace

CodeFile::CodeFile(const std::string& path)
    : name_(path.substr(path.rfind('/') + 1)),
      mapped_(path),
      functions_(is_system_library(path) ? std::vector<Function>() : find_functions(file_)) {}

const Places& CodeFile::places() {
  if (!places_) places_.emplace(file_, functions_);
  return *places_;
}

Accesses& CodeFile::accesses() {
  if (!accesses_) accesses_.emplace(file_, functions_, places());
  return *accesses_;
}

const Place* CodeFile::place_at(std::uint64_t address) {
  const Place* const place = places().at(address);
  return place == nullptr && accesses_ ? accesses_->at(address) : place;
}

std::vector<const Place*> CodeFile::places_named(std::string_view pattern) {
  if (matches_place(" access", pattern.substr(std::min(pattern.find(' '), pattern.size()))))
    return accesses().named(pattern);
  const std::span<const Place* const> found = places().named(pattern);
  return {found.begin(), found.end()};
}

std::optional<UnwindRule> CodeFile::rule_at(std::uint64_t address) const {
  const Function* const function = function_at(functions_, address);
  if (function == nullptr || !function->in_go_table) return debug_.rule_at(address);
  const std::int64_t size = go_.frame_size(*function->in_go_table, address - function->begin);
  if (size < 0 || function->symbol == "runtime.goexit") return std::nullopt;
  return UnwindRule{.offset = static_cast<std::uint64_t>(size) + sizeof address};
}

const std::vector<std::string>& CodeFile::frames_at(std::uint64_t address) {
  const auto [known, is_new] = frames_.try_emplace(address);
  std::vector<std::string>& texts = known->second;
  const Function* const function = is_new ? function_at(functions_, address) : nullptr;
  if (function == nullptr) return texts;
  if (!function->in_go_table) {
    for (const SourceFrame& frame : debug_.frames_at(address, function->name())) {
      const bool is_of_library = is_library_function(frame.function) ||
                                 frame.file.starts_with("/rustc/") ||
                                 frame.file.starts_with("/usr/include/");
      if (!frame.function.empty() && !is_of_library) texts.push_back(text_of_frame(frame));
    }
  } else if (!function->is_of_library()) {
    const GoTable::Line line = go_.line(*function->in_go_table, address - function->begin);
    texts.push_back(text_of_frame({function->name(), std::string(line.file), line.number}));
  }
  return texts;
}

std::string CodeFile::nameless_frame_at(std::uint64_t address) const {
  const Function* const function = function_at(functions_, address);
  if (function == nullptr || !function->symbol.empty()) return "";
  return fmt::format("`{}+{:#x}`", printable(name_), address);
}

LoadedFile CodeFiles::of(const Thread& thread, const Mapping& mapping) {
  const Process& process = *thread.process;
  const std::string path = fmt::format("/proc/{}/root{}", thread.tracee.tid(), mapping.file);
  CodeFile& code =
      files_.try_emplace({process.root ? process.root->code : "", mapping.version}, path)
          .first->second;
  return {&code,
          mapping.begin - code.file().address_of_page(std::stoull(mapping.offset, nullptr, 16))};
}

// A library may have been unloaded, so the latest mapping of the address counts.
std::optional<LoadedFile> CodeFiles::at(const Thread& thread, std::uint64_t address) {
  const std::vector<Mapping>& all = thread.process->image.code;
  const auto found = std::find_if(all.rbegin(), all.rend(), [address](const Mapping& one) {
    return one.begin <= address && address < one.end;
  });
  return found == all.rend() ? std::nullopt : std::optional(of(thread, *found));
}

std::string CodeFiles::call_stack(const Thread& thread, bool is_after) {
  return unwind(thread, thread.tracee.regs.rip - (is_after ? 1 : 0), false);
}

std::string CodeFiles::crash_stack(const Thread& thread) {
  return unwind(thread, thread.tracee.regs.rip, true);
}

std::string CodeFiles::unwind(const Thread& thread, std::uint64_t instruction,
                              bool shows_addresses) {
  constexpr std::size_t kMaxShown = 4;
  constexpr int kMaxDepth = 40;
  const Tracee& tracee = thread.tracee;
  std::uint64_t stack = tracee.regs.rsp;
  std::uint64_t base = tracee.regs.rbp;
  std::vector<std::string> frames;
  for (int depth = 0; depth < kMaxDepth && frames.size() < kMaxShown; ++depth) {
    const std::optional<LoadedFile> file = at(thread, instruction);
    if (!file) break;
    std::ranges::copy(file->code->frames_at(instruction - file->shift), std::back_inserter(frames));
    std::string nameless = file->code->nameless_frame_at(instruction - file->shift);
    if (shows_addresses && !nameless.empty()) frames.push_back(std::move(nameless));
    const std::optional<UnwindRule> rule = file->code->rule_at(instruction - file->shift);
    if (!rule) break;
    stack = (rule->is_from_base ? base : stack) + rule->offset;
    if (rule->saved_base) base = tracee.value<std::uint64_t>(stack + *rule->saved_base);
    instruction = tracee.value<std::uint64_t>(stack - sizeof instruction) - 1;
  }
  std::string text;
  for (std::size_t i = 0; i < std::min(frames.size(), kMaxShown); ++i) {
    text += (i == 0 ? "" : i == 1 ? ", called from " : ", from ") + frames[i];
  }
  return text;
}

}  // namespace faultline::virtual_time
