#include "harness/environments/images/image_store.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include <algorithm>
#include <sstream>

#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/images/configuration.hpp"
#include "harness/environments/images/digest.hpp"
#include "harness/environments/images/image_cache.hpp"
#include "harness/environments/images/image_name.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/run_program.hpp"

namespace faultline::images {

namespace {

constexpr std::chrono::seconds kInspectLimit{30};

// It holds nullopt if a source does not have the image.
using Lookup = Result<std::optional<Image>>;

bool ends_search(const Lookup& lookup) {
  return !lookup || lookup->has_value();
}

// Returns a text that changes when the archive does. The blobs of a layout never change.
std::string archive_stamp(const std::filesystem::path& path) {
  std::string stamp;
  for (const std::filesystem::path& file : {path, path / "index.json", path / "manifest.json"}) {
    struct stat status {};
    if (::stat(file.c_str(), &status) != 0) continue;
    stamp += fmt::format("{} {} {}.{};", status.st_ino, status.st_size, status.st_mtim.tv_sec,
                         status.st_mtim.tv_nsec);
  }
  return stamp;
}

// A catalogue has what is needed to match names without reading the archive.
std::string format_catalogue(const std::string& stamp, const std::vector<ListedImage>& images) {
  nlohmann::json catalogue{{"stamp", stamp}};
  for (const ListedImage& image : images) {
    catalogue["images"].push_back(
        {{"names", image.names}, {"tag", image.tag}, {"digests", image.digests}, {"id", image.id}});
  }
  return catalogue.dump();
}

std::optional<std::vector<ListedImage>> parse_catalogue(const std::string& stamp,
                                                        const std::string& text) {
  const nlohmann::json catalogue = nlohmann::json::parse(text, nullptr, false);
  if (stamp.empty() || text_at(catalogue, "stamp") != stamp) return std::nullopt;
  std::vector<ListedImage> images;
  for (const nlohmann::json& entry : list_at(catalogue, "images")) {
    ListedImage& image = images.emplace_back();
    image.names = texts_at(entry, "names");
    image.tag = text_at(entry, "tag");
    image.digests = texts_at(entry, "digests");
    image.id = text_at(entry, "id");
  }
  return images;
}

// Returns the line that is an id. Warnings may surround it, and Podman prints no prefix.
std::string id_among(const std::string& output) {
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    if (std::string id = as_digest(trimmed(line)); !id.empty()) return id;
  }
  return "";
}

std::string complaint_of(const Result<local::ProgramRun>& run) {
  if (!run) return run.error().message;
  std::string last = fmt::format("exit code {}", run->code);
  std::istringstream lines(run->output);
  for (std::string line; std::getline(lines, line);) {
    if (!trimmed(line).empty()) last = printable(trimmed(line).substr(0, 300));
  }
  return last;
}

std::string describe_contents(const std::vector<ListedImage>& images) {
  constexpr std::size_t kMaxShown = 5;
  std::vector<std::string> names;
  for (const ListedImage& image : images) {
    if (names.size() == kMaxShown) names.emplace_back("...");
    if (names.size() > kMaxShown) break;
    const std::string unnamed =
        "an image without a name" + (image.tag.empty() ? "" : ", tagged " + image.tag);
    names.push_back(printable(image.names.empty() ? unnamed : image.names.front()));
  }
  return names.empty() ? "" : fmt::format(" (it has {})", fmt::join(names, ", "));
}

// One search for an image. `pin` is the digest that it must have, or is empty.
class ImageSearch {
 public:
  ImageSearch(ImageCache& cache, std::string name, std::string pin)
      : cache_(cache), name_(std::move(name)), pin_(std::move(pin)) {}

  Result<Image> run(const std::vector<std::filesystem::path>& archives) {
    Lookup found = look_everywhere(archives);
    const std::string image = printable(name_) + (pin_.empty() ? "" : " (" + pin_ + ")");
    if (!found) return Error{fmt::format("the image {} {}", image, found.error().message)};
    if (found->has_value()) return std::move(**found);
    return Error{fmt::format(
        "the image {} was not found in {}, or the cache; pull or build it, or give its archive "
        "with --images FILE",
        image, fmt::join(places_, ", "))};
  }

 private:
  const std::string& wanted() const { return pin_.empty() ? name_ : pin_; }

  Lookup look_everywhere(const std::vector<std::filesystem::path>& archives) {
    if (std::optional<Image> image = cache_.find(full_name(wanted()))) return image;
    for (const std::filesystem::path& path : archives) {
      const std::string shown = printable(path.string());
      Lookup found = look_in_archive(path);
      if (!found) return unreadable(shown, found.error());
      if (found->has_value()) return found;
      places_.push_back(shown + contents_);
    }
    for (const char* engine : {"docker", "podman"}) {
      Lookup found = look_in_engine(engine, wanted());
      // With the containerd store, Docker does not know an image by its configuration's digest.
      if (!ends_search(found) && !pin_.empty() && is_image_name(name_)) {
        found = look_in_engine(engine, name_);
      }
      if (!found) return unreadable(engine, found.error());
      if (found->has_value()) return found;
      places_.push_back(fmt::format("{} ({})", engine, absence_));
    }
    if (!pin_.empty()) return std::optional<Image>();
    return cache_.find(cache_.note(key_of_name(name_)));
  }

  static std::string key_of_name(const std::string& name) {
    return "name:" + full_name_without_localhost(name);
  }

