#include "harness/api/grpc/grpc_session.hpp"

#include <nghttp2/nghttp2.h>

#include <array>
#include <charconv>
#include <cstdint>
#include <new>

#include "harness/api/inflated.hpp"

namespace faultline::api {
namespace {

constexpr std::int32_t kMaxGrpcAnswerBytes = 16 << 20;
constexpr std::size_t kGrpcPrefixBytes = 5;

// A message follows a flag for compression, and its length.
std::string grpc_prefix(std::size_t size) {
  std::string prefix(1, '\0');
  for (int shift = 24; shift >= 0; shift -= 8) prefix += static_cast<char>(size >> shift);
  return prefix;
}

std::string_view as_text(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// libnghttp2 only reads them.
std::uint8_t* as_bytes(std::string_view text) {
  return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
}

std::string percent_decoded(std::string_view text) {
  std::string decoded;
  while (!text.empty()) {
    unsigned char byte = 0;
    const char* const at = text.data();
    const bool is_escape =
        text.size() >= 3 && *at == '%' && std::from_chars(at + 1, at + 3, byte, 16).ptr == at + 3;
    decoded += is_escape ? static_cast<char>(byte) : *at;
    text.remove_prefix(is_escape ? 3 : 1);
  }
  return decoded;
}

}  // namespace

// At most one stream is open, so each of these is about the current call.
struct GrpcSession::Callbacks {
  static GrpcSession& of(void* self) { return *static_cast<GrpcSession*>(self); }

  static int on_header(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name,
                       std::size_t name_size, const std::uint8_t* value, std::size_t value_size,
                       std::uint8_t /*flags*/, void* self) {
    const std::string_view text = as_text(value, value_size);
    if (as_text(name, name_size) == "grpc-status") of(self).status_ = text;
    if (as_text(name, name_size) == "grpc-message") of(self).answer_.error = percent_decoded(text);
    return 0;
  }

  static int on_data(nghttp2_session*, std::uint8_t /*flags*/, std::int32_t /*stream*/,
                     const std::uint8_t* bytes, std::size_t size, void* self) {
    std::string& data = of(self).answer_.data;
    data += as_text(bytes, size);
    return data.size() > kMaxGrpcAnswerBytes ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
  }

  static int on_frame(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    if (frame->hd.type == NGHTTP2_HEADERS && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) {
      of(self).answer_.status = of(self).status_;
      of(self).answer_.is_over = true;
    }
    return 0;
  }

  // A GOAWAY that leaves out the stream is reported as REFUSED_STREAM, too (RFC 9113, 8.7).
  static int on_close(nghttp2_session*, std::int32_t /*stream*/, std::uint32_t code, void* self) {
    Answer& answer = of(self).answer_;
    answer.is_unprocessed =
        code == NGHTTP2_REFUSED_STREAM && !answer.is_over && answer.data.empty();
    answer.is_over = true;
    of(self).stream_ = 0;
    return 0;
  }

  static ssize_t provide(nghttp2_session*, std::int32_t /*stream*/, std::uint8_t* buffer,
                         std::size_t room, std::uint32_t* flags, nghttp2_data_source*, void* self) {
    std::string& unsent = of(self).unsent_;
    const std::size_t size = unsent.copy(reinterpret_cast<char*>(buffer), room);
    unsent.erase(0, size);
    if (unsent.empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }
};

std::optional<std::vector<std::string>> GrpcSession::Answer::messages() const {
  std::vector<std::string> all;
  std::size_t room = kMaxGrpcAnswerBytes;
  for (std::string_view rest = data; !rest.empty();) {
    if (rest.size() < kGrpcPrefixBytes || (rest[0] != '\0' && rest[0] != '\1')) return std::nullopt;
    std::size_t size = 0;
    for (const unsigned char byte : rest.substr(1, kGrpcPrefixBytes - 1)) size = size << 8U | byte;
    const std::string_view sent = rest.substr(kGrpcPrefixBytes, size);
    std::optional<std::string> message = rest[0] == '\0' ? std::string(sent) : inflated(sent, room);
    if (sent.size() < size || !message) return std::nullopt;
    room -= std::min(room, message->size());
    all.push_back(std::move(*message));
    rest.remove_prefix(kGrpcPrefixBytes + size);
  }
  return all;
}

GrpcSession::GrpcSession() {
  nghttp2_session_callbacks* callbacks = nullptr;
  if (nghttp2_session_callbacks_new(&callbacks) != 0) throw std::bad_alloc();
  nghttp2_session_callbacks_set_on_header_callback(callbacks, Callbacks::on_header);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, Callbacks::on_data);
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, Callbacks::on_frame);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, Callbacks::on_close);
  nghttp2_session* session = nullptr;
  const int error = nghttp2_session_client_new(&session, callbacks, this);
  nghttp2_session_callbacks_del(callbacks);
  if (error != 0) throw std::bad_alloc();
  session_.reset(session, nghttp2_session_del);
  const std::array<nghttp2_settings_entry, 2> settings{
      {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0},
       {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kMaxGrpcAnswerBytes}}};
  nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(session, NGHTTP2_FLAG_NONE, 0, kMaxGrpcAnswerBytes);
}

bool GrpcSession::can_call() const {
  return stream_ == 0 && nghttp2_session_check_request_allowed(session_.get()) != 0;
}

void GrpcSession::call(const std::vector<std::pair<std::string, std::string>>& headers,
                       std::string_view message) {
  answer_ = {};
  status_.clear();
  unsent_ = grpc_prefix(message.size()).append(message);
  std::vector<nghttp2_nv> fields;  // libnghttp2 copies them, and puts the names in lower case.
  for (const auto& [name, value] : headers) {
    fields.push_back({as_bytes(name), as_bytes(value), name.size(), value.size(), 0});
  }
  const nghttp2_data_provider body{{}, Callbacks::provide};
  stream_ =
      nghttp2_submit_request(session_.get(), nullptr, fields.data(), fields.size(), &body, nullptr);
  answer_.is_over = answer_.is_unprocessed = stream_ < 0;
}

std::string GrpcSession::take_output() {
  std::string output;
  const std::uint8_t* bytes = nullptr;
  for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_.get(), &bytes)) > 0;) {
    output += as_text(bytes, static_cast<std::size_t>(size));
  }
  return output;
}

bool GrpcSession::receive(std::string_view bytes) {
  return nghttp2_session_mem_recv(session_.get(), as_bytes(bytes), bytes.size()) >= 0 &&
         nghttp2_session_want_read(session_.get()) != 0;
}

}  // namespace faultline::api
