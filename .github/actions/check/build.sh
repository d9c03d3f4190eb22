#!/bin/sh
# Builds replisim on Debian, and installs it with its libraries and their loader. The result runs as PREFIX/replisim on
# any Linux of the same architecture, so a cache hit needs no packages.
# usage: build.sh BUILD_FOLDER PREFIX
set -eu

root=$(cd "$(dirname "$0")/../../.." && pwd)
. "$root/sim/setup.sh"
# The page of a check has no plots.
# shellcheck disable=SC2046 # a list of words
setup_packages $(echo "$setup_build_packages" | sed 's/gnuplot-nox//')
cmake -S "$root" -B "$1" -G Ninja -DREPLISIM_TESTS=OFF -DCMAKE_BUILD_TYPE=Release -DCMAKE_C_FLAGS_RELEASE='-O2 -DNDEBUG'
cmake --build "$1" -j "$(setup_jobs)"
cmake --install "$1" --prefix "$2" --strip >/dev/null

mkdir "$2/libraries"
ldd "$2/bin/replisim" >"$1/libraries.txt"
sed -n 's|.* => \(/.*\) (.*|\1|p' "$1/libraries.txt" | xargs cp -L -t "$2/libraries"
cp -L "$(sed -n 's|^[[:space:]]*\(/[^ ]*\) .*|\1|p' "$1/libraries.txt")" "$2/libraries/loader"
cat >"$2/replisim" <<'END'
#!/bin/sh
prefix=$(dirname "$0")
exec "$prefix/libraries/loader" --library-path "$prefix/libraries" "$prefix/bin/replisim" "$@"
END
chmod +x "$2/replisim"
"$2/replisim" --version
