// EnvironmentTraits: what code may ask about the environment of a plan without making it. Only
// environment_traits.cpp knows the environments by their names. Pure functions.
#pragma once

#include <string_view>

namespace faultline {

struct EnvironmentTraits {
  // Nodes are real programs with logs, connected by TCP. They can end by themselves.
  bool runs_programs = true;
  // Time is simulated, so that a seed repeats a run exactly.
  bool has_virtual_time = false;
  // Nodes run on other machines, where nobody knows why the kernel killed a program.
  bool is_remote = false;
  // Faultline answers the system calls of real programs. So it can cut their power, stop them at
  // any moment and watch what they write, and each of their operations costs real time.
  bool emulates_kernel = false;
  // The nodes are there before the run, each with its program and its data, as containers are.
  bool has_own_nodes = false;
};

// Returns the traits of real processes on this machine for a name that no environment has.
EnvironmentTraits traits_of(std::string_view environment);

}  // namespace faultline
