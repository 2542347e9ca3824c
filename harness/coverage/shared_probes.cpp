#include "harness/coverage/shared_probes.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <new>
#include <sstream>

#include "harness/core/errors.hpp"
#include "harness/core/tools/file_descriptor.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::coverage {
namespace {

// Only the pages that are used take memory. A million probes need about 40 MB.
constexpr std::size_t kSharedBytes = std::size_t{2} << 30;
constexpr std::size_t kMaxPrograms = 8192;

SharedProbes* current_probes = nullptr;

// It has a line for the file's name, for each source file, and for each function.
std::string names_of(const std::string& name, const LineTable& table) {
  std::string text = printable(name) + "\n";
  for (const std::string& file : table.files) text += printable(file) + "\n";
  for (const SourceFunction& function : table.functions)
    text += fmt::format("{} {} {}\n", function.file, function.line, printable(function.name));
  return text;
}

const char* words_for(Obstacle obstacle) {
  switch (obstacle) {
    case Obstacle::old_go: return "was built by a Go older than 1.18";
    case Obstacle::python: return "runs Python, whose lines cannot be measured";
    case Obstacle::jvm: return "runs on the JVM, whose lines cannot be measured";
    case Obstacle::interpreter: return "is an interpreter, whose programs cannot be measured";
    default: return "has no line table (build it with -g, and do not strip it)";
  }
}

}  // namespace

// The probes follow it, then their runs, the log, and the names.
struct ProgramProbes::Header {
  std::uint64_t key = 0;
  std::size_t count = 0;  // of the probes
  std::size_t files = 0;
  std::size_t bytes_of_names = 0;
  Obstacle obstacle = Obstacle::none;
  std::atomic<bool> is_server = false;
  std::atomic<std::size_t> logged = 0;

  Probe* probes() { return reinterpret_cast<Probe*>(this + 1); }
  std::atomic<FirstRun>* runs() {
    return reinterpret_cast<std::atomic<FirstRun>*>(probes() + count);
  }
  std::uint32_t* log() { return reinterpret_cast<std::uint32_t*>(runs() + count); }
  char* names() { return reinterpret_cast<char*>(log() + count); }
  std::string name() { return {names(), std::find(names(), names() + bytes_of_names, '\n')}; }
};

// The memory begins with this. It is all zeros at first.
struct SharedProbes::Directory {
  std::atomic<std::size_t> used;  // So many bytes after the directory are taken.
  std::atomic<std::size_t> count;
  std::atomic<bool> is_full;
  std::array<std::atomic<ProgramProbes::Header*>, kMaxPrograms> programs;  // null: not yet whole
};

std::span<const Probe> ProgramProbes::probes() const {
  return {header_->probes(), header_->count};
}

Obstacle ProgramProbes::obstacle() const {
  return header_->obstacle;
}

bool ProgramProbes::is_reached(std::size_t probe) const {
  return header_->runs()[probe].load(std::memory_order_relaxed) > 0;
}

void ProgramProbes::reach(std::size_t probe, std::uint64_t trial) {
  FirstRun none = 0;
  if (!header_->runs()[probe].compare_exchange_strong(none, trial + 1)) return;
  header_->log()[header_->logged++] = static_cast<std::uint32_t>(probe + 1);
}

std::span<const std::uint32_t> ProgramProbes::log() const {
  return {header_->log(), header_->logged.load()};
}

void ProgramProbes::note_server() {
  header_->is_server = true;
}

void ProgramProbes::add_to(SourceCoverage& coverage) const {
  std::istringstream names(std::string(header_->names(), header_->bytes_of_names));
  std::string path;
  std::getline(names, path);
  std::vector<FileCoverage*> files;
  while (files.size() < header_->files && std::getline(names, path))
    files.push_back(&coverage.files[path]);
  struct Function {
    std::uint32_t file = 0;
    std::pair<std::uint32_t, std::string> place;
    std::vector<std::uint32_t> lines = {};
    FirstRun run = 0;
  };
  std::vector<Function> functions;
  for (Function one; names >> one.file >> one.place.first && std::getline(names, path);) {
    one.place.second = path.substr(1);
    functions.push_back(one);
  }
  const auto take_first = [](FirstRun& known, FirstRun run) {
    if (run > 0 && (known == 0 || run < known)) known = run;
  };
  for (std::size_t i = 0; i < header_->count; ++i) {
    const Probe& probe = header_->probes()[i];
    const FirstRun run = header_->runs()[i];
    if (probe.line > 0) take_first(files[probe.file]->lines[probe.line], run);
    if (probe.function == Probe::kNoFunction) continue;
    Function& function = functions[probe.function];
    take_first(function.run, run);
    function.lines.push_back(probe.file == function.file ? probe.line : 0);
  }
  for (Function& function : functions) {
    if (function.lines.empty()) continue;  // It has no probe, so nothing is known of it.
    std::set<std::uint32_t> lines(function.lines.begin(), function.lines.end());
    lines.erase(0);
    FunctionCoverage& known = files[function.file]->functions[function.place];
    known.lines = std::max(known.lines, static_cast<std::uint32_t>(lines.size()));
    take_first(known.run, function.run);
    // The copies of a function that are inlined have no code on the line that declares it.
    auto& listed = files[function.file]->lines;
    if (const auto first = listed.find(function.place.first); first != listed.end())
      take_first(first->second, function.run);
  }
}

