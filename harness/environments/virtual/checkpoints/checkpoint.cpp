#include "harness/environments/virtual/checkpoints/checkpoint.hpp"

#include <fmt/format.h>
#include <sys/wait.h>

#include <csignal>
#include <functional>
#include <set>
#include <stdexcept>

#include "harness/environments/virtual/checkpoints/must.hpp"
#include "harness/environments/virtual/checkpoints/process_numbers.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {
namespace {

// Begins the reason of a failure with the program's name.
void blaming(const Process& process, const std::function<void()>& step) {
  try {
    step();
  } catch (const std::system_error& e) {
    throw std::runtime_error(fmt::format("{}: {}", Supervisor::name_of(process), e.what()));
  } catch (const std::runtime_error& e) {
    throw std::runtime_error(fmt::format("{} {}", Supervisor::name_of(process), e.what()));
  }
}

}  // namespace

Checkpoint::Checkpoint(Supervisor& supervisor)
    : supervisor_(supervisor),
      last_number_(last_given_number()),
      own_descriptors_(open_files_.look_at(nullptr)),
      files_(supervisor.files.view) {
  if (supervisor.processes.have_mounted) throw std::runtime_error("a program changes its mounts");
  if (last_number_ >= first_hidden_number()) throw std::runtime_error("no process ids are left");
  give_next(last_number_ + 1);  // This shows early whether the kernel allows it.
  for (const auto& process : supervisor.processes.all) look_at(*process);
  open_files_.keep_in(files_);
  for (const SavedProcess& saved : processes_) {
    blaming(saved.process(), [&] { saved.check_regions(files_, open_files_); });
  }
}

void Checkpoint::look_at(Process& process) {
  const Kinship& kinship = supervisor_.processes.kinship;
  if (process.ended) {
    if (const auto zombie = kinship.as_zombie(process)) zombies_.push_back(*zombie);
    return;
  }
  blaming(process, [&] { processes_.emplace_back(process, kinship, open_files_); });
}

std::uint64_t Checkpoint::bytes() const {
  std::uint64_t sum = files_.bytes() + segments_.bytes();
  for (const SavedProcess& process : processes_) sum += process.bytes();
  return sum;
}

void Checkpoint::freeze(const std::vector<std::string>& given) {
  Errands::install(supervisor_.loading.pages);
  for (SavedProcess& process : processes_) process.freeze(files_);
  for (const SavedProcess& process : processes_) process.end_original();
  // A zombie would keep its id from the next run. The first process of the world inherits all
  // orphans, and it is one of those that come by here.
  std::signal(SIGCHLD, SIG_IGN);
  while (::waitpid(-1, nullptr, WNOHANG | __WALL) > 0) continue;
  files_.seal(given);
}

void Checkpoint::restore(const std::string& directory) {
  std::signal(SIGCHLD, SIG_DFL);
  supervisor_.go_on_in_fork();
  await_free_numbers();
  files_.restore(directory);
  supervisor_.loading.pages.map_again();
  Shortcuts& shortcuts = supervisor_.loading.pages.answers().shortcuts;
  for (const auto& [from, to] : files_.moves().devices) {
    supervisor_.files.move(from, to);
    shortcuts.move(from, to);
  }
  for (const auto& [from, to] : files_.moves().inodes) {
    supervisor_.files.renumber(to.device, from.number, to.number);
    shortcuts.slot_of(from.number) = shortcuts.slot_of(to.number) = {};
  }
  segments_.restore();

  Kinship& kinship = supervisor_.processes.kinship;
  kinship = Kinship::after_restore();
  for (const Kinship::Child& zombie : zombies_) kinship.adopt(*zombie.process, zombie.group, 0);
  std::set<const Process*> programs;
  for (const SavedProcess& saved : processes_) {
    saved.fork_again(kinship);
    const Process& program = *saved.process().program;
    const bool has_own_mounts = program.root || !program.temporary.folder.empty();
    if (has_own_mounts && programs.insert(&program).second) show_file_systems_to(saved.process());
  }

  const std::vector<FileDescriptor> opened = open_files_.open_again(files_);
  for (const SavedProcess& process : processes_) process.restore(files_, opened);
  for (const SavedDescriptor& own : own_descriptors_) {
    if (!opened[own.file].is_open()) continue;
    must(::dup3(opened[own.file].get(), own.number, own.closes_at_exec ? O_CLOEXEC : 0), "dup3");
  }
  open_files_.watch_again(files_, opened);
  files_.finish();
  segments_.finish();
  give_next(last_number_ + 1);
}

void Checkpoint::discard() const {
  for (const SavedProcess& process : processes_) process.end_frozen();
}

}  // namespace faultline::virtual_time
