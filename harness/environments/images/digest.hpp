// Digests as images have them: "sha256:" and 64 hexadecimal digits. Any thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace faultline::images {

inline constexpr std::string_view kDigestPrefix = "sha256:";

class Sha256 {
 public:
  Sha256();
  void add(std::string_view bytes);
  std::string finish();  // Returns the digest. Call it once.

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

std::string digest_of(std::string_view bytes);

bool is_digest(std::string_view text);

// Returns the digest that `text` is, with or without its prefix, or else an empty text.
std::string as_digest(std::string_view text);

// Returns the digits of a valid digest, which are safe as the name of a file.
std::string digits_of(std::string_view digest);

}  // namespace faultline::images
