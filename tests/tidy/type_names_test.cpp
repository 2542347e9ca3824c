// Feeds the rule on the names of types with small trees.
#include "tests/tidy/type_names.hpp"

#include <gmock/gmock.h>

namespace faultline::tidy::type_names_test {
namespace {

Findings findings_of(const std::string& one, const std::string& other) {
  return check_type_names({{"a/one.hpp", {one}}, {"b/other.cpp", {other}}});
}

TEST(TypeNames, RefusesTwoTypesWithOneQualifiedName) {
  for (const char* other :
       {"namespace a::b { struct X {}; }", "namespace a { namespace b { class X final {}; } }",
        "namespace a::b { enum class X : int { y }; }", "namespace a::b { enum X { y }; }",
        "namespace a::b { template <class T> class [[nodiscard]] X : public T {}; }",
        "namespace a { using namespace c; struct b::X {}; }"}) {
    EXPECT_THAT(
        findings_of("namespace a::b { class X {}; }", other),
        testing::ElementsAre(testing::HasSubstr("b/other.cpp:1: a/one.hpp defines a::b::X")))
        << other;
  }
}

TEST(TypeNames, AllowsTheSameNameInAnotherScope) {
  for (const char* other :
       {"namespace a { struct X {}; }", "namespace a::b { namespace { struct X {}; } }",
        "namespace a::b { class X; }", "namespace a::b { struct Y { struct X {}; }; }",
        "namespace a::b { void f() { struct X {}; } }",
        "namespace a::b { template <> struct X<int> {}; }", "namespace a::b { /* class X {}; */ }"})
    EXPECT_THAT(findings_of("namespace a::b { class X {}; }", other), testing::IsEmpty()) << other;
}

}  // namespace
}  // namespace faultline::tidy::type_names_test
