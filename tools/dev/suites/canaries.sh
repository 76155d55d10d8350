# long 65: each fault of tests/canaries is put back into a copy of the sources, and its tests must find it
[ -z "${WEIR_FILTER:-}" ] || suite_skip "it has no tests by name"
python3 tools/dev/canaries.py
