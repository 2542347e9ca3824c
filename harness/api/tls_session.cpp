#include "harness/api/tls_session.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <ctime>
#include <map>
#include <vector>

#include "harness/core/cluster_secrets.hpp"
#include "harness/core/result.hpp"

namespace faultline::api {
namespace {

using TlsContext = std::shared_ptr<SSL_CTX>;
using Certificate = std::shared_ptr<X509>;

std::shared_ptr<BIO> open_pem(const std::string& source) {
  const std::string text = with_values(source, cluster_secrets().latest);
  if (text == source) return {BIO_new_file(source.c_str(), "r"), BIO_free};
  std::shared_ptr<BIO> memory(BIO_new(BIO_s_mem()), BIO_free);
  BIO_write(memory.get(), text.data(), static_cast<int>(text.size()));
  return memory;
}

// OpenSSL would ask for a password on the terminal.
int no_password(char* /*buffer*/, int /*size*/, int /*writes*/, void* /*data*/) {
  return -1;
}

std::vector<Certificate> certificates_in(const std::string& source) {
  std::vector<Certificate> all;
  const std::shared_ptr<BIO> pem = open_pem(source);
  while (X509* const one =
             pem ? PEM_read_bio_X509(pem.get(), nullptr, no_password, nullptr) : nullptr)
    all.emplace_back(one, X509_free);
  return all;
}

Error lacks(const std::string& source, const char* what) {
  return {fmt::format("{} cannot be read, or has no {} in the PEM format", source, what)};
}

Result<void> add_identity(SSL_CTX* context, const TlsFiles& files) {
  const std::vector<Certificate> chain = certificates_in(files.certificate);
  if (chain.empty()) return lacks(files.certificate, "certificate");
  // A node would refuse it without saying why. Virtual time begins before most were made.
  if (X509_cmp_current_time(X509_get0_notBefore(chain[0].get())) > 0 ||
      X509_cmp_current_time(X509_get0_notAfter(chain[0].get())) < 0) {
    return Error{fmt::format("{} is not valid on {:%F}, which is the date on the nodes",
                             files.certificate, fmt::gmtime(std::time(nullptr)))};
  }
  SSL_CTX_use_certificate(context, chain[0].get());
  for (const Certificate& issuer : std::span(chain).subspan(1))
    SSL_CTX_add1_chain_cert(context, issuer.get());
  const std::shared_ptr<BIO> pem = open_pem(files.key);
  const std::shared_ptr<EVP_PKEY> key(
      pem ? PEM_read_bio_PrivateKey(pem.get(), nullptr, no_password, nullptr) : nullptr,
      EVP_PKEY_free);
  if (!key) return lacks(files.key, "unencrypted key");
  if (SSL_CTX_use_PrivateKey(context, key.get()) == 1 && SSL_CTX_check_private_key(context) == 1)
    return {};
  return Error{fmt::format("{} is not the key of {}", files.key, files.certificate)};
}

// The files are read when they are first needed, since `install` or `setup` may make them.
Result<TlsContext> context_for(const TlsFiles& files) {
  thread_local std::map<std::pair<TlsFiles, std::string>, TlsContext> known;
  const std::pair key(files, with_values(files.authority + files.key, cluster_secrets().latest));
  if (const auto found = known.find(key); found != known.end()) return found->second;
  // The machine's configuration would make runs differ between machines.
  OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr);
  const TlsContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  if (!context) return Error{"OpenSSL cannot be set up"};
  if (!files.authority.empty()) {
    const std::vector<Certificate> authorities = certificates_in(files.authority);
    if (authorities.empty()) return lacks(files.authority, "certificate");
    for (const Certificate& one : authorities)
      X509_STORE_add_cert(SSL_CTX_get_cert_store(context.get()), one.get());
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
    X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context.get()),
                                X509_V_FLAG_NO_CHECK_TIME | X509_V_FLAG_PARTIAL_CHAIN);
  }
  if (!files.certificate.empty()) {
    if (const Result<void> added = add_identity(context.get(), files); !added) return added.error();
  }
  return known[key] = context;
}

}  // namespace

TlsSession::TlsSession(const TlsFiles& files, const std::string& address,
                       std::string_view protocol) {
  const Result<TlsContext> context = context_for(files);
  if (!context) {
    problem_ = "TLS: " + context.error().message;
    return;
  }
  session_.reset(SSL_new(context->get()), SSL_free);
  if (!session_) throw std::bad_alloc();
  SSL* const session = session_.get();
  SSL_set_bio(session, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_connect_state(session);
  const std::string offer = static_cast<char>(protocol.size()) + std::string(protocol);
  SSL_set_alpn_protos(session, reinterpret_cast<const unsigned char*>(offer.data()),
                      static_cast<unsigned>(offer.size()));
  const std::string& name = files.server_name.empty() ? address : files.server_name;
  if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session), name.c_str()) == 1) return;
  SSL_set1_host(session, name.c_str());
  SSL_set_tlsext_host_name(session, name.c_str());
}

void TlsSession::note_failure(int result) {
  const int cause = SSL_get_error(session_.get(), result);
  if (cause == SSL_ERROR_WANT_READ) return;
  has_ended_ = cause == SSL_ERROR_ZERO_RETURN;
  if (has_ended_) return;
  const long check = SSL_get_verify_result(session_.get());
  if (check != X509_V_OK && SSL_get_verify_mode(session_.get()) == SSL_VERIFY_PEER) {
    const bool is_name =
        check == X509_V_ERR_IP_ADDRESS_MISMATCH || check == X509_V_ERR_HOSTNAME_MISMATCH;
    problem_ =
        fmt::format("TLS: the node's certificate: {}{}", X509_verify_cert_error_string(check),
                    is_name ? R"(; give the name that it has in "tls": {"name": ...})" : "");
  } else {
    const char* const reason = ERR_reason_error_string(ERR_peek_error());
    problem_ = fmt::format("TLS: {}", reason != nullptr ? reason : "the session has failed");
  }
}

bool TlsSession::shake_hands() {
  if (!problem_.empty()) return false;
  ERR_clear_error();
  const int result = SSL_do_handshake(session_.get());
  if (result != 1) note_failure(result);
  return result == 1;
}

void TlsSession::write(std::string_view bytes) {
  ERR_clear_error();
  const int result = SSL_write(session_.get(), bytes.data(), static_cast<int>(bytes.size()));
  if (result <= 0) note_failure(result);
}

std::size_t TlsSession::read(std::span<char> buffer, bool peeks) {
  ERR_clear_error();
  const int result =
      (peeks ? SSL_peek : SSL_read)(session_.get(), buffer.data(), static_cast<int>(buffer.size()));
  if (result <= 0) note_failure(result);
  return static_cast<std::size_t>(std::max(result, 0));
}

std::string TlsSession::take_output() {
  if (!session_) return "";
  BIO* const output = SSL_get_wbio(session_.get());
  std::string bytes(BIO_ctrl_pending(output), '\0');
  BIO_read(output, bytes.data(), static_cast<int>(bytes.size()));
  return bytes;
}

void TlsSession::receive(std::string_view bytes) {
  BIO_write(SSL_get_rbio(session_.get()), bytes.data(), static_cast<int>(bytes.size()));
}

}  // namespace faultline::api
