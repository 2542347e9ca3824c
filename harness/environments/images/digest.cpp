#include "harness/environments/images/digest.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/evp.h>

#include <array>
#include <cassert>

namespace faultline::images {

Sha256::Sha256() : context_(EVP_MD_CTX_new(), &EVP_MD_CTX_free) {
  const int started = EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr);
  assert(started == 1);
  static_cast<void>(started);
}

void Sha256::add(std::string_view bytes) {
  EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size());
}

std::string Sha256::finish() {
  std::array<unsigned char, 32> sum{};
  EVP_DigestFinal_ex(context_.get(), sum.data(), nullptr);
  return fmt::format("{}{:02x}", kDigestPrefix, fmt::join(sum, ""));
}

std::string digest_of(std::string_view bytes) {
  Sha256 sum;
  sum.add(bytes);
  return sum.finish();
}

bool is_digest(std::string_view text) {
  return text.starts_with(kDigestPrefix) && text.size() == kDigestPrefix.size() + 64 &&
         text.find_first_not_of("0123456789abcdef", kDigestPrefix.size()) == std::string::npos;
}

std::string as_digest(std::string_view text) {
  if (is_digest(text)) return std::string(text);
  const std::string prefixed = fmt::format("{}{}", kDigestPrefix, text);
  return is_digest(prefixed) ? prefixed : "";
}

std::string digits_of(std::string_view digest) {
  assert(is_digest(digest));
  return std::string(digest.substr(kDigestPrefix.size()));
}

}  // namespace faultline::images