  static Error unreadable(const std::string& source, const Error& cause) {
    return Error{fmt::format("cannot be taken from {}: {}", source, cause.message)};
  }

  Lookup look_in_archive(const std::filesystem::path& given) {
    std::error_code ignored;
    std::filesystem::path path = std::filesystem::absolute(given, ignored).lexically_normal();
    if (!path.has_filename()) path = path.parent_path();
    const auto choose = [&](const std::vector<ListedImage>& images) {
      contents_ = describe_contents(images);
      const ListedImage* const match = match_name(wanted(), images, path);
      const bool is_other =
          match != nullptr && !pin_.empty() && !match->id.empty() && match->id != pin_;
      return is_other ? nullptr : match;
    };
    const std::string key = "archive " + path.string();
    const std::string stamp = archive_stamp(given);
    if (const auto images = parse_catalogue(stamp, cache_.note(key))) {
      const ListedImage* listed = choose(*images);
      if (listed == nullptr) return std::optional<Image>();
      // If the image is not unpacked, another process may be doing that now.
      if (!cache_.find(listed->id)) cache_.lock();
      if (std::optional<Image> image = cache_.find(listed->id)) {
        remember_names(*listed);
        return image;
      }
    }
    const Result<std::filesystem::path> scratch = cache_.lock();
    const Result<ImageArchive> archive =
        scratch ? ImageArchive::open(given, *scratch) : scratch.error();
    const Result<std::vector<ListedImage>> images =
        archive ? list_images(*archive) : archive.error();
    if (!images) return images.error();
    cache_.set_note(key, format_catalogue(stamp, *images));
    const ListedImage* listed = choose(*images);
    if (listed == nullptr) return std::optional<Image>();
    Result<Image> image = cache_.unpack(*archive, *listed);
    if (!image) return image.error();
    remember_names(*listed);
    return std::optional(std::move(*image));
  }

  // The replay of an old run must not change what a name means.
  void remember_names(const ListedImage& listed) {
    if (!pin_.empty()) return;
    cache_.set_note(key_of_name(name_), listed.id);
    for (const std::string& name : listed.names) {
      cache_.set_note(key_of_name(name), listed.id);
    }
  }

  Lookup look_in_engine(const std::string& engine, const std::string& name) {
    absence_ = "it is not installed";
    if (local::find_program(engine).empty()) return std::optional<Image>();
    const Result<local::ProgramRun> run = local::run_program(
        {engine, "image", "inspect", "--format", "{{.Id}}", name}, kInspectLimit);
    const std::string id = run && run->code == 0 ? id_among(run->output) : "";
    absence_ = complaint_of(run);
    if (id.empty()) return std::optional<Image>();

    const auto digest = [&] {
      const std::string noted = cache_.note("id " + id);
      return is_digest(noted) ? noted : id;
    };
    if (!cache_.find(digest())) cache_.lock();  // Another process may be unpacking it now.
    std::optional<Image> image = cache_.find(digest());
    if (!image) {
      Result<Image> saved = save_from_engine(engine, id);
      if (!saved) return saved.error();
      image = std::move(*saved);
      cache_.set_note("id " + id, image->digest);
    }
    if (pin_.empty() || image->digest == pin_) return image;
    absence_ = "there the name now means " + image->digest;
    return std::optional<Image>();
  }

  Result<Image> save_from_engine(const std::string& engine, const std::string& id) {
    const Result<std::filesystem::path> scratch = cache_.lock();
    if (!scratch) return scratch.error();
    const std::filesystem::path file = *scratch / (engine + digits_of(id) + ".tar");
    const Result<local::ProgramRun> run =
        local::run_program({engine, "save", "-o", file, id}, {}, true);
    if (!run || run->code != 0) {
      return Error{fmt::format("`{} save` failed: {}", engine, complaint_of(run))};
    }
    const Result<ImageArchive> archive = ImageArchive::open(file, *scratch);
    const Result<std::vector<ListedImage>> images =
        archive ? list_images(*archive) : archive.error();
    if (!images) return images.error();
    if (images->empty()) return Error{fmt::format("`{} save` wrote no image", engine)};
    const auto usable = std::ranges::find_if(*images, [](auto& one) { return !one.id.empty(); });
    return cache_.unpack(*archive, usable != images->end() ? *usable : images->front());
  }

  ImageCache& cache_;
  std::string name_;
  std::string pin_;
  std::vector<std::string> places_;  // where the image is not
  std::string contents_;             // of the archive that was read last
  std::string absence_;              // why the engine that was asked last does not have it
};

}  // namespace

Result<Image> find_image(const std::string& name, const ImageSources& sources) {
  if (!is_image_name(name)) {
    return Error{fmt::format("\"{}\" is not a valid name of an image", printable(name))};
  }
  Result<ImageCache> cache = ImageCache::open(sources.cache);
  if (!cache) return cache.error();
  return ImageSearch(*cache, name, "").run(sources.archives);
}

Result<Image> find_pinned_image(const std::string& digest, const std::string& name,
                                const ImageSources& sources) {
  if (!is_digest(digest)) {
    return Error{fmt::format("\"{}\" is not a valid digest for the image {}", printable(digest),
                             printable(name))};
  }
  Result<ImageCache> cache = ImageCache::open(sources.cache);
  if (!cache) return cache.error();
  return ImageSearch(*cache, name, digest).run(sources.archives);
}

}  // namespace faultline::images
