// The versions of etcd in a run, and the rules of its guides for an upgrade.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/version_power.hpp"
#include "targets/etcd/etcd_options.hpp"

namespace faultline::etcd {

// Returns the programs that the words of --versions name (targets/engine/version_source.hpp). The
// installed etcd also has its number for a name, whole or without the patch: "3.4". Any other
// number is a release that is built from Go's module. A package is unpacked if it never was, or if
// `prepares` and it has changed. Returns an error if one is not an etcd, or if etcd cannot go from
// one to the next.
Result<std::vector<EtcdVersion>> find_etcd_versions(std::span<const std::string> words,
                                                    bool prepares);

// Returns the images that the words of --versions name for nodes that are containers.
Result<std::vector<EtcdVersion>> find_etcd_images(std::span<const std::string> words);

// Replaces nodes with `options.versions`. The environment must
// launch programs; it and the options must outlive the result.
std::unique_ptr<VersionPower> make_versions(Environment& environment, const EtcdOptions& options);

extern const std::string_view kKnownBugs;  // the text of known-bugs.json
extern const std::string_view kApi;        // the text of api.json

}  // namespace faultline::etcd
