#include <gtest/gtest.h>

#include "harness/core/rng.hpp"
#include "tests/harness/environments/compose/any_input.hpp"
#include "tests/paths.hpp"

namespace faultline::compose_spec {
namespace {

TEST(ComposeMutation, ADamagedFileGivesSoundServicesOrAnError) {
  const std::string seed = slurp(source_root() + "/tests/fuzz/seeds/compose/compose.yaml");
  const std::vector<std::string> pieces = {
      "",    "$",       "${",  "}", "{", "[", "]",   ":", "\n",   "\"",   "'",         "\\",
      "\\0", "*common", "&a ", "~", "/", " ", "../", "-", "\xFF", "<<: ", "9999999999"};
  const ScratchDirectory folder;
  ASSERT_TRUE(read_bytes(folder, seed));
  Rng rng(1);
  int accepted = 0;
  for (int round = 0; round < 1000; ++round) {
    std::string text = seed;
    for (auto edits = rng.between(1, 2); edits > 0; --edits) {
      const std::string copied = text.substr(rng.below(text.size()), 12);
      const std::size_t at = rng.below(text.size());
      const std::size_t removed = rng.below(4);
      text.replace(at, removed, rng.chance(1, 5) ? copied : rng.pick(pieces));
    }
    const auto read = read_bytes(folder, text);
    ASSERT_EQ(broken_promise(read), "") << text;
    if (read) ++accepted;
  }
  EXPECT_GT(accepted, 30);
}

}  // namespace
}  // namespace faultline::compose_spec
