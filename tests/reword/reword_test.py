"""Tests how expected texts are written anew, on output as GoogleTest prints it."""
import unittest

from reword import read_changes, reword


def reworded(source: str, line: int, message: str) -> str:
    output = f"[ RUN      ] A.B\na_test.cpp:{line}: Failure\n{message}\n[  FAILED  ] A.B (1 ms)\n"
    return reword(source, list(read_changes(output)))[0]


class Reword(unittest.TestCase):
    def test_a_part_becomes_the_most_similar_part(self) -> None:
        source = ('f("its key is not known");\n'
                  'EXPECT_THAT(err, HasSubstr("its key is "\n"not known"));')
        self.assertEqual(
            reworded(source, 2, 'Value of: err\nExpected: has substring "its key is not known"\n'
                     r'  Actual: "n2: its key is not \"yet\" known; type this\n"'),
            'f("its key is not known");\n'
            r'EXPECT_THAT(err, HasSubstr("its key is not \"yet\" known"));')

    def test_an_equal_text_becomes_the_actual_one(self) -> None:
        self.assertEqual(
            reworded(r'EXPECT_EQ(f(), "no answer in 1 µs\n");', 1,
                     'Expected equality of these values:\n  f()\n'
                     r'    Which is: "no reply in 1 \xC2\xB5s\n"' '\n'
                     '    As Text: "no reply in 1 µs\n"\n'
                     r'  "no answer in 1 µs\n"' '\n'
                     r'    Which is: "no answer in 1 \xC2\xB5s\n"'),
            r'EXPECT_EQ(f(), "no reply in 1 µs\n");')

    def test_a_text_without_a_similar_one_stays(self) -> None:
        source = 'EXPECT_THAT(err, HasSubstr("cannot write the journal"));'
        for actual in ('""', '"VALID: 40 operations"'):
            self.assertEqual(
                reworded(source, 1, 'Value of: err\n'
                         f'Expected: has substring "cannot write the journal"\n  Actual: {actual}'),
                source)

    def test_a_text_that_must_not_be_there_stays(self) -> None:
        source = 'EXPECT_THAT(err, Not(HasSubstr("n1 is down")));'
        self.assertEqual(
            reworded(source, 1, 'Value of: err\nExpected: has no substring "n1 is down"\n'
                     '  Actual: "n1 is down now"'), source)
