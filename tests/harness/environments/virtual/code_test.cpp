#include <gtest/gtest.h>

#include <algorithm>

#include "harness/environments/virtual/code/code_files.hpp"
#include "harness/environments/virtual/code/function_names.hpp"
#include "harness/environments/virtual/holds/hold_search.hpp"

namespace faultline::virtual_time {
namespace {

const std::vector<std::pair<std::string, std::string>> kSymbols{
    {"compact.constprop.0", "compact"},
    {"_ZNK5Store3addEi.cold", "Store::add"},
    {"_ZN2kv12_GLOBAL__N_13putIiEEvT_", "kv::put"},
    {"_ZN2kv5Store3add17h0123456789abcdefE.llvm.7", "kv::Store::add"},
    {"_ZN34_$LT$kv..Store$u20$as$u20$Drop$GT$4drop17h0123456789abcdefE", "kv::Store::drop"},
    {"_RNvNtCs15kBYyAo9fc_2kv3log6append", "kv::log::append"}};

TEST(FunctionNames, LoseWhatChangesWithABuild) {
  for (const auto& [symbol, name] : kSymbols) EXPECT_EQ(plain_name(symbol), name);
  EXPECT_EQ(plain_go_name("example.com/kv/store.(*Map[go.shape.a/b.T]).Put"), "store.(*Map).Put");
}

TEST(FunctionNames, AreOnePrintableWordWhateverTheSymbol) {
  Rng rng(1);
  for (int i = 0; i < 20'000; ++i) {
    std::string symbol = rng.pick(kSymbols).first;
    const std::size_t at = rng.below(symbol.size());
    symbol.replace(at, rng.below(4), 1, static_cast<char>(i));
    for (const char c : plain_name(symbol) + plain_go_name(symbol))
      ASSERT_TRUE(c > ' ' && c <= '~') << symbol;
  }
}

TEST(FunctionNames, SayWhatACallMeans) {
  EXPECT_EQ(role_of("pthread_rwlock_rdlock"), CallRole::acquires);
  EXPECT_EQ(role_of("absl::Mutex::Unlock"), CallRole::releases);
  EXPECT_EQ(role_of("pthread_cond_clockwait"), CallRole::synchronizes);
  for (const char* name : {"read_block", "clock", "pthread_cond_init", "putc_unlocked"})
    EXPECT_EQ(role_of(name), CallRole::none) << name;
  EXPECT_TRUE(is_go_library_function("net/http.(*conn).serve"));
  EXPECT_FALSE(is_go_library_function("go.etcd.io/bbolt.Open"));
}

TEST(Places, EachNameFindsExactlyItsPlace) {
  CodeFile own("/proc/self/exe");
  const Places& places = own.places();
  EXPECT_FALSE(places.named("faultline::virtual_time::plain_name entry").empty());
  EXPECT_TRUE(places.named("faultline::virtual_time::plain").empty());
  for (const Place& place : places.all()) {
    ASSERT_EQ(places.at(place.address), &place);
    ASSERT_TRUE(std::ranges::equal(places.named(place.name), std::array{&place})) << place.name;
  }
}

// The headers are at both ends of a file, so most of the damage goes there.
TEST(Places, LieInTheCodeOfADamagedFile) {
  const MappedFile program("/bin/cat");
  Rng rng(1);
  std::size_t found = 0;
  for (int round = 0; round < 500; ++round) {
    std::vector<char> bytes(program.bytes().begin(), program.bytes().end());
    for (int i = 0; i < 60; ++i) {
      const std::size_t at = rng.below(i % 3 == 0 ? bytes.size() : 2000);
      bytes[i % 2 == 0 ? at : bytes.size() - 1 - at] = static_cast<char>(rng.next());
    }
    const ProgramFile file(bytes);
    const Places places(file, find_functions(file));
    for (const Place& place : places.all())
      ASSERT_EQ(file.code(place.address, place.address + 1).size(), 1U);
    found += places.all().size();
  }
  EXPECT_GT(found, 0U);
}

// Returns how often each of 20 places is drawn. The first is rare, and the second is of the start.
std::vector<int> holds_by_place(Rng rng) {
  const std::vector<Place> places(20, {.kind = Place::Kind::synchronization});
  HoldSearch search(rng, 0, 1, {});
  for (const Place& place : places) search.discover(place, 0, &place == &places[1], rng);
  std::vector<int> holds(places.size());
  Duration held = 0;
  Time now = 0;
  for (int draws = 0; draws < 400; now += kMillisecond) {
    if (!search.is_due(now)) continue;
    EXPECT_LE(2 * held, now);
    const HoldSearch::Choice choice = search.draw(now, rng).value();
    const auto number = static_cast<std::size_t>(choice.place - places.data());
    search.note_visit(*choice.place, number == 0 ? kSecond : 0, number == 1);
    ++holds[number];
    ++draws;
    held += choice.length;
  }
  return holds;
}

TEST(HoldSearch, SomeRunsPreferRarePlacesAndNoneThoseOfTheStart) {
  int for_rare = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const std::vector<int> holds = holds_by_place(Rng(seed));
    EXPECT_LT(holds[1], holds[2]);
    if (holds[0] > 2 * holds[2]) ++for_rare;
  }
  EXPECT_GE(for_rare, 4);
  EXPECT_LE(for_rare, 16);
}

}  // namespace
}  // namespace faultline::virtual_time
