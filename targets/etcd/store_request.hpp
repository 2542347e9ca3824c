// What is asked of etcd's JSON gateway to carry out an op of the object "store". Pure functions.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/core/op.hpp"
#include "targets/engine/http_connection.hpp"
#include "targets/etcd/heard.hpp"

namespace faultline::etcd::store {

inline const Symbol kPut = Symbol::of("put");
inline const Symbol kRegister = Symbol::of("register");
inline const Symbol kRenew = Symbol::of("renew");
inline const Symbol kDelete = Symbol::of("delete");
inline const Symbol kGet = Symbol::of("get");
inline const Symbol kRange = Symbol::of("range");
inline const Symbol kPast = Symbol::of("past");
inline const Symbol kDump = Symbol::of("dump");
inline const Symbol kTxn = Symbol::of("txn");
inline const Symbol kCompact = Symbol::of("compact");
inline const Symbol kWatch = Symbol::of("watch");
inline const Symbol kHash = Symbol::of("hash");

// `heard` says which revision an `ago` is, and by which revisions a condition can be asked. Nothing
// for a renew, a watch or a hash, which are no single request to the gateway, and for what is no op
// of a store. `lease`: on which a registered key is to live.
std::optional<HttpRequest> request_of(const Op& op, const Heard& heard, std::uint64_t lease = 0);

// Whether the op cannot change anything: a read, or a transaction of nothing but reads.
bool is_read(const Op& op);

}  // namespace faultline::etcd::store
