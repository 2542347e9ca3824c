#include "harness/environments/virtual/checkpoints/shelf.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <new>
#include <system_error>
#include <utility>

#include "harness/core/tools/stable_hash.hpp"
#include "harness/environments/linux/channel.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::size_t kMaxWorlds = 16;  // besides one for each job
constexpr std::size_t kMaxFamilies = 256;

local::Channel channel_of(const FileDescriptor& socket) {
  return local::Channel(FileDescriptor(::fcntl(socket.get(), F_DUPFD_CLOEXEC, 0)));
}

// The checkpoint of the start is dropped last, since every run can use it.
void make_room(HeldWorld& world, std::uint64_t max_bytes, int spared) {
  const auto worth = [spared](const HeldCheckpoint& one) {
    return std::pair(one.moment == 0 || one.keeper.get() == spared, one.last_use);
  };
  while (world.bytes() > max_bytes || world.checkpoints.size() > Shelf::kMaxCheckpoints / 2) {
    const auto oldest = std::ranges::min_element(world.checkpoints, {}, worth);
    if (worth(*oldest).first) return;
    world.checkpoints.erase(oldest);
  }
}

}  // namespace

std::uint64_t HeldWorld::bytes() const {
  std::uint64_t sum = 0;
  for (const HeldCheckpoint& one : checkpoints) sum += one.bytes;
  return sum;
}

std::uint64_t HeldWorld::last_use() const {
  std::uint64_t last = 0;
  for (const HeldCheckpoint& one : checkpoints) last = std::max(last, one.last_use);
  return last;
}

void HeldWorld::end() {
  if (!lifeline.is_open()) return;
  ::shutdown(lifeline.get(), SHUT_WR);
  char byte = 0;
  while (::read(lifeline.get(), &byte, 1) < 0 && errno == EINTR) continue;
  // It is not our child if another worker has made the world.
  while (::waitpid(guardian, nullptr, 0) < 0 && errno == EINTR) continue;
  lifeline.close();
  checkpoints.clear();
}

struct Shelf::Shared {
  Counts counts;
  std::atomic<std::uint64_t> uses = 0;
  std::array<char, 512> obstacle{};
  std::size_t family_count = 0;
  std::array<std::uint64_t, kMaxFamilies> given_up{};
};

// A lock of this kind belongs to a process, and ends with it.
class Shelf::Lock {
 public:
  explicit Lock(const Shelf& shelf) : file_(shelf.memory_.get()) {
    while (::lockf(file_, F_LOCK, 0) != 0 && errno == EINTR) continue;
  }
  ~Lock() { [[maybe_unused]] const int done = ::lockf(file_, F_ULOCK, 0); }
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

 private:
  const int file_;
};

