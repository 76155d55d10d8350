# build [TARGET…]: install what is missing and build; the program is left at build/release/weir
if [ $# -gt 0 ]; then
  deps packages-test
  build "$WEIR_PRESET" "$@"
else
  deps
  build "$WEIR_PRESET" weir
fi
