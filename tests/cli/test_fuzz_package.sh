#!/bin/sh
# Checks that the packages contain every fuzz target, and that each runs without tools or a checkout. Builds the presets
# `package` and `fuzz` in the checkout.
# usage: test_fuzz_package.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

if ! command -v clang-22 >/dev/null 2>&1 || ! command -v dpkg-shlibdeps >/dev/null 2>&1; then
    echo "SKIPPED: no packages without clang and dpkg-dev"
    exit 77
fi
if ! (cd "$sources" && cmake --workflow --preset package) >build.txt 2>&1; then
    tail -n 20 build.txt
    exit 1
fi
mkdir deb tarball
dpkg-deb -x "$sources"/build/package/*.deb deb
tar -xzf "$sources"/build/package/*.tar.gz -C tarball --strip-components=1
# An empty library makes the tarball use its own ones.
mkdir unusable
: >unusable/libm.so.6
dpkg-deb -f "$sources"/build/package/*.deb Depends | grep -qF libssl3 ||
    fail "the package does not ask for the libraries that it needs"
! readelf -d deb/usr/libexec/replisim/fuzz_* | grep -E 'libstdc|libgcc' || fail "a target needs the compiler's libraries"

for target in $("$program" fuzz --list | sed 's/ .*//'); do
    diff -r "$sources/tests/fuzz/corpus/$target" "deb/usr/share/replisim/tests/fuzz/corpus/$target" ||
        fail "$target: other seeds than the checkout's"
    cmp "deb/usr/libexec/replisim/fuzz_$target" "tarball/replisim-runtime/fuzz_$target" ||
        fail "$target: the packages differ"
    for prefix in deb/usr 'LD_LIBRARY_PATH=unusable tarball'; do
        # shellcheck disable=SC2086 # a list of words
        env -i "HOME=$scratch" $prefix/bin/replisim fuzz "$target" --budget 1 >out.txt 2>&1 ||
            fail "$target, $prefix: $(cat out.txt)"
        grep -q '^executions  [1-9]' out.txt || fail "$target, $prefix: did nothing"
    done
done
finish
