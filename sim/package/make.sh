#!/bin/sh
# Makes a .deb and a tarball in build/package. docs/guides/install.md says where each of them runs.
#
# usage: sh sim/package/make.sh
set -eu

root=$(cd "$(dirname "$0")/../.." && pwd)
cd "$root"
. sim/setup.sh

# shellcheck disable=SC2086 # a list of words
setup_packages $setup_build_packages dpkg-dev clang-22 libclang-rt-22-dev
setup_say "building and training, which takes several minutes (build/package)"
mkdir -p build
if ! cmake --workflow --preset package >build/package.log 2>&1; then
    tail -n 40 build/package.log >&2
    setup_fail "the packages could not be built; the output is in build/package.log"
fi
ls build/package/*.deb build/package/*.tar.gz