SharedProbes::SharedProbes(PathFilter paths) : paths_(std::move(paths)) {
  const FileDescriptor file(::memfd_create("probes", MFD_CLOEXEC));
  void* const memory =
      file.is_open() && ::ftruncate(file.get(), kSharedBytes) == 0
          ? ::mmap(nullptr, kSharedBytes, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0)
          : MAP_FAILED;
  if (memory == MAP_FAILED)
    throw SystemError(fmt::format("--coverage: no shared memory: {}", std::strerror(errno)));
  directory_ = static_cast<Directory*>(memory);
  current_probes = this;
}

SharedProbes::~SharedProbes() {
  current_probes = nullptr;
  ::munmap(directory_, kSharedBytes);
}

SharedProbes* SharedProbes::current() {
  return current_probes;
}

std::vector<ProgramProbes> SharedProbes::programs() const {
  std::vector<ProgramProbes> all;
  for (std::size_t i = 0; i < std::min(directory_->count.load(), kMaxPrograms); ++i) {
    if (ProgramProbes::Header* const header = directory_->programs.at(i)) all.emplace_back(*header);
  }
  return all;
}

std::optional<ProgramProbes> SharedProbes::find(std::uint64_t key) const {
  for (const ProgramProbes& program : programs()) {
    if (program.header_->key == key) return program;
  }
  return std::nullopt;
}

// Two workers may add the same file at the same time. Both then go on with the first copy.
std::optional<ProgramProbes> SharedProbes::add(std::uint64_t key, const std::string& name,
                                               const LineTable& table) {
  using Header = ProgramProbes::Header;
  if (const auto known = find(key)) return known;
  const std::string names = names_of(name, table);
  const std::size_t count = table.probes.size();
  const std::size_t per_probe = sizeof(Probe) + sizeof(FirstRun) + sizeof(std::uint32_t);
  const std::size_t bytes = (sizeof(Header) + count * per_probe + names.size() + 7) / 8 * 8;
  const std::size_t begin = sizeof(Directory) + directory_->used.fetch_add(bytes);
  const std::size_t slot = begin + bytes <= kSharedBytes ? directory_->count++ : kMaxPrograms;
  if (slot >= kMaxPrograms) {
    directory_->is_full = true;
    return std::nullopt;
  }
  auto* const header = new (reinterpret_cast<char*>(directory_) + begin)
      Header{key, count, table.files.size(), names.size(), table.obstacle};
  std::ranges::copy(table.probes, header->probes());
  std::ranges::copy(names, header->names());
  directory_->programs.at(slot) = header;
  return find(key);
}

SourceCoverage SharedProbes::collect() const {
  SourceCoverage coverage;
  const std::vector<ProgramProbes> all = programs();
  for (const ProgramProbes& program : all) program.add_to(coverage);
  std::erase_if(coverage.files, [](const auto& file) { return file.second.lines.empty(); });
  const bool has_server =
      std::ranges::any_of(all, [](const auto& one) { return one.header_->is_server.load(); });
  // The shells and tools that start an interpreter are not worth a note beside it.
  const auto is_interpreter = [](const ProgramProbes& one) {
    return one.obstacle() == Obstacle::python || one.obstacle() == Obstacle::jvm;
  };
  const bool has_interpreter = std::ranges::any_of(all, is_interpreter);
  for (const ProgramProbes& program : all) {
    const bool matters = program.header_->is_server || (!has_server && coverage.files.empty() &&
                                                        has_interpreter == is_interpreter(program));
    if (matters && program.obstacle() != Obstacle::none)
      coverage.unmeasured.insert(program.header_->name() + " " + words_for(program.obstacle()));
  }
  if (directory_->is_full) coverage.unmeasured.insert("some programs did not fit into the memory");
  return coverage;
}

}  // namespace faultline::coverage
