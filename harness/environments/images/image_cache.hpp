// ImageCache: the folder that has the unpacked images. Processes share it, each thread with an
// object of its own. Whatever is in it appears by a rename, so readers need no lock.
//
//   DIGITS/root, DIGITS/config.json   an image
//   notes/                            what names, the ids of Docker, and archives stand for
//   lock, unfinished/                 the lock of the one writer, and its temporary files
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/core/result.hpp"
#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/images/image.hpp"
#include "harness/environments/images/image_archive.hpp"

namespace faultline::images {

class ImageCache {
 public:
  // Creates the folder if necessary, and makes it private. Fails if it belongs to another user.
  static Result<ImageCache> open(const std::filesystem::path& folder);
  ImageCache(ImageCache&&) = default;
  ~ImageCache();

  // Returns nullopt if `digest` is invalid, or if that image is not unpacked.
  std::optional<Image> find(const std::string& digest) const;
  // Returns the image, and unpacks it unless that has been done.
  Result<Image> unpack(const ImageArchive& archive, const ListedImage& listed);

  std::string note(const std::string& key) const;  // It is empty if there is none.
  // A note that cannot be written is left out: the image can be used without it.
  void set_note(const std::string& key, const std::string& text);

  // Waits for the lock, which this object keeps from then on. Returns a folder for temporary files.
  Result<std::filesystem::path> lock();

 private:
  explicit ImageCache(std::filesystem::path folder) : folder_(std::move(folder)) {}

  std::filesystem::path folder_;
  FileDescriptor lock_;
};

}  // namespace faultline::images
