#include "harness/environments/images/image_archive.hpp"

#include <archive_entry.h>
#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/images/configuration.hpp"
#include "harness/environments/images/digest.hpp"
#include "harness/environments/linux/system_failure.hpp"

namespace faultline::images {

namespace {

constexpr std::int64_t kMaxJsonBytes = 8 << 20;
constexpr int kMaxArchiveLinks = 40;
constexpr std::size_t kMaxIndexDepth = 8;
constexpr int kMaxDescriptors = 10'000;

Error damaged_archive(const Error& cause) {
  return Error{"it is damaged, or is not a tar file: " + cause.message};
}

Result<Extent> decompressed(const Extent& file, const std::filesystem::path& scratch) {
  TarReader reader(TarReader::Format::compressed, bytes_of(file));
  if (const Result<archive_entry*> entry = reader.next(); !entry) {
    return damaged_archive(entry.error());
  }
  if (!reader.is_compressed()) return file;
  std::string path = scratch / "archive-XXXXXX";
  Extent copy{std::make_shared<FileDescriptor>(::mkostemp(path.data(), O_CLOEXEC))};
  if (!copy.file->is_open()) return local::system_failure("cannot create " + printable(path));
  ::unlink(path.c_str());
  for (;;) {
    const Result<std::string_view> bytes = reader.read();
    if (!bytes) return damaged_archive(bytes.error());
    if (bytes->empty()) break;
    if (const int code = copy.file->write(*bytes); code != 0) {
      return Error{fmt::format("cannot write {}: {}", printable(path), std::strerror(code))};
    }
    copy.size += static_cast<std::int64_t>(bytes->size());
  }
  ::lseek(copy.file->get(), 0, SEEK_SET);
  return copy;
}

Result<nlohmann::json> read_archive_json(const ImageArchive& archive, const std::string& name,
                                         const std::string& digest) {
  const Result<std::string> text = archive.text(name, digest);
  if (!text) return text.error();
  nlohmann::json parsed = nlohmann::json::parse(*text, nullptr, false);
  if (parsed.is_discarded()) return Error{fmt::format("{} is not valid JSON", printable(name))};
  return {boost::system::in_place_value, std::move(parsed)};
}

Result<std::string> blob_name(const nlohmann::json& descriptor) {
  const std::string digest = text_at(descriptor, "digest");
  if (is_digest(digest))
    return {boost::system::in_place_value, "blobs/sha256/" + digits_of(digest)};
  return Error{fmt::format("\"{}\" is not a SHA-256 digest", printable(digest))};
}

// Sets the id of an image whose files are known.
Result<void> identify(const ImageArchive& archive, ListedImage& image) {
  // The name is HEX.json, blobs/sha256/HEX or sha256:HEX. Jib's config.json states no digest.
  const std::string digest = as_digest(std::filesystem::path(image.configuration).stem().string());
  if (!digest.empty()) image.digests.push_back(digest);
  const Result<std::string> text = archive.text(image.configuration, digest);
  if (!text) return text.error();
  const Result<Configuration> parsed = parse_configuration(*text);
  if (!parsed) return parsed.error();
  image.id = parsed->image.digest;
  return {};
}

void add_annotated_names(const nlohmann::json& annotations, ListedImage& image) {
  const std::string full = text_at(annotations, "io.containerd.image.name");
  const std::string reference = text_at(annotations, "org.opencontainers.image.ref.name");
  if (!full.empty()) image.names.push_back(full);
  const bool is_tag = reference.find_first_of(":/") == std::string::npos;
  if (reference.empty() || (is_tag && !image.names.empty())) return;
  image.names.push_back(reference);
  if (is_tag) image.tag = reference;
}

class IndexWalk {
 public:
  IndexWalk(const ImageArchive& archive, std::vector<ListedImage>& images)
      : archive_(archive), images_(images) {}

  // `parent` has the names and digests of the indexes above.
  void visit(const nlohmann::json& index, const ListedImage& parent) {
    // Variants such as amd64/v3 do not run on every processor, so they come last.
    for (const bool takes_variants : {false, true}) {
      for (const nlohmann::json& descriptor : list_at(index, "manifests")) {
        const nlohmann::json& platform = member_of(descriptor, "platform");
        const nlohmann::json& annotations = member_of(descriptor, "annotations");
        if (text_at(platform, "variant").empty() == takes_variants) continue;
        if (++descriptors_ > kMaxDescriptors) return;
        if (text_at(platform, "os") == "unknown" ||
            text_at(annotations, "vnd.docker.reference.type") == "attestation-manifest") {
          continue;
        }
        ListedImage image = parent;
        add_annotated_names(annotations, image);
        if (const Result<void> followed = follow(descriptor, image); !followed) {
          image.refusal = followed.error().message;
          images_.push_back(std::move(image));
        }
      }
    }
  }

  bool is_complete() const { return descriptors_ <= kMaxDescriptors; }

