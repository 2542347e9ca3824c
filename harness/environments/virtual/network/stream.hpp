// Stream: a socket of a connection, TCP's or a local one, or one that listens. Local ones may carry
// open files, and packets whose borders are kept (SOCK_SEQPACKET). One thread.
#pragma once

#include <sys/socket.h>

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "harness/environments/virtual/network/sockets.hpp"

namespace faultline::virtual_time {

class Stream final : public Socket {
 public:
  using Socket::Socket;
  // Two that are connected with each other, on one host.
  static std::pair<std::shared_ptr<Stream>, std::shared_ptr<Stream>> make_pair(Exchange& exchange,
                                                                               NodeId host,
                                                                               Transport transport);
  std::uint32_t ready() const override;
  std::size_t unread() const override { return in_.size() - taken_; }
  std::string_view input() const override {
    return borders_.empty() ? std::string_view(in_).substr(taken_) : std::string_view();
  }
  std::size_t room() const override;
  const File* echo() const override;
  long connect(const Address& address) override;  // -EINPROGRESS as a rule: then wait until ready()
  bool is_connecting() const { return state_ == State::connecting; }
  bool has_peer() const override { return state_ == State::connected; }
  long listen();
  bool is_open() const override { return state_ == State::listening; }
  long accept(std::shared_ptr<Stream>& accepted);
  long send(const Message& message) override;
  Transmission transmission_of(std::string_view bytes) const {
    return {PointCall::send, host_, other_host(), bytes, !was_connected_};
  }
  // Also reads the bytes, which the program is about to send after so many other writes.
  Transmission foresee(std::string_view bytes, std::size_t earlier) const;
  void apply_message_rules();  // They have changed.
  bool is_holding() const;
  long receive(Received& to, std::size_t most, bool only_look) override;
  long shutdown(int how) override;
  void close() override;
  bool needs_sender() const override;
  std::size_t window() const;  // So many bytes can be sent that the other side has not read.
  std::size_t unsent() const;  // as SIOCOUTQ counts them
  std::size_t low_water_mark() const { return low_water_mark_; }
  ucred credentials{0, ~0U, ~0U};  // of who listens or connects
  ucred peer_credentials{0, ~0U, ~0U};
  void abort_at_close(bool abort) { aborts_ = abort; }  // SO_LINGER without patience
  void watch_silence();  // by keepalive, from now on, as `options` say
  int tcp_state() const;     // such as TCP_ESTABLISHED
  std::string info() const;  // the bytes of a tcp_info
  void note_power_failure(NodeId host);  // of this host, the other one, or any
  void note_boot(NodeId host);

 private:
  static constexpr std::size_t kDefaultBuffer = 256 << 10;
  enum class State : std::uint8_t { fresh, listening, connecting, connected, broken };
  struct Segment {
    enum class Kind : std::uint8_t { data, end, reset } kind = Kind::data;
    std::string bytes = {};
    PassedFiles files = {};
    Time arrival = 0;
    bool lost = false;   // then it is sent again at `arrival`
    bool taken = false;  // by the other side, whose acknowledgement was lost
    sim::Trace::MessageId traced = 0;
    bool passes_cuts = false;
    std::optional<ucred> sender = {};
    Writes writes = {};
    std::optional<MessageFilter::Action> action = {};  // once the filter was asked
  };

  // Bytes that one read takes no more of than these: a packet, or what came with files or a sender.
  struct Border {
    std::uint64_t begin;  // of all bytes that ever arrived
    std::uint64_t end;
    PassedFiles files;
    std::optional<ucred> sender;
  };

  std::shared_ptr<Stream> self() { return std::static_pointer_cast<Stream>(shared_from_this()); }
  NodeId other_host() const { return exchange_.host_of(peer_, host_).value_or(host_); }
  void apply_options() override;
  // Returns the first connection that accept() can have. TCP_DEFER_ACCEPT holds back a silent one.
  std::deque<std::shared_ptr<Stream>>::const_iterator first_acceptable() const;
  void end_deferral();
  void check_room();  // Wakes a writer if there is enough room again.
  void knock(Duration patience);
  bool has_packets() const { return transport_ == Transport::local_packets; }
  void take_out(Received& to, std::size_t most, bool only_look);
  std::shared_ptr<Stream> open_door();  // on the other host, if somebody listens
  void be_answered(const std::shared_ptr<Stream>& accepted);
  void break_off(int error);
  void be_reset();
  void reset_both();
  void tell_local_peer();

  // transmission.cpp
  void send_data(const Message& message, Writes writes, const Fate& fate);
  void uncork() override { send_corked({}); }
  void send_corked(const Fate& fate);
  void send_segment(Segment segment, const Fate& fate = {});
  void draw_arrival(Segment& segment) const;
  void wait_for_arrival();
  void deliver();
  bool deliver_first();  // false: the rest has to wait
  void take_in(const Segment& segment);
  void hear();  // the other side sent something, which acknowledges what it has taken
  Duration user_timeout() const;  // 0: Linux's own limits hold
  Duration until_resent(Duration patience) const;
  void note_all_lost(std::string_view why) const;  // in the trace; they may still be sent again
  bool gives_up();  // asked whenever something is to be sent again
  void probe();
  void end_silence();

  // message_faults.cpp
  bool passes_filter();  // Returns whether the first segment may arrive.
  void drop_with_connection(Segment& segment);

  // power_failures.cpp
  void lose_power();
  bool deliver_last_packet();
  void drop_unsent_input();

  State state_ = State::fresh;
  std::weak_ptr<Stream> other_;
  Exchange::Connection tapped_;                  // It is null if nobody reads its messages.
  std::deque<std::shared_ptr<Stream>> waiting_;  // to be accepted
  std::string in_;
  std::size_t taken_ = 0;  // of it
  std::uint64_t read_ = 0;  // of all bytes that ever arrived
  std::deque<Border> borders_;
  bool end_arrived_ = false;  // the other side has ended its direction (FIN)
  bool closed_ = false;
  bool was_connected_ = false;
  bool aborts_ = false;
  bool has_lost_power_ = false;
  // These are copies of options that each send or receive needs.
  std::size_t send_buffer_ = kDefaultBuffer;
  std::size_t receive_buffer_ = kDefaultBuffer;
  std::size_t low_water_mark_ = 1;
  bool has_set_buffer_ = false;
  bool is_corked_ = false;
  bool wants_sender_ = false;
  std::array<int, 2> keepalive_{};  // whether it is on, and its idle time

  std::string corked_;                   // These bytes wait for more.
  Writes corked_writes_;
  std::uint64_t corks_ = 0;              // as arrivals_
  std::weak_ptr<Stream> deferred_from_;  // the listener, as long as accept() cannot have this one
  Time last_arrival_ = kNever;           // of data
  std::deque<Segment> under_way_;
  std::size_t not_taken_ = 0;  // bytes that the other side has not read
  bool wants_room_ = false;
  Duration patience_ = 0;                  // until what was lost is sent again
  Time resending_since_ = kNever;          // without an acknowledgement
  std::uint64_t arrivals_ = 0;             // events that were asked for; only the last one counts
  Time heard_ = 0;                         // when something came from the other side
  int probes_ = 0;                         // of keepalive that were not answered
  std::uint64_t watches_for_silence_ = 0;  // as arrivals_
};

}  // namespace faultline::virtual_time
