// Calls about users and groups. They stop only in programs of images; see roots/user.hpp.
#include <sys/resource.h>
#include <sys/syscall.h>

#include "harness/environments/virtual/calls/calls.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::uint32_t kSameId = UINT32_MAX;

std::uint32_t id_at(const Thread& thread, int argument) {
  return static_cast<std::uint32_t>(thread.tracee.argument(argument));
}

template <Ids User::*kIds, std::uint32_t Ids::*kWhich>
Reply get_id(Supervisor& /*supervisor*/, Thread& thread) {
  return thread.process->user.*kIds.*kWhich;
}

template <Ids User::*kIds>
Reply get_ids(Supervisor& /*supervisor*/, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const Ids& ids = thread.process->user.*kIds;
  const bool is_written = tracee.put(tracee.argument(0), ids.real) &&
                          tracee.put(tracee.argument(1), ids.effective) &&
                          tracee.put(tracee.argument(2), ids.saved);
  return is_written ? 0L : -EFAULT;
}

// The ids belong to the process. A C library has each thread repeat the call, so a change to what
// holds already must succeed. Any group is allowed, since a tool such as setpriv changes the user
// first, and keeps a capability for that.
Reply change_ids(User& user, Ids& ids, const Ids& wanted) {
  for (const std::uint32_t id : {wanted.real, wanted.effective, wanted.saved}) {
    const bool is_own = id == kSameId || id == ids.real || id == ids.effective || id == ids.saved;
    if (!is_own && &ids == &user.user && ids.effective != 0) return -EPERM;
  }
  if (wanted.real != kSameId) ids.real = wanted.real;
  if (wanted.effective != kSameId) ids.effective = wanted.effective;
  if (wanted.saved != kSameId) ids.saved = wanted.saved;
  return 0;
}

template <Ids User::*kIds>
Reply set_id(Supervisor& /*supervisor*/, Thread& thread) {
  User& user = thread.process->user;
  const std::uint32_t id = id_at(thread, 0);
  if (id == kSameId) return -EINVAL;
  const std::uint32_t other = user.user.effective == 0 ? id : kSameId;
  return change_ids(user, user.*kIds, {other, id, other});
}

template <Ids User::*kIds>
Reply set_two_ids(Supervisor& /*supervisor*/, Thread& thread) {
  User& user = thread.process->user;
  Ids& ids = user.*kIds;
  Ids wanted{id_at(thread, 0), id_at(thread, 1), kSameId};
  const std::uint32_t effective = wanted.effective == kSameId ? ids.effective : wanted.effective;
  if (wanted.real != kSameId || (wanted.effective != kSameId && effective != ids.real)) {
    wanted.saved = effective;
  }
  return change_ids(user, ids, wanted);
}

template <Ids User::*kIds>
Reply set_three_ids(Supervisor& /*supervisor*/, Thread& thread) {
  User& user = thread.process->user;
  return change_ids(user, user.*kIds, {id_at(thread, 0), id_at(thread, 1), id_at(thread, 2)});
}

Reply get_groups(Supervisor& /*supervisor*/, Thread& thread) {
  const std::vector<std::uint32_t>& groups = thread.process->user.groups;
  const auto room = static_cast<int>(thread.tracee.argument(0));
  if (room == 0 || groups.empty()) return std::ssize(groups);
  if (room < std::ssize(groups)) return -EINVAL;
  const std::size_t size = groups.size() * sizeof groups[0];
  return thread.tracee.write(thread.tracee.argument(1), groups.data(), size) ? std::ssize(groups)
                                                                             : -EFAULT;
}

Reply set_groups(Supervisor& /*supervisor*/, Thread& thread) {
  constexpr std::uint32_t kMaxGroups = 65'536;
  if (id_at(thread, 0) > kMaxGroups) return -EINVAL;
  std::vector<std::uint32_t> groups(id_at(thread, 0));
  const std::size_t size = groups.size() * sizeof(std::uint32_t);
  if (size > 0 && !thread.tracee.read(thread.tracee.argument(1), groups.data(), size)) {
    return -EFAULT;
  }
  thread.process->user.groups = std::move(groups);
  return 0;
}

// In an image, every file seems to belong to the user who asks, so the kernel only checks that it
// is there.
Reply change_owner(Supervisor& /*supervisor*/, Thread& thread) {
  if (!thread.process->root) return Reply::kernel();
  Tracee::Arguments arguments = thread.tracee.arguments();
  const std::size_t owner = thread.tracee.call() == SYS_fchownat ? 2 : 1;
  arguments.at(owner) = arguments.at(owner + 1) = kSameId;
  return thread.tracee.carry_out(thread.tracee.call(), arguments);
}

// The limits on a user's processes and signals follow the machine's memory. Docker has none.
Reply user_limit(Supervisor& /*supervisor*/, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const bool names_process = tracee.call() == SYS_prlimit64;
  const std::uint32_t resource = id_at(thread, names_process ? 1 : 0);
  if (resource != RLIMIT_NPROC && resource != RLIMIT_SIGPENDING) return Reply::kernel();
  const std::uint64_t to = tracee.argument(names_process ? 3 : 1);
  if (to == 0 || tracee.call() == SYS_setrlimit) return 0;
  return tracee.put(to, rlimit{RLIM_INFINITY, RLIM_INFINITY}) ? 0L : -EFAULT;
}

}  // namespace

std::span<const Call> user_calls() {
  static constexpr Call kCalls[] = {
      {SYS_getuid, get_id<&User::user, &Ids::real>},
      {SYS_geteuid, get_id<&User::user, &Ids::effective>},
      {SYS_getgid, get_id<&User::group, &Ids::real>},
      {SYS_getegid, get_id<&User::group, &Ids::effective>},
      {SYS_getresuid, get_ids<&User::user>},
      {SYS_getresgid, get_ids<&User::group>},
      {SYS_setuid, set_id<&User::user>},
      {SYS_setgid, set_id<&User::group>},
      {SYS_setreuid, set_two_ids<&User::user>},
      {SYS_setregid, set_two_ids<&User::group>},
      {SYS_setresuid, set_three_ids<&User::user>},
      {SYS_setresgid, set_three_ids<&User::group>},
      {SYS_getgroups, get_groups},
      {SYS_setgroups, set_groups},
      {SYS_getrlimit, user_limit},
      {SYS_setrlimit, user_limit},
      {SYS_prlimit64, user_limit},
      {SYS_chown, change_owner},
      {SYS_lchown, change_owner},
      {SYS_fchown, change_owner},
      {SYS_fchownat, change_owner},
  };
  return kCalls;
}

}  // namespace faultline::virtual_time
