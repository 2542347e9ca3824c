// ImageArchive: the files of an archive of `docker save` or of an OCI layout, and the images that
// they describe. Errors do not name the archive. One thread.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/environments/images/tar_reader.hpp"

namespace faultline::images {

// Returns the content of a JSON file. Fails if it is too large for one.
Result<std::string> read_small_file(const Extent& file);

class ImageArchive {
 public:
  // `path` is a folder or a tar file. A compressed one is copied to a nameless file in `scratch`.
  static Result<ImageArchive> open(const std::filesystem::path& path,
                                   const std::filesystem::path& scratch);

  Result<Extent> file(const std::string& name) const;
  // Returns the content of a JSON file, which must have the digest unless that is empty.
  Result<std::string> text(const std::string& name, const std::string& digest) const;

 private:
  Result<void> read_headers(const Extent& tar);

  std::filesystem::path folder_;  // It is empty for a tar file.
  std::map<std::string, Extent> files_;
  std::map<std::string, std::string> links_;
};

struct ListedImage {
  std::vector<std::string> names;    // as the archive spells them
  std::string tag;                   // if an OCI layout has only a tag for it
  std::vector<std::string> digests;  // of the indexes that lead to it, its manifest, and so on
  std::string id;                    // the digest of its configuration; empty if it is refused
  std::string refusal;               // why it cannot be used
  std::string configuration;         // the name of a file in the archive
  std::vector<std::string> layers;   // likewise, lowest first
};

// An image is listed once for each place that mentions it. Attestations are left out.
Result<std::vector<ListedImage>> list_images(const ImageArchive& archive);

}  // namespace faultline::images
