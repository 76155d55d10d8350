# spec [--fast|--deep] [FILTER]: check the TLA+ models of spec/ and their canaries with TLC
# A machine may have its Java or Python from somewhere other than apt.
if ! command -v java >/dev/null || ! python3 -c 'import ensurepip' 2>/dev/null; then
  deps packages-spec
fi
python3 tools/dev/spec.py "$@"
