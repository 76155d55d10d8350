# The archive for other machines: the program, every library that it loads but the C library, and their licences.

# The Debian package that holds a file. Some know their files without the leading /usr.
package_of() {
  local path found
  path=$(readlink -f "$1")
  found=$(dpkg-query -S "$path" 2>/dev/null || dpkg-query -S "${path#/usr}") || fail "no package has $1, so its licence is unknown"
  echo "${found%%: *}"
}

# package_credit PACKAGE DIRECTORY: its licence, and where its source is.
package_credit() {
  cp "/usr/share/doc/${1%:*}/copyright" "$2/licenses/${1%:*}.txt"
  dpkg-query -W -f='${Package} ${source:Package}=${source:Version}\n' "$1" >>"$2/licenses/SOURCES"
}

# Prints the path of the archive.
package_make() {
  local program=build/$WEIR_PRESET/weir_portable version name directory file package system glibc
  build "$WEIR_PRESET" weir_portable
  version=$(sed -n 's/^project(weir VERSION \([0-9.]*\).*/\1/p' CMakeLists.txt)
  name=weir-$version-linux-$(uname -m)
  directory=build/package/$name
  rm -rf "$directory"
  mkdir -p "$directory/lib" "$directory/licenses"
  cp "$program" "$directory/weir"
  for file in $(ldd "$program" | awk '$2 == "=>" { print $3 }'); do
    package=$(package_of "$file")
    # It belongs to the loader and the name service of the machine that runs the program.
    [ "${package%:*}" != libc6 ] || continue
    cp "$file" "$directory/lib/"
    package_credit "$package" "$directory"
  done
  # These are compiled into the program.
  for file in /usr/include/boost/version.hpp /usr/include/jemalloc/jemalloc.h; do
    package=$(package_of "$file")
    package_credit "$package" "$directory"
  done
  LC_ALL=C sort -u -o "$directory/licenses/SOURCES" "$directory/licenses/SOURCES"
  cp -r /usr/share/common-licenses "$directory/licenses/"
  cp -r LICENSE docs "$directory/"
  "$program" manual >"$directory/weir.1"
  system=$(. /etc/os-release && echo "$PRETTY_NAME")
  glibc=$(getconf GNU_LIBC_VERSION)
  sed -e "s|@VERSION@|$version|; s|@SYSTEM@|$system|; s|@GLIBC@|$glibc|" tools/dev/package-readme.md >"$directory/README.md"
  # Same input, same bytes: fixed order, owner, rights and time.
  tar -C build/package --sort=name --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX --mtime=@0 -czf "$directory.tar.gz" "$name"
  echo "$directory.tar.gz"
}
