#include "tests/harness/environments/images/made_images.hpp"

#include <fmt/format.h>
#include <lzma.h>
#include <sys/stat.h>
#include <zlib.h>
#include <zstd.h>

#include <algorithm>

#include "harness/environments/images/digest.hpp"

namespace faultline::images {

namespace {

constexpr const char* kStandIn = R"sh(#!/bin/sh
echo "${0##*/} $1" >>"${0%/*}/calls"
[ -e "$0.id" ] || { echo "Cannot connect to the daemon" >&2; exit 1; }
echo "WARNING: something" >&2
if [ "$1" = save ]; then cp "$0.tar" "$3"; else cat "$0.id"; fi
)sh";

std::string tar_member(const TarEntry& entry) {
  const bool is_link = entry.type == '1' || entry.type == '2';
  const std::string data = is_link ? "" : entry.text;
  std::string header(512, '\0');
  const auto put = [&](std::size_t at, const std::string& text) {
    header.replace(at, text.size(), text);
  };
  put(0, entry.name.substr(0, 100));
  put(100, fmt::format("{:07o} 0000123 0000123 {:011o} {:011o} {:8}{}", entry.mode, data.size(),
                       kEntryTime, "", entry.type));
  if (is_link) put(157, entry.text.substr(0, 100));
  put(257, "ustar");
  put(263, "00");
  unsigned sum = 0;
  for (const char c : header) sum += static_cast<unsigned char>(c);
  put(148, fmt::format("{:07o}", sum));
  return header + data + std::string((512 - data.size() % 512) % 512, '\0');
}

std::string pax_record(const std::string& key, const std::string& value) {
  const std::string rest = fmt::format(" {}={}\n", key, value);
  std::size_t size = rest.size();
  while (std::to_string(size).size() + rest.size() != size) ++size;
  return std::to_string(size) + rest;
}

}  // namespace

std::string tar_of(const TarEntries& entries) {
  const auto needs_pax = [](const std::string& name) {
    return name.size() > 100 || std::ranges::any_of(name, [](char c) { return (c & 0x80) != 0; });
  };
  std::string tar;
  for (const TarEntry& entry : entries) {
    std::string records = needs_pax(entry.name) ? pax_record("path", entry.name) : "";
    if ((entry.type == '1' || entry.type == '2') && needs_pax(entry.text)) {
      records += pax_record("linkpath", entry.text);
    }
    if (!records.empty()) tar += tar_member({"pax", records, 'x'});
    tar += tar_member(entry);
  }
  return tar + std::string(1024, '\0');
}

std::string compressed(const std::string& bytes, const std::string& filter) {
  std::vector<unsigned char> in(bytes.begin(), bytes.end());
  std::vector<unsigned char> out(2 * in.size() + 1024);
  std::size_t size = 0;
  if (filter == "zstd") {
    size = ZSTD_compress(out.data(), out.size(), in.data(), in.size(), 1);
  } else if (filter == "xz") {
    EXPECT_EQ(lzma_easy_buffer_encode(0, LZMA_CHECK_CRC32, nullptr, in.data(), in.size(),
                                      out.data(), &size, out.size()),
              LZMA_OK);
  } else {
    z_stream stream{};
    stream.next_in = in.data();
    stream.avail_in = static_cast<uInt>(in.size());
    stream.next_out = out.data();
    stream.avail_out = static_cast<uInt>(out.size());
    deflateInit2(&stream, 1, Z_DEFLATED, 31, 8, Z_DEFAULT_STRATEGY);
    deflate(&stream, Z_FINISH);
    size = stream.total_out;
    deflateEnd(&stream);
  }
  return {out.data(), out.data() + size};
}

std::string MadeImage::configuration() const {
  nlohmann::json all{{"os", "linux"}, {"architecture", architecture}, {"config", settings}};
  all["rootfs"]["type"] = "layers";
  for (const std::string& layer : layers) all["rootfs"]["diff_ids"].push_back(digest_of(layer));
  return all.dump();
}

std::string MadeImage::id() const {
  return digest_of(configuration());
}

MadeImage image_with(const std::string& text) {
  return {{tar_of({{"name", text}})}};
}

