# package: leave the program with its libraries, licences and a README as build/package/weir-VERSION-linux-ARCH.tar.gz
deps
. tools/dev/package.sh
package_make
