"""Reads the code blocks, commands, headings and links of the manual's pages."""
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FENCE = re.compile(r"^```(\w*)\n(.*?)^```", re.DOTALL | re.MULTILINE)


def blocks(page, language):
    return [code for name, code in FENCE.findall(page.read_text()) if name == language]


def commands_in_block(block):
    if block.startswith("$ "):
        for text in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, *lines = text.splitlines()
            yield command, [line for line in lines if line.strip() not in ("", "...")]
    else:
        for command in re.findall(r"^(?:\./)?faultline .*", block, re.MULTILINE):
            yield command, []


def commands(page):
    """Each command of the page's plain blocks, with the lines that it is to print."""
    for block in blocks(page, ""):
        yield from commands_in_block(block)


def commands_in_prose(text):
    yield from re.findall(r"`((?:\./)?faultline [^`]*[^`.])`", text)
    # A last column with a heading such as `faultline test ...` has the ends of commands.
    for start, rows in re.findall(r"\| `([^`]+) \.\.\.` \|\n((?:\|.*\n)+)", text):
        yield from (f"{start} {end}" for end in re.findall(r"\| `([^`]+)` \|$", rows, re.MULTILINE))


def all_commands(page):
    """Like `commands`, but with those of scripts, workflows and prose, in the page's order."""
    parts = [*FENCE.split(page.read_text()), "", ""]
    found = []
    for prose, language, block in zip(parts[::3], parts[1::3], parts[2::3]):
        found += [(command, []) for command in commands_in_prose(prose)]
        if language == "":
            found += commands_in_block(block)
        elif language == "sh":
            found += [(line.split("  #")[0].strip(), []) for line in block.splitlines()]
        elif language == "yaml":
            found += [(f"faultline {words}", []) for words in re.findall(r" args: (.*)", block)]
    return [(command.removeprefix("./"), lines) for command, lines in found]


def anchors(page):
    """As GitHub names the headings."""
    text = FENCE.sub("", page.read_text())
    titles = re.findall(r"^#+ +(.*?) *$", text, re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-") for title in titles}


def links_in(page):
    """Returns the links to other files and to headings."""
    text = re.sub(r"`[^`\n]*`", "", FENCE.sub("", page.read_text()))
    return [link for link in re.findall(r"\]\(([^)\s]+)\)", text) if not re.match(r"\w+:", link)]


def files_of_the_house(*suffixes):
    for top in ROOT.iterdir():
        if top.name.startswith(".") or top.name in ("build", "results"):
            continue
        for file in [top] if top.is_file() else top.rglob("*"):
            if file.suffix in suffixes:
                yield file
