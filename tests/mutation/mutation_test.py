"""Tests how `./faultline mutate` finds and rewrites guards."""
import re
import unittest

from guards import find_guards, instrument
from mutate import AREAS, ROOT


def conditions(source: str) -> list[str]:
    return [source[guard.begin:guard.end].strip() for guard in find_guards(source)]


class Areas(unittest.TestCase):
    def test_each_pattern_matches_a_source_or_a_test_program(self) -> None:
        programs = [name for file in ROOT.glob("tests/**/CMakeLists.txt")
                    for name in re.findall(r"(?:faultline|program)_test\((\w+)", file.read_text())]
        for area in AREAS.values():
            for pattern in area.sources:
                self.assertTrue(any(ROOT.glob(pattern)), pattern)
            for pattern in area.tests:
                self.assertTrue(any(re.fullmatch(pattern.split()[0], name) for name in programs),
                                pattern)

    def test_the_shrinker_is_in_its_area(self) -> None:
        files = {file for pattern in AREAS["shrink"].sources for file in ROOT.glob(pattern)}
        self.assertLessEqual(set(ROOT.glob("harness/**/shrink*.cpp")), files)


class Guards(unittest.TestCase):
    def test_an_if_with_an_else_is_no_guard(self) -> None:
        self.assertEqual(conditions("if (a) { f(); } else if (b(1)) g();\nif (c) h(); else i();"),
                         ["b(1)"])

    def test_comments_and_literals_are_not_code(self) -> None:
        source = '''// if (a) return;
            f("if (b) \\" return;", R"x(if (c) )" return;)x", 1'000);
            if (d == ')' || e == "(") return 2'000;'''
        self.assertEqual(conditions(source), ["""d == ')' || e == "(\""""])
        self.assertEqual(find_guards(source)[0].line, 3)

    def test_declarations_are_left_alone(self) -> None:
        source = """if (const auto* x = f()) return; if constexpr (k) return;
                    if (auto y = g(); !y) return; if (a == b) return; if (a >= b) return;"""
        self.assertEqual(conditions(source), ["!y", "a == b", "a >= b"])

    def test_nested_guards_get_numbers_of_their_own(self) -> None:
        self.assertEqual(
            instrument("if (f([] { if (a) g(); })) h();", 7),
            "if (::faultline_guard(7, static_cast<bool>(f([] { "
            "if (::faultline_guard(8, static_cast<bool>(a))) g(); })))) h();")
