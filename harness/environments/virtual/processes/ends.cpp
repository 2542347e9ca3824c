// How threads and processes end, and who learns of it.
#include <sys/wait.h>

#include <csignal>
#include <ctime>
#include <utility>

#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

// Returns 0 for a process that is gone. The number 0 stands for this process.
Duration cpu_time_of(pid_t process) {
  clockid_t clock = 0;
  timespec used{};
  if (::clock_getcpuclockid(process, &clock) != 0 || ::clock_gettime(clock, &used) != 0) return 0;
  return used.tv_sec * kSecond + used.tv_nsec;
}

}  // namespace

Duration Supervisor::cpu_time() const {
  Duration sum = tally.cpu + cpu_time_of(0);
  for (const auto& process : processes.all) {
    if (!process->ended) sum += cpu_time_of(process->number);
  }
  return sum;
}

void Supervisor::end(Thread& thread) {
  if (std::exchange(thread.ended, true)) return;
  processes.futexes.forget(thread);
  if (const auto pipe = std::exchange(thread.opening, nullptr)) pipe->end();
  std::erase(thread.process->threads, &thread);
  if (thread.cleared_at_exit != 0)
    processes.futexes.wake(*this, {thread.process, thread.cleared_at_exit}, 1);
  processes.futexes.release_mutexes_of(*this, thread);
  release_parent(thread);
}

// It has ended, or is about to: waits for the rest of it, and lets others know.
void Supervisor::end(Process& process) {
  if (std::exchange(process.ended, true)) return;
  ++loading.pages.answers().ended_processes;
  if (process.name.number == 1) {  // with it end all that are in its namespace
    end_all([&](const Process& other) { return other.name.space == process.name.space; });
  }
  const auto wait = [](pid_t tid) {
    Tracee tracee(tid);
    int status = tracee.wait();
    while (WIFSTOPPED(status)) {
      tracee.resume();
      status = tracee.wait();
    }
    return status;
  };
  const std::vector<Thread*> threads = process.threads;
  for (const Thread* thread : threads) {
    if (thread->tracee.tid() != process.number) wait(thread->tracee.tid());
  }
  if (!process.first_has_ended) {
    // This waits without reaping, so that the CPU clock is still there and includes the exit.
    siginfo_t ended{};
    ::waitid(P_PID, static_cast<id_t>(process.number), &ended,
             WEXITED | WSTOPPED | WNOWAIT | __WALL);
  }
  tally.cpu += cpu_time_of(process.number);
  if (!process.first_has_ended) process.status = wait(process.number);
  for (Thread* thread : threads) end(*thread);
  while (!process.files.empty()) process.close(process.files.begin()->first);
  if (process.as_file) process.as_file->has_ended();
  if (process.alarm) process.alarm->set_after(0, 0);
  for (const auto& [number, timer] : process.timers) timer.alarm->set_after(0, 0);
  processes.kinship.note_end(process);
  if (!process.attached.empty()) processes.scheduler.resume(*process.parent, Pause::by_tracer);
  if (command) command->note_exit(process);
  if (process.parent != nullptr && !process.parent->ended) {
    process.parent->children_worked += process.worked + process.children_worked;
    for (const auto& [thread, wait] : std::exchange(process.parent->waiting_parents, {})) {
      thread->wake(wait);
    }
    signalled(*process.parent, SIGCHLD);
  }
}

// The youngest first: who began a namespace ends only after all in it.
void Supervisor::end_all(const std::function<bool(const Process&)>& are_meant) {
  for (const auto& process : processes.all) {
    if (are_meant(*process) && !process->ended) ::kill(process->number, SIGKILL);
  }
  for (auto process = processes.all.rbegin(); process != processes.all.rend(); ++process) {
    if (are_meant(**process)) end(**process);
  }
}

void Supervisor::kill(Process& program) {
  end_all([&](const Process& process) { return process.program == &program; });
}

}  // namespace faultline::virtual_time