Shelf::Shelf(std::uint64_t max_bytes, std::size_t jobs)
    : max_bytes_(max_bytes),
      jobs_(std::max<std::size_t>(jobs, 1)),
      owner_(::getpid()),
      memory_(::memfd_create("checkpoints", MFD_CLOEXEC)) {
  rlimit files{};  // Each checkpoint takes a descriptor, also while it is on the shelf.
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = std::max(files.rlim_cur, std::min<rlim_t>(files.rlim_max, 65'536));
  ::setrlimit(RLIMIT_NOFILE, &files);
  std::array<int, 2> ends{-1, -1};
  const bool is_made =
      ::ftruncate(memory_.get(), sizeof(Shared)) == 0 &&
      ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()) == 0;
  entrance_ = FileDescriptor(ends[0]);
  exit_ = FileDescriptor(ends[1]);
  void* const mapped = is_made ? ::mmap(nullptr, sizeof(Shared), PROT_READ | PROT_WRITE, MAP_SHARED,
                                        memory_.get(), 0)
                               : MAP_FAILED;
  if (mapped == MAP_FAILED) {
    throw std::system_error(errno, std::system_category(), "checkpoints cannot be kept");
  }
  shared_ = new (mapped) Shared;
}

Shelf::~Shelf() {
  if (::getpid() == owner_) {
    for (HeldWorld& world : take_all()) world.end();
  }
  ::munmap(shared_, sizeof(Shared));
}

std::vector<HeldWorld> Shelf::take_all() {
  std::vector<HeldWorld> worlds;
  local::Channel channel = channel_of(exit_);
  for (auto message = channel.receive(); message; message = channel.receive()) {
    HeldWorld& world = worlds.emplace_back();
    world.guardian = message->body.at("guardian");
    world.lifeline = std::move(message->files.at(0));
    for (const nlohmann::json& one : message->body.at("checkpoints")) {
      FileDescriptor& keeper = message->files.at(world.checkpoints.size() + 1);
      world.checkpoints.push_back({one[0], one[1], one[2], one[3], std::move(keeper)});
    }
  }
  return worlds;
}

void Shelf::put_all(std::vector<HeldWorld>& worlds) {
  local::Channel channel = channel_of(entrance_);
  for (HeldWorld& world : worlds) {
    nlohmann::json checkpoints = nlohmann::json::array();
    std::vector<int> files{world.lifeline.get()};
    for (const HeldCheckpoint& one : world.checkpoints) {
      checkpoints.push_back({one.moment, one.key, one.bytes, one.last_use});
      files.push_back(one.keeper.get());
    }
    const nlohmann::json body{{"guardian", world.guardian}, {"checkpoints", checkpoints}};
    if (!channel.send(body, files)) world.end();
  }
  worlds.clear();
}

std::optional<Shelf::Loan> Shelf::borrow(const KeyOfPast& key_of_past, bool wants_room) {
  const Lock lock(*this);
  std::vector<HeldWorld> worlds = take_all();
  auto chosen = worlds.end();
  HeldCheckpoint* best = nullptr;
  for (auto world = worlds.begin(); world != worlds.end(); ++world) {
    for (HeldCheckpoint& one : world->checkpoints) {
      if (best != nullptr && best->moment >= one.moment) continue;
      if (key_of_past(one.moment) != one.key) continue;
      chosen = world;
      best = &one;
    }
  }
  std::optional<Loan> loan;
  if (best != nullptr) {
    best->last_use = next_use();
    const int keeper = best->keeper.get();
    loan = {std::move(*chosen), keeper};
    worlds.erase(chosen);
    if (wants_room) make_room(loan->world, max_bytes_of_world() / 2, keeper);
  }
  put_all(worlds);
  return loan;
}

void Shelf::put(HeldWorld world) {
  if (world.checkpoints.empty()) return world.end();
  const Lock lock(*this);
  std::vector<HeldWorld> worlds = take_all();
  worlds.push_back(std::move(world));
  std::ranges::sort(worlds, std::greater(), &HeldWorld::last_use);
  std::uint64_t bytes = 0;
  for (const HeldWorld& one : worlds) bytes += one.bytes();
  while (!worlds.empty() && (bytes > max_bytes_ || worlds.size() > kMaxWorlds + jobs_)) {
    bytes -= worlds.back().bytes();
    worlds.back().end();
    worlds.pop_back();
  }
  put_all(worlds);
}

std::uint64_t Shelf::next_use() {
  return ++shared_->uses;
}

Shelf::Counts& Shelf::counts() const {
  return shared_->counts;
}

void Shelf::note_obstacle(const std::string& why, const std::string& family) {
  const Lock lock(*this);
  shared_->obstacle.fill('\0');
  why.copy(shared_->obstacle.data(), shared_->obstacle.size() - 1);
  if (!family.empty() && shared_->family_count < kMaxFamilies) {
    shared_->given_up.at(shared_->family_count++) = stable_hash(family);
  }
}

std::string Shelf::obstacle() const {
  const Lock lock(*this);
  return shared_->obstacle.data();
}

bool Shelf::has_given_up(const std::string& family) const {
  const Lock lock(*this);
  return std::ranges::count(shared_->given_up, stable_hash(family)) > 0;
}

}  // namespace faultline::virtual_time
