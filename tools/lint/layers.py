"""Includes against src/LAYERS: a directory may include only the layers that its line lists, and itself.

Libraries from outside are bound to layers too, by externals.txt: who may include OpenSSL is as much a part of the
design as who may include the engine. A test may also use the simulated world, the test frameworks, and what the line
"tests of" its layer lists. A listed layer that nothing includes is a finding as well, so that the file stays true.
"""
import collections
import pathlib
import re
import sys

import source

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*(?:"([^"\n]+)"|<([^>\n]+)>)', re.MULTILINE)

LINE = re.compile(r"(tests of )?([a-z0-9/_]+):(.*)")

SIMULATED_WORLD = {"rt", "rt/sim"}


def read_lines(root):
    """[(line number, layer, whether the line is for its tests, layers listed)]"""
    lines = enumerate(source.read(root, "src/LAYERS").splitlines(), 1)
    return [(number, match[2], bool(match[1]), set(match[3].split()))
            for number, line in lines if (match := LINE.match(line))]


def read_layers(root, for_tests=False):
    """{layer: layers listed}, from the lines for the product or from those for tests."""
    return {layer: listed for _, layer, is_test, listed in read_lines(root) if is_test == for_tests}


def read_externals(root):
    """[(prefix of a header, layers that may include it)], longest prefix first."""
    rows = []
    for line in source.read(root, "tools/lint/externals.txt").splitlines():
        line = line.partition("#")[0].strip()
        if line:
            prefix, _, rest = line.partition(":")
            rows.append((prefix, set(rest.split())))
    return sorted(rows, key=lambda row: -len(row[0]))


def layer_of(path, layers):
    """The deepest layer that holds src/-relative `path`, or None."""
    parts = pathlib.PurePosixPath(path).parts[:-1]
    for length in range(len(parts), 0, -1):
        if "/".join(parts[:length]) in layers:
            return "/".join(parts[:length])
    return None


def check_own(layer, header, layers, also_allowed):
    if ".." in pathlib.PurePosixPath(header).parts or "/" not in header:
        return f'"{header}" is not relative to src/; write the whole path from there'
    target = layer_of(header, layers)
    if target is None:
        return f'"{header}" lies in no layer of src/LAYERS'
    allowed = layers[layer] | also_allowed
    if target == layer or target in allowed:
        return None
    return f'{layer} may not include {target} ("{header}"); src/LAYERS allows: {" ".join(sorted(allowed)) or "nothing"}'


def check_external(layer, header, externals, is_test):
    if "/" not in header and "." not in header:
        return None  # The standard library.
    for prefix, allowed in externals:
        if header.startswith(prefix):
            if "*" in allowed or layer in allowed or (is_test and "tests" in allowed):
                return None
            return f"{layer} may not include <{header}>; tools/lint/externals.txt allows it to: {' '.join(sorted(allowed))}"
    return f"<{header}> is in no line of tools/lint/externals.txt; add who may use it, and why to docs/dependencies.md"


def check_includes(root, _options=None):
    layers = read_layers(root)
    test_layers = read_layers(root, for_tests=True)
    externals = read_externals(root)
    for path in source.files(root, ".h", ".cc", under="src"):
        inner = path.removeprefix("src/")
        layer = layer_of(inner, layers)
        if layer is None:
            yield source.Finding(path, 1, "lies in no layer; name its directory in src/LAYERS")
            continue
        text = source.blank_comments(source.read(root, path))
        is_test = source.is_test(path)
        also_allowed = SIMULATED_WORLD | test_layers.get(layer, set()) if is_test else set()
        for match in INCLUDE.finditer(text):
            own, external = match.groups()
            what = (check_own(layer, own, layers, also_allowed) if own
                    else check_external(layer, external, externals, is_test))
            if what:
                yield source.Finding(path, source.line_of(text, match.start(1 if own else 2)), what)


def used_layers(root, layers):
    """{(layer, whether by its tests): layers included}"""
    used = collections.defaultdict(set)
    for path in source.files(root, ".h", ".cc", under="src"):
        includes = INCLUDE.findall(source.blank_comments(source.read(root, path)))
        user = layer_of(path.removeprefix("src/"), layers), source.is_test(path)
        used[user].update(layer_of(own, layers) for own, _ in includes if own)
    return used


def check_unused(root, _options=None):
    used = used_layers(root, read_layers(root))
    for number, layer, is_test, listed in read_lines(root):
        for unused in listed - used[layer, is_test]:
            kind = "test" if is_test else "product file"
            yield source.Finding("src/LAYERS", number, f"no {kind} of {layer} includes {unused}; remove it from this line")


def check(root, _options=None):
    yield from check_includes(root)
    yield from check_unused(root)


if __name__ == "__main__":
    sys.exit(source.main("layers", check))
