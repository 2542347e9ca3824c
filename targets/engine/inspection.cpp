#include "targets/engine/inspection.hpp"

#include <utility>

#include "targets/kv/bytes.hpp"

namespace faultline {
namespace {

const Bytes kRequest = "\xae";  // no kind of a kv::Command, and no AdminRequest
constexpr Duration kInspectionTimeout = kSecond;

void write(ByteWriter& out, const std::vector<Contents>& contents) {
  out.natural(contents.size());
  for (const Contents& each : contents) {
    out.text(each.part);
    out.natural(each.position ? *each.position + 1 : 0);
    out.text(each.data);
  }
}

std::vector<Contents> read(ByteReader& in) {
  std::vector<Contents> all;
  for (std::uint64_t left = in.count(); left > 0 && !in.failed(); --left) {
    Contents& each = all.emplace_back();
    each.part = in.text();
    const std::uint64_t position = in.natural();
    if (position > 0) each.position = position - 1;
    each.data = in.text();
  }
  return all;
}

Result<Holdings> decode_holdings(std::string_view bytes) {
  ByteReader in(bytes);
  Holdings holdings;
  holdings.now = read(in);
  holdings.earlier = read(in);
  if (!in.complete()) return malformed("holdings of a node", bytes);
  return holdings;
}

class HostedContents final : public ContentsPower {
 public:
  explicit HostedContents(Environment& environment) : environment_(environment) {}

  Task<Result<Holdings>> holdings(NodeId node) override {
    HostingPower& hosting = *environment_.powers().hosting;
    const Answer answer = co_await hosting.request(node, kRequest, kInspectionTimeout);
    Result<Holdings> result = Error{"no answer"};
    if (answer.kind == Answer::Kind::answered) result = decode_holdings(answer.bytes);
    co_return result;
  }

 private:
  Environment& environment_;
};

}  // namespace

bool is_inspection(std::string_view request) {
  return request == kRequest;
}

Bytes encode(const Holdings& holdings) {
  ByteWriter out;
  write(out, holdings.now);
  write(out, holdings.earlier);
  return out.take();
}

std::unique_ptr<ContentsPower> make_hosted_contents(Environment& environment) {
  return std::make_unique<HostedContents>(environment);
}

}  // namespace faultline
