// Small images that tests make themselves, and a fixture with a cache and stand-ins for Docker and
// Podman.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/environments/images/image_store.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::images {

struct TarEntry {
  std::string name;
  std::string text = {};  // the content, or the target of a link
  char type = '0';        // '1' hard link, '2' symbolic link, '3' device, '5' folder, '6' FIFO
  unsigned mode = 0644;
};
using TarEntries = std::vector<TarEntry>;

inline constexpr int kEntryTime = 1'000'000'000;

// Names that are long or not ASCII go into pax headers.
std::string tar_of(const TarEntries& entries);
std::string compressed(const std::string& bytes, const std::string& filter);  // gzip, xz or zstd

struct MadeImage {
  std::vector<std::string> layers;
  nlohmann::json settings = nlohmann::json::object();
  std::string architecture = "amd64";

  std::string configuration() const;
  std::string id() const;
};

// Returns an image whose only file, /name, has that text.
MadeImage image_with(const std::string& text);

// Returns the files of the old layout of `docker save`, where equal layers are links.
TarEntries saved_files(const std::map<std::string, MadeImage>& images);

// These add blobs to an OCI layout, and return a descriptor.
nlohmann::json add_blob(TarEntries& layout, const std::string& bytes);
nlohmann::json add_manifest(TarEntries& layout, const MadeImage& image);
std::string index_of(const std::vector<nlohmann::json>& descriptors);

// Returns the type, mode and content of everything in the folder, by relative path.
std::map<std::string, std::string> tree_of(const std::filesystem::path& folder);

class ImageFixture : public testing::Test {
 public:
  ImageFixture();
  ~ImageFixture() override;

 protected:
  void add_archive(const std::string& name, const std::string& bytes);
  void add_folder(const std::string& name, const TarEntries& files);
  // Makes the stand-in print `id` for every name, and save `archive`.
  void give_engine(const std::string& engine, const std::string& id, const std::string& archive);
  std::string take_engine_calls();  // such as "docker image\ndocker save\n"
  // Returns the text of the image's file /name, or else the error.
  std::string look_up(const std::string& name) const;

  ScratchDirectory scratch_{kInMemory};
  ImageSources sources_{scratch_ / "cache"};

 private:
  std::string former_path_;
};

}  // namespace faultline::images
