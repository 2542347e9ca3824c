"""Writes expected texts anew after the program's wording has changed, as snapshot tests do.

It reads what failed tests printed. For each text that a test expected and did not get, it finds
the most similar part of what the program said, and puts that into the test's source. This works for
HasSubstr, StartsWith, EndsWith and EXPECT_EQ of strings. Read the changes with `git diff`: a test
may also fail because the program is wrong.
"""
import codecs
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from difflib import SequenceMatcher
from pathlib import Path

COLUMNS = 100
LEAST_SIMILARITY = 0.5
STRING = r'"(?:\\.|[^"\\\n])*"'
FAILURE = re.compile(r"^(\S+):(\d+): Failure\n(.*?)(?=^\S+:\d+: Failure$|^\[ |\Z)", re.M | re.S)
MATCHER = re.compile(rf"^Expected: (has substring|starts with|ends with) ({STRING})\n"
                     rf" +Actual: (?:0x\w+ pointing to )?({STRING})", re.M)
# The value of an operand stands last in its lines: as its source, or else behind "Which is".
COMPARED = re.compile(rf"^(?:  |    Which is: )({STRING})$(?!\n    Which is: )", re.M)
FAILED_TEST = re.compile(r"^\t *\d+ - (.*) \((?!Skipped|Disabled)[\w ]+\)$", re.M)
LITERALS = re.compile(rf"{STRING}(?:\s*{STRING})*")  # the compiler joins neighbours


@dataclass(frozen=True)
class Change:
    file: Path
    line: int
    old: str
    new: str


def decode(literals: str) -> str:
    escaped = "".join(each[1:-1] for each in re.findall(STRING, literals))
    text = codecs.decode(escaped.encode(), "unicode_escape")  # a character for each byte
    return text.encode("latin-1", errors="replace").decode(errors="replace")


def encode(text: str, column: int) -> str:
    """Returns the text as literals that begin in this column, one a line."""
    for plain, escaped in (("\\", "\\\\"), ('"', '\\"'), ("\n", "\\n"), ("\t", "\\t")):
        text = text.replace(plain, escaped)
    lines = [""]
    for word in re.findall(r"[^ ]* ?", text):
        if lines[-1] and column + len(lines[-1] + word) + len('""));') > COLUMNS:
            lines.append("")
        lines[-1] += word
    return ("\n" + " " * column).join(f'"{line}"' for line in lines)


def most_similar_part(expected: str, actual: str, matcher: str) -> str:
    """Returns the run of whole words in `actual` that is most like `expected`."""
    wanted, words = (re.findall(r"\w+|\W", text) for text in (expected, actual))
    known = set(wanted) - {" "}
    begins = [0] if matcher == "starts with" else [
        i for i, word in enumerate(words) if word in known or (i and words[i - 1].isspace())]
    best = (0.0, "")
    similarity = SequenceMatcher(None, b=expected, autojunk=False)
    for begin in begins:
        last = min(len(words), begin + 2 * len(wanted))
        for end in range(begin + 1, last + 1):
            if matcher == "ends with" and end < len(words):
                continue
            part = "".join(words[begin:end])
            if part[-1].isspace() != expected[-1].isspace():
                continue
            similarity.set_seq1(part)
            if similarity.quick_ratio() > best[0]:
                best = max(best, (similarity.ratio(), part))
    return best[1]


def read_changes(output: str) -> Iterator[Change]:
    for file, line, message in FAILURE.findall(output):
        if found := MATCHER.search(message):
            expected, actual = decode(found[2]), decode(found[3])
            yield Change(Path(file), int(line), expected,
                         most_similar_part(expected, actual, found[1]))
        elif message.startswith("Expected eq") and len(both := COMPARED.findall(message)) == 2:
            yield Change(Path(file), int(line), decode(both[1]), decode(both[0]))


def reword(source: str, changes: list[Change]) -> tuple[str, list[Change]]:
    """Returns the new source, and the changes that a person has to make."""
    edits: dict[tuple[int, int], str] = {}
    left = []
    for change in changes:
        at = sum(len(line) for line in source.splitlines(keepends=True)[:change.line - 1])
        literals = [each for each in LITERALS.finditer(source) if decode(each[0]) == change.old]
        similarity = SequenceMatcher(None, change.old, change.new, autojunk=False).ratio()
        if not literals or similarity < LEAST_SIMILARITY:
            left.append(change)
            continue
        # It stands in the failed assertion, or else in a table or a constant before it.
        literal = next((each for each in literals
                        if each.start() >= at and ";\n" not in source[at:each.start()]),
                       min(literals, key=lambda each: abs(each.start() - at)))
        column = literal.start() - source.rfind("\n", 0, literal.start()) - 1
        edits[literal.span()] = encode(change.new, column)
    for (begin, end), text in sorted(edits.items(), reverse=True):
        source = source[:begin] + text + source[end:]
    return source, left


def main() -> int:
    output = sys.stdin.buffer.read().decode(errors="replace")
    changes = list(dict.fromkeys(read_changes(output)))
    reworded = 0
    for file in sorted({change.file for change in changes}):
        its = [change for change in changes if change.file == file]
        source, left = reword(file.read_text(), its)
        reworded += len(its) - len(left)
        if len(left) < len(its):
            file.write_text(source)
        for change in its:
            outcome = "left as it is" if change in left else f"is now {change.new!r}"
            print(f"{file}:{change.line}: {change.old!r} {outcome}")
    failed = FAILED_TEST.findall(output)
    if not failed:
        print("no test failed" if "tests passed" in output else "no test ran")
        return 0 if "tests passed" in output else 1
    print("These tests failed:", *failed, sep="\n  ")
    print(f"{reworded} expected texts were written anew. Run the tests again to see what is left.")
    return 1


if __name__ == "__main__":
    sys.exit(main())