TarEntries saved_files(const std::map<std::string, MadeImage>& images) {
  TarEntries files;
  nlohmann::json manifest;
  std::map<std::string, std::string> stored;
  for (const auto& [name, image] : images) {
    nlohmann::json entry{{"Config", digits_of(image.id()) + ".json"}};
    entry["RepoTags"].push_back(name);
    for (const std::string& layer : image.layers) {
      const std::string file = fmt::format("{}/layer.tar", files.size());
      const auto [first, is_new] = stored.emplace(layer, file);
      files.push_back(is_new ? TarEntry{file, layer} : TarEntry{file, "../" + first->second, '2'});
      entry["Layers"].push_back(file);
    }
    files.push_back({entry["Config"], image.configuration()});
    manifest.push_back(entry);
  }
  files.push_back({"manifest.json", manifest.dump()});
  return files;
}

nlohmann::json add_blob(TarEntries& layout, const std::string& bytes) {
  layout.push_back({"blobs/sha256/" + digits_of(digest_of(bytes)), bytes});
  return {{"digest", digest_of(bytes)}, {"size", bytes.size()}};
}

nlohmann::json add_manifest(TarEntries& layout, const MadeImage& image) {
  nlohmann::json manifest{{"config", add_blob(layout, image.configuration())}};
  for (const std::string& layer : image.layers) {
    manifest["layers"].push_back(add_blob(layout, compressed(layer, "gzip")));
  }
  return add_blob(layout, manifest.dump());
}

std::string index_of(const std::vector<nlohmann::json>& descriptors) {
  return nlohmann::json{{"schemaVersion", 2}, {"manifests", descriptors}}.dump();
}

std::map<std::string, std::string> tree_of(const std::filesystem::path& folder) {
  std::map<std::string, std::string> tree;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    struct stat status {};
    ::lstat(entry.path().c_str(), &status);
    std::string& text = tree[entry.path().lexically_relative(folder)];
    const unsigned mode = status.st_mode & 07777;
    if (S_ISLNK(status.st_mode)) {
      text = "-> " + std::filesystem::read_symlink(entry).string();
    } else if (S_ISREG(status.st_mode)) {
      text = fmt::format("{:o} {}", mode, slurp(entry));
    } else {
      text = fmt::format("{} {:o}", S_ISDIR(status.st_mode) ? "folder" : "special", mode);
    }
  }
  return tree;
}

ImageFixture::ImageFixture() {
  std::filesystem::create_directory(scratch_ / "bin");
  for (const char* engine : {"bin/docker", "bin/podman"}) {
    spill(scratch_ / engine, kStandIn);
    ::chmod((scratch_ / engine).c_str(), 0755);
  }
  const char* path = std::getenv("PATH");
  former_path_ = path != nullptr ? path : "/usr/bin:/bin";
  ::setenv("PATH", ((scratch_ / "bin:").string() + former_path_).c_str(), 1);
}

ImageFixture::~ImageFixture() {
  ::setenv("PATH", former_path_.c_str(), 1);
}

void ImageFixture::add_archive(const std::string& name, const std::string& bytes) {
  spill(scratch_ / name, bytes);
  sources_.archives.push_back(scratch_ / name);
}

void ImageFixture::add_folder(const std::string& name, const TarEntries& files) {
  for (const TarEntry& file : files) {
    std::filesystem::create_directories((scratch_ / name / file.name).parent_path());
    spill(scratch_ / name / file.name, file.text);
  }
  sources_.archives.push_back(scratch_ / name);
}

void ImageFixture::give_engine(const std::string& engine, const std::string& id,
                               const std::string& archive) {
  spill(scratch_ / "bin" / (engine + ".id"), id + "\n");
  spill(scratch_ / "bin" / (engine + ".tar"), archive);
}

std::string ImageFixture::take_engine_calls() {
  std::string calls = slurp(scratch_ / "bin/calls");
  std::filesystem::remove(scratch_ / "bin/calls");
  return calls;
}

std::string ImageFixture::look_up(const std::string& name) const {
  const Result<Image> image = find_image(name, sources_);
  return image ? slurp(image->root + "/name") : image.error().message;
}

}  // namespace faultline::images