 private:
  Result<void> follow(const nlohmann::json& descriptor, ListedImage& image) {
    const Result<std::string> name = blob_name(descriptor);
    if (!name) return name.error();
    image.digests.push_back(text_at(descriptor, "digest"));
    if (image.digests.size() > kMaxIndexDepth) return Error{"its indexes are nested too deeply"};
    if (const nlohmann::json& platform = member_of(descriptor, "platform"); !platform.empty()) {
      if (Result<void> fits = check_platform(platform); !fits) return fits;
    }
    const Result<nlohmann::json> blob = read_archive_json(archive_, *name, image.digests.back());
    if (!blob) return blob.error();
    if (blob->contains("manifests")) {
      visit(*blob, image);
      return {};
    }
    const Result<std::string> configuration = blob_name(member_of(*blob, "config"));
    if (!configuration) return configuration.error();
    image.configuration = *configuration;
    for (const nlohmann::json& layer : list_at(*blob, "layers")) {
      const Result<std::string> file = blob_name(layer);
      if (!file) return file.error();
      image.layers.push_back(*file);
    }
    if (Result<void> identified = identify(archive_, image); !identified) return identified;
    images_.push_back(image);
    return {};
  }

  const ImageArchive& archive_;
  std::vector<ListedImage>& images_;
  int descriptors_ = 0;
};

}  // namespace

Result<std::string> read_small_file(const Extent& file) {
  if (file.size > kMaxJsonBytes) {
    return Error{fmt::format("it is larger than {} MiB", kMaxJsonBytes >> 20)};
  }
  std::string text;
  for (const ByteSource read = bytes_of(file);;) {
    const Result<std::string_view> bytes = read();
    if (!bytes) return bytes.error();
    if (bytes->empty()) return {boost::system::in_place_value, std::move(text)};
    text += *bytes;
  }
}

Result<ImageArchive> ImageArchive::open(const std::filesystem::path& path,
                                        const std::filesystem::path& scratch) {
  ImageArchive archive;
  if (std::error_code ignored; std::filesystem::is_directory(path, ignored)) {
    archive.folder_ = path;
    return archive;
  }
  const Result<Extent> file = open_extent(path);
  if (!file) return file.error();
  const Result<Extent> tar = decompressed(*file, scratch);
  if (!tar) return tar.error();
  if (const Result<void> read = archive.read_headers(*tar); !read) {
    return damaged_archive(read.error());
  }
  return archive;
}

Result<void> ImageArchive::read_headers(const Extent& tar) {
  for (TarReader reader(*tar.file);;) {
    const Result<archive_entry*> entry = reader.next();
    if (!entry) return entry.error();
    if (*entry == nullptr) return {};
    const char* name = archive_entry_pathname(*entry);
    const std::optional<std::string> path = entry_path(name != nullptr ? name : "");
    if (!path) return Error{fmt::format("{} leads out of the archive", printable(name))};
    const Extent data{tar.file, reader.position(), archive_entry_size(*entry)};
    if (data.size < 0 || data.size > tar.size - data.offset) {
      return Error{fmt::format("it is truncated in {}", printable(path->substr(1)))};
    }
    if (const char* linked = archive_entry_hardlink(*entry)) {
      links_[*path] = linked;
    } else if (const char* target = archive_entry_symlink(*entry)) {
      links_[*path] = std::filesystem::path(*path).parent_path() / target;
    } else if (archive_entry_filetype(*entry) == AE_IFREG) {
      files_[*path] = data;
    }
  }
}

Result<Extent> ImageArchive::file(const std::string& name) const {
  std::optional<std::string> path = entry_path(name);
  for (int i = 0; i < kMaxArchiveLinks && path && links_.contains(*path); ++i) {
    path = entry_path(links_.at(*path));
  }
  if (!path) return Error{"it leads out of the archive"};
  if (!folder_.empty()) return open_extent(folder_.string() + *path);
  const auto found = files_.find(*path);
  if (found == files_.end()) return Error{"it is missing from the archive"};
  return found->second;
}

Result<std::string> ImageArchive::text(const std::string& name, const std::string& digest) const {
  const Result<Extent> found = file(name);
  Result<std::string> content = found ? read_small_file(*found) : found.error();
  if (!content) return Error{fmt::format("{}: {}", printable(name), content.error().message)};
  if (!digest.empty() && digest_of(*content) != digest) {
    return Error{fmt::format("{}: it is damaged: its digest is not {}", printable(name), digest)};
  }
  return content;
}

Result<std::vector<ListedImage>> list_images(const ImageArchive& archive) {
  const bool has_index = archive.file("index.json").has_value();
  const bool has_manifest = archive.file("manifest.json").has_value();
  if (!has_index && !has_manifest) {
    return Error{
        "it has neither manifest.json nor index.json, so it is truncated, or is neither an archive "
        "of `docker save` nor an OCI layout"};
  }
  // Since version 25 Docker writes both. Only the index has the digests of manifests, and only
  // manifest.json is sure to list an image without a name.
  std::vector<ListedImage> images;
  if (has_manifest) {
    const Result<nlohmann::json> manifest = read_archive_json(archive, "manifest.json", "");
    if (!manifest) return manifest.error();
    if (manifest->size() > kMaxDescriptors) return Error{"manifest.json lists too many images"};
    for (const nlohmann::json& entry : *manifest) {
      ListedImage& image = images.emplace_back();
      image.names = texts_at(entry, "RepoTags");
      image.configuration = text_at(entry, "Config");
      image.layers = texts_at(entry, "Layers");
      const Result<void> identified = identify(archive, image);
      if (!identified) image.refusal = identified.error().message;
    }
  }
  if (has_index) {
    const Result<nlohmann::json> index = read_archive_json(archive, "index.json", "");
    if (!index) return index.error();
    IndexWalk walk(archive, images);
    walk.visit(*index, {});
    if (!walk.is_complete()) return Error{"index.json lists too many images"};
  }
  return images;
}

}  // namespace faultline::images
