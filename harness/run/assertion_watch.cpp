#include "harness/run/assertion_watch.hpp"

#include <sys/inotify.h>

#include <boost/asio/buffer.hpp>
#include <cstring>
#include <fstream>
#include <set>
#include <system_error>
#include <utility>

#include "harness/core/tools/assertion_files.hpp"

namespace faultline {
namespace {

// An SDK writes each outcome once, so its files are seldom longer.
constexpr std::size_t kMaxComparedBytes = 1 << 16;

bool is_shared_file(const std::filesystem::path& file) {
  return file.string().ends_with(kSharedAssertionFile);
}

// Reads a file from where `reader` has stopped, and calls `add` with each object. Returns false if
// the file cannot be read.
template <class Add>
bool read_objects(const std::filesystem::path& file, AssertionReader& reader, Add add) {
  std::ifstream in(file, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(reader.size()));
  std::string bytes(std::size_t{1} << 14, '\0');
  while (in.read(bytes.data(), std::ssize(bytes)).gcount() > 0) {
    const std::string_view piece(bytes.data(), static_cast<std::size_t>(in.gcount()));
    for (const std::string& object : reader.read(piece)) add(object);
  }
  return in.eof();
}

}  // namespace

AssertionWatch::AssertionWatch(const asio::any_io_executor& executor, const Clock& clock,
                               std::vector<Directory> directories, AssertionLog& log)
    : clock_(clock), directories_(std::move(directories)), log_(log), changes_(executor) {
  const int changes = ::inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
  if (changes < 0) return;
  changes_.assign(changes);
  for (const Directory& directory : directories_) {
    watched_[::inotify_add_watch(changes, directory.path.c_str(), IN_MODIFY)] = directory;
  }
  wait();
}

void AssertionWatch::wait() {
  changes_.async_read_some(asio::buffer(events_),
                           [this](const boost::system::error_code& error, std::size_t size) {
                             if (error || !changes_.is_open()) return;
                             see_changes(size);
                             wait();
                           });
}

void AssertionWatch::see_changes(std::size_t size) {
  inotify_event event{};
  for (std::size_t at = 0; at + sizeof event <= size; at += sizeof event + event.len) {
    std::memcpy(&event, events_.data() + at, sizeof event);
    const char* const name = events_.data() + at + sizeof event;
    if (event.len == 0 || !is_assertion_file(name)) continue;
    const Directory& directory = watched_[event.wd];
    read_on(directory.host, directory.path / name);
  }
}

void AssertionWatch::read_on(const std::string& host, const std::filesystem::path& file) {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(file, error);
  if (error) return;
  Progress& progress = progress_[file.string()];
  AssertionReader& reader = progress.reader;
  // Another process may have emptied the file, and written as much again.
  if (size < reader.size()) reader = {};
  if (size <= kMaxComparedBytes) {
    std::string contents(size, '\0');
    std::ifstream(file, std::ios::binary).read(contents.data(), std::ssize(contents));
    if (!contents.starts_with(progress.contents)) reader = {};
    progress.contents = std::move(contents);
  }
  if (size > 0 && !is_shared_file(file)) log_.add_writer(host);
  const Time now = clock_.now();
  read_objects(file, reader, [&](const std::string& object) { log_.add(host, object, now); });
}

void AssertionWatch::finish() {
  boost::system::error_code closed;
  changes_.close(closed);
  for (const Directory& directory : directories_) {
    std::set<std::filesystem::path> files;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(directory.path, error)) {
      const bool is_ours = is_assertion_file(entry.path().filename().string());
      if (is_ours && entry.is_regular_file()) files.insert(entry.path());
    }
    if (error) log_.add_missing(directory.host, error.message());
    for (const std::filesystem::path& file : files) read_assertion_file(file, directory.host, log_);
  }
}

void read_assertion_file(const std::filesystem::path& file, const std::string& host,
                         AssertionLog& log, bool is_earlier) {
  AssertionReader reader;
  const bool is_read = read_objects(file, reader, [&](const std::string& object) {
    is_earlier ? log.add_earlier(host, object) : log.add(host, object);
  });
  if (!is_read) log.add_missing(host, "its file cannot be read");
  if (is_read && !is_earlier) log.end_file(host, reader, is_shared_file(file));
}

}  // namespace faultline
