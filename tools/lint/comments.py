"""C++ comments fit the page and stand alone, and tests are named in one style.

clang-format leaves comments as they are written, so that tables survive; their width is checked here instead.
"""
import re
import sys
from collections.abc import Iterator

import source

COLUMNS_MAX = 100
MARKER = re.compile(r"^(//+<?|/?\*+)\s*")
# An excuse for another lint works only on one line, so it cannot be wrapped.
EXCUSE = re.compile(r"(LINT|NOLINT\w*)\(")
BARE_NUMBER = re.compile(
    r"""(?P<rfc>\bRFC\s\d+,?\ssections?\s\d+)   # Allowed: an RFC is never renumbered.
      | \.md[,:]?\s\(?\d+[a-z]?\b
      | \b(sections?|duty|duties|promise)\s\d+[a-z]?\b
      | §\s?\d+
      | (?<!\w)\(\d[a-g]\)""",
    re.IGNORECASE | re.VERBOSE)
TEST = re.compile(r"\b(?:TYPED_)?TEST(?:_F|_P)?\(\s*\w+,\s*(?:DISABLED_)?(\w+)\s*\)")
SNAKE_CASE = re.compile(r"[a-z0-9]+(_[a-z0-9]+)*")


def check_comments(path: str, text: str) -> Iterator[source.Finding]:
    lines = text.split("\n")
    prose = [""] * len(lines)
    may_continue = False
    for index, (line, code) in enumerate(zip(lines, source.blank_comments(text).split("\n"), strict=True)):
        if line == code:
            may_continue = False
            continue
        comment = "".join(char if blanked == " " else " " for char, blanked in zip(line, code, strict=True))
        words = prose[index] = MARKER.sub("", comment.strip())
        follows_code = bool(code.strip())
        if len(line) > COLUMNS_MAX and not EXCUSE.match(words):
            yield source.Finding(path, index + 1, f"a comment line of {len(line)} columns; wrap it at {COLUMNS_MAX}")
        if words.startswith("Of ") and (follows_code or not may_continue):
            yield source.Finding(path, index + 1, 'a comment begins with "Of"; say what the thing is')
        may_continue = not follows_code
    yield from check_citations(path, "\n".join(prose))


def check_citations(path: str, prose: str) -> Iterator[source.Finding]:
    """Searches all comments of a file at once, because a citation may be wrapped."""
    for match in BARE_NUMBER.finditer(prose):
        if not match.group("rfc"):
            cited = " ".join(match.group().split())
            yield source.Finding(path, source.line_of(prose, match.start()),
                                 f"{cited!r} cites by number; state the rule or name the heading")


def check_test_names(path: str, text: str) -> Iterator[source.Finding]:
    for match in TEST.finditer(source.blank_literals(text)):
        if not SNAKE_CASE.fullmatch(match.group(1)):
            yield source.Finding(path, source.line_of(text, match.start(1)), f"test {match.group(1)}; name it in snake_case")


def check(root: str, _options: object = None) -> Iterator[source.Finding]:
    for path in source.files(root, ".h", ".cc"):
        text = source.read(root, path)
        yield from check_comments(path, text)
        if "TEST" in text:
            yield from check_test_names(path, text)


if __name__ == "__main__":
    sys.exit(source.main("comments", check))
