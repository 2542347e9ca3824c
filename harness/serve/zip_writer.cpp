#include "harness/serve/zip_writer.hpp"

#include <archive.h>
#include <archive_entry.h>

#include <clocale>

#include "harness/core/tools/utf8.hpp"

namespace faultline::serve {
namespace {

// libarchive marks a name as UTF-8 if that is the encoding of the thread's locale.
locale_t locale_for(std::string_view name) {
  static const locale_t kUtf8 = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  while (!name.empty() && utf8_length(name) > 0) name.remove_prefix(utf8_length(name));
  return name.empty() ? kUtf8 : nullptr;  // With null, the locale stays as it is.
}

}  // namespace

// A failure here makes the next call fail.
ZipWriter::ZipWriter() : archive_(archive_write_new(), &archive_write_free) {
  const auto write = [](archive*, void* out, const void* data, std::size_t size) {
    static_cast<std::string*>(out)->append(static_cast<const char*>(data), size);
    return static_cast<la_ssize_t>(size);
  };
  archive_write_set_format_zip(archive_.get());
  archive_write_set_bytes_per_block(archive_.get(), 0);
  archive_write_open(archive_.get(), &out_, nullptr, write, nullptr);
}

Result<void> ZipWriter::begin(const std::string& name, std::uint64_t size, std::int64_t modified) {
  const std::unique_ptr<archive_entry, void (*)(archive_entry*)> entry(archive_entry_new(),
                                                                       &archive_entry_free);
  const locale_t before = ::uselocale(locale_for(name));
  archive_entry_set_pathname(entry.get(), name.c_str());
  archive_entry_set_filetype(entry.get(), AE_IFREG);
  archive_entry_set_perm(entry.get(), 0644);
  archive_entry_set_size(entry.get(), static_cast<la_int64_t>(size));
  archive_entry_set_mtime(entry.get(), modified, 0);
  const int status = archive_write_header(archive_.get(), entry.get());
  ::uselocale(before);
  return checked(status >= ARCHIVE_WARN);
}

Result<void> ZipWriter::add(std::string_view data) {
  return checked(archive_write_data(archive_.get(), data.data(), data.size()) == std::ssize(data));
}

Result<void> ZipWriter::finish() {
  return checked(archive_write_close(archive_.get()) == ARCHIVE_OK);
}

Result<void> ZipWriter::checked(bool has_succeeded) const {
  if (has_succeeded) return {};
  const char* const why = archive_error_string(archive_.get());
  return Error{std::string("the zip file cannot be made") +
               (why == nullptr ? "" : std::string(": ") + why)};
}

}  // namespace faultline::serve
