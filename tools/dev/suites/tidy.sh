# fast 50: clang-tidy on the C++ files that changed since the commit in tools/lint/tidy_base.txt
[ -z "${WEIR_FILTER:-}" ] || suite_skip "it has no tests by name"
. tools/dev/lint.sh
lint_tidy --changed | tee build/tidy.log
suite_note "$(tail -n 1 build/tidy.log)"
