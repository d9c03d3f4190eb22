#!/bin/sh
# Builds replisim on Debian, and installs it with its libraries and their loader. The result runs as PREFIX/bin/replisim
# on any Linux of the same architecture, so a cache hit needs no packages.
# usage: build.sh BUILD_FOLDER PREFIX      (absolute paths)
set -eu

root=$(cd "$(dirname "$0")/../../.." && pwd)
cd "$root"
. sim/setup.sh
# The page of a check has no plots.
# shellcheck disable=SC2046 # a list of words
setup_packages $(echo "$setup_build_packages" | sed 's/gnuplot-nox//')
cmake -S "$root" -B "$1" -G Ninja -DREPLISIM_TESTS=OFF -DCMAKE_BUILD_TYPE=Release -DCMAKE_C_FLAGS_RELEASE='-O2 -DNDEBUG'
cmake --build "$1" -j "$(setup_jobs)"
cmake --install "$1" --prefix "$2" --strip >/dev/null
sh sim/package/bundle.sh "$2"
"$2/bin/replisim" --version
