#include "harness/environments/images/image_name.hpp"

#include <algorithm>

#include "harness/environments/images/digest.hpp"

namespace faultline::images {

namespace {

enum class Likeness { none, similar, same };

Likeness likeness_of(const std::string& wanted, const ListedImage& image,
                     const std::filesystem::path& archive) {
  if (is_digest(wanted)) {
    const bool has_it = image.id == wanted || std::ranges::count(image.digests, wanted) > 0;
    return has_it ? Likeness::same : Likeness::none;
  }
  Likeness best = Likeness::none;
  const std::string plain = full_name_without_localhost(wanted);
  for (const std::string& name : image.names) {
    if (full_name(name) == wanted) return Likeness::same;
    if (full_name_without_localhost(name) == plain) best = Likeness::similar;
  }
  if (best != Likeness::none || image.tag.empty()) return best;
  // The layout app.tar.gz has the image app:TAG.
  for (std::filesystem::path stem = archive.filename();; stem = stem.stem()) {
    if (full_name(stem.string() + ":" + image.tag) == plain) return Likeness::similar;
    if (!stem.has_extension()) break;
  }
  return Likeness::none;
}

}  // namespace

bool is_image_name(std::string_view name) {
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  return !name.empty() && is_plain(name.front()) && std::ranges::all_of(name, [&](char c) {
    return is_plain(c) || std::string_view("._-:/@[]").find(c) != std::string_view::npos;
  });
}

std::string full_name(std::string_view name) {
  if (std::string digest = as_digest(name.substr(name.find('@') + 1)); !digest.empty()) {
    return digest;
  }
  std::string registry = "docker.io";
  const std::string_view first = name.substr(0, name.find('/'));
  if (first.size() < name.size() &&
      (first == "localhost" || first.find_first_of(".:") != std::string_view::npos)) {
    if (first != "index.docker.io") registry = first;
    name.remove_prefix(first.size() + 1);
  }
  const bool is_official = registry == "docker.io" && name.find('/') == std::string_view::npos;
  const bool has_tag = name.find(':') != std::string_view::npos;
  return registry + (is_official ? "/library/" : "/") + std::string(name) +
         (has_tag ? "" : ":latest");
}

std::string full_name_without_localhost(std::string_view name) {
  constexpr std::string_view kLocalhost = "localhost/";
  return full_name(name.substr(name.starts_with(kLocalhost) ? kLocalhost.size() : 0));
}

const ListedImage* match_name(const std::string& name, const std::vector<ListedImage>& images,
                              const std::filesystem::path& archive) {
  const std::string wanted = full_name(name);
  const ListedImage* match = nullptr;
  std::pair best(Likeness::none, true);
  for (const ListedImage& image : images) {
    const std::pair rank(likeness_of(wanted, image, archive), !image.id.empty());
    if (rank <= best) continue;
    best = rank;
    match = &image;
  }
  return match;
}

}  // namespace faultline::images
