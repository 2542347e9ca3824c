#include "targets/etcd/contents.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "targets/engine/http_connection.hpp"
#include "targets/etcd/fields.hpp"

namespace faultline::etcd {
namespace {

// From the key "\0" to the end.
constexpr const char* kAllKeys = R"({"key":"AA==","range_end":"AA==","serializable":true})";

// Fields that the gateway leaves out are 0.
std::string line_of(const nlohmann::json& kv) {
  const auto told = [&kv](const char* field) { return number(kv, field).value_or(0); };
  return fmt::format("{} = {}, created {}, changed {}, version {}, lease {}\n",
                     decoded(kv, "key").value_or("?"), decoded(kv, "value").value_or(""),
                     told("create_revision"), told("mod_revision"), told("version"), told("lease"));
}

class MemberContents final : public ContentsPower {
 public:
  MemberContents(Environment& environment, const EtcdOptions& options)
      : environment_(environment), port_(options.client.port), timeout_(options.command_timeout) {}

  Task<Result<Holdings>> holdings(NodeId node) override {
    HttpConnection connection(*environment_.powers().launching, node, port_);
    HttpRequest request{"/v3/kv/range", kAllKeys};
    const HttpAnswer said = co_await connection.ask(std::move(request), {timeout_, timeout_});
    const nlohmann::json body = body_of(said);
    const bool fits = body.is_object() && body.contains("header") && body["header"].is_object();
    if (!fits) co_return Error{said.reason.empty() ? "no answer to a range" : said.reason};
    Contents all{"", number(body["header"], "revision"), {}};
    const nlohmann::json none = nlohmann::json::array();
    for (const nlohmann::json& kv : body.contains("kvs") ? body["kvs"] : none) {
      all.data += line_of(kv);
    }
    Holdings holdings;
    holdings.now.push_back(std::move(all));
    co_return holdings;
  }

 private:
  Environment& environment_;
  const std::uint16_t port_;
  const Duration timeout_;
};

}  // namespace

std::unique_ptr<ContentsPower> make_contents(Environment& environment, const EtcdOptions& options) {
  return std::make_unique<MemberContents>(environment, options);
}

}  // namespace faultline::etcd
