#!/bin/sh
# What is installed or packaged needs neither the checkout nor the place where it was at first.
# usage: test_install.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"
build=$3

# check_scenarios NAME PROGRAM FOLDER: the program finds its scenarios there.
check_scenarios()
{
    program=$2
    run list scenarios
    expect 0 '' "$1: list scenarios"
    grep -qF " $3/rotation/pod_rotation.lua" out.txt || fail "$1: lists $(head -n 1 out.txt)"
    run describe pod-rotation
    expect 0 '' "$1: describe"
    mkdir "new of $1"
    run new "new of $1/mine"
    expect 0 '' "$1: new"
    grep -F "[\"${3%/scenarios}/" "new of $1/.luarc.json" | sed 's|.*\["\(.*\)"\]|\1/replisim.lua|' >types.txt
    [ -s "$(cat types.txt)" ] || fail "$1: new: $(cat "new of $1/.luarc.json")"
    run describe grace
    expect 0 '' "$1: describe a word of the manual"
}

# check_program NAME PROGRAM FOLDER: and the templates of its report.
check_program()
{
    check_scenarios "$@"
    run run "$3/rotation/pod_rotation.lua" --set files=5 --out "report of $1"
    expect 0 '' "$1: run --out"
    [ ! -s err.txt ] || fail "$1: run --out: $(cat err.txt)"
    for file in index.html staleness.svg lag.csv result.json; do
        [ -s "report of $1/$file" ] || fail "$1: run --out makes no $file"
    done
}

# ---- Installed, then moved ----
cmake --install "$build" --prefix "$scratch/first place" >install.txt 2>&1 || fail "$(tail -n 5 install.txt)"
mv "first place" "second place"
prefix="$scratch/second place"
[ -s "$prefix/share/man/man1/replisim.1.gz" ] || fail "no man page is installed"
for path in "$sources" "$build"; do
    # Libraries that are linked in may name files below a folder of their own, as in ./src/x.c.
    strings -a "$prefix/bin/replisim" | sed 's|\./|: |g' | grep -F "$path" >found.txt && fail "the program names $(head -n 1 found.txt)"
done
check_program moved "$prefix/bin/replisim" "$prefix/share/replisim/scenarios"

run check --example
cmp -s out.txt "$sources/tests/data/check/arc-reader-empty-dir.yaml" || fail "check --example: $(cat err.txt)"
run run pod-rotation --set files=2
expect 0 '' "an installed scenario by its name"
run sweep scenarios/rotation/pod_rotation.lua --seeds 1..1 --set files=2
expect 0 '' "an installed scenario by its path in the manual"

# No installed page links to a file that is missing.
[ -s "$prefix/share/doc/replisim/deploy/statefulset.yaml" ] || fail "docs/deploy is not installed"
for file in README.md guides/tutorial.md guides/rotations.md guides/fuzzing.md guides/lag.md ci/check.yml internals/wire.md \
    over-time.svg; do
    [ -s "$prefix/share/doc/replisim/$file" ] || fail "$file is not installed"
done
[ -s "$prefix/share/replisim/types/replisim.lua" ] || fail "the definitions for editors are not installed"
find "$prefix" -name '*.md' | while read -r page; do
    grep -o '](\([A-Za-z0-9._/-]*\)[)#]' "$page" | sed 's/^..//;s/.$//' | while read -r link; do
        [ -e "$(dirname "$page")/$link" ] || echo "$page: $link"
    done
done >broken.txt
[ ! -s broken.txt ] || fail "broken links: $(cat broken.txt)"

if [ ! -e "$prefix/libexec/replisim/fuzz_frame" ]; then
    run fuzz frame
    expect 2 'installed without.*fuzz' "fuzz without its targets"
    expect 2 'cmake --install build/package' "how to install the fuzz targets"
fi

ln -s "$prefix/bin/replisim" link
check_scenarios link "$scratch/link" "$prefix/share/replisim/scenarios"
PATH=$prefix/bin:$PATH
check_scenarios path replisim "$prefix/share/replisim/scenarios"

# The matrix finds its scenarios; one is enough here.
find "$prefix/share/replisim/scenarios/reference" -name '*.lua' ! -name follower_origin.lua -delete
run matrix
expect 0 '' "matrix"
grep -q follower-origin out.txt || fail "matrix: $(cat out.txt)"

# Without its data the program says what it looked for.
mv "$prefix/share/replisim" aside
run list scenarios
expect 2 "second place/share/replisim/scenarios: No such file" "no data"
mv aside "$prefix/share/replisim"

# ---- A build finds the checkout's files, wherever it is called ----
check_scenarios build "$1" "$sources/scenarios"

# ---- Packages ----
if ! command -v dpkg-shlibdeps >/dev/null 2>&1; then
    finish
    echo "SKIPPED: no packages without dpkg-dev"
    exit 77
fi
cpack --config "$build/CPackConfig.cmake" -B "$scratch/packages" >cpack.txt 2>&1 || fail "cpack: $(tail -n 5 cpack.txt)"
deb=$(ls packages/*.deb)
depends=$(dpkg-deb -f "$deb" Depends)
for library in libc6 libssl3 libsqlite3-0; do
    case $depends in *$library*) ;; *) fail "the package does not ask for $library: $depends" ;; esac
done
# These differ from system to system, or are not needed.
for library in libraft liblua libuv liblz4 libyaml; do
    case $depends in *$library*) fail "the package asks for $library: $depends" ;; *) ;; esac
done
dpkg-deb -f "$deb" Recommends | grep -q gnuplot || fail "the package does not recommend gnuplot"
mkdir deb tarball
dpkg-deb -x "$deb" deb
tar -xzf packages/*.tar.gz -C tarball --strip-components=1
for prefix in "$scratch/deb/usr" "$scratch/tarball"; do
    for file in share/doc/replisim/licenses/libuv1-dev share/doc/replisim/licenses/liblz4-dev \
        share/doc/replisim/copyright share/man/man1/replisim.1.gz share/bash-completion/completions/replisim \
        share/zsh/vendor-completions/_replisim share/fish/vendor_completions.d/replisim.fish; do
        [ -s "$prefix/$file" ] || fail "$prefix has no $file"
    done
    check_program "$(basename "$prefix")" "$prefix/bin/replisim" "$prefix/share/replisim/scenarios"
done
# A static library that is named as -l:FILE gets its notice. One without a notice stops the packaging.
mkdir linked
cat >linked/CMakeLists.txt <<END
cmake_minimum_required(VERSION 4.4)
project(linked LANGUAGES C)
include(GNUInstallDirs)
find_package(PkgConfig)
pkg_check_modules(LINKED REQUIRED linked)
include("$sources/sim/package/notices.cmake")
set(CPACK_PRE_BUILD_SCRIPTS "$sources/sim/package/bundle.cmake")
include(CPack)
END
printf 'Name: linked\nDescription: a test\nVersion: 1\nLibs: -l:liblz4.a -l:libunknown.a\n' >linked/linked.pc
PKG_CONFIG_PATH=$scratch/linked cmake -G Ninja -S linked -B linked/build >out.txt 2>&1 || fail "cmake: $(cat out.txt)"
grep -q liblz4-dev linked/build/cmake_install.cmake || fail "-l:liblz4.a has no notice"
! cpack -G ZIP --config linked/build/CPackConfig.cmake -B linked >out.txt 2>&1 || fail "a package lacks a notice"
grep -q libunknown.a out.txt || fail "the library without a notice is not named: $(cat out.txt)"
# The same holds for a shared library.
mkdir linked/bin
cp deb/usr/bin/replisim linked/bin
cp tarball/replisim-runtime/libsqlite3* linked
! LD_LIBRARY_PATH=$scratch/linked sh "$sources/sim/package/bundle.sh" linked >out.txt 2>&1 || fail "a tarball lacks a notice"
grep -q 'licence notice for .*libsqlite3' out.txt || fail "the shared library is not named: $(cat out.txt)"
# If the host's libraries are unusable, the tarball uses its own, also where the program starts itself again.
mkdir unusable
for library in tarball/replisim-runtime/libs*; do : >"unusable/${library##*/}"; done
ln -s tarball/bin/replisim launcher
echo 'return { name = "fails", closing = "short", run = function(c) c:sleep "1s" c:check(false, "never") end }' >fails.lua
if ! is_sanitized; then
    export LD_LIBRARY_PATH="$scratch/unusable"
    ! deb/usr/bin/replisim --version >out.txt 2>&1 || fail "the host's libraries are still usable"
    program=./launcher
    run describe pod-rotation
    expect 0 '' "the tarball's libraries"
    run shrink fails.lua --out small.lua
    expect 0 '' "shrink with the tarball's libraries"
    unset LD_LIBRARY_PATH
fi
grep -q '^libc.so.6: .* glibc=' tarball/replisim-runtime/licenses/SOURCES || fail "the source of libc is not named"
cp tarball/bin/replisim copied
program=./copied
run --version
expect 2 'keep the unpacked tarball together' "the launcher alone"
# Without its share folder the program still runs, and leaves the results that need none of it.
mkdir alone
cp deb/usr/bin/replisim alone/
program=$scratch/alone/replisim
run run "$scratch/tarball/share/replisim/scenarios/rotation/pod_rotation.lua" --out without
expect 0 'no index.html.*share folder' "the program alone"
for file in result.json lag.csv; do [ -s "without/$file" ] || fail "the program alone leaves no $file"; done
! grep -q '^  report:' out.txt || fail "a report is named that is not there"
"$program" sweep "$scratch/tarball/share/replisim/scenarios/rotation/pod_rotation.lua" --seeds 1..1 --db one.db -q >sweep.txt
run report one.db --out pages
expect 3 'share folder of the installation is needed' "a report of the program alone"
run calibrate --out machine.toml
grep -q '^next: replisim run FILE.lua --set machine.toml$' out.txt || fail "calibrate names a scenario that is not there: $(cat out.txt)"
# All users can read all of it.
[ -z "$(find deb/usr ! -perm -a=r)" ] || fail "not for all users: $(find deb/usr ! -perm -a=r | head -n 3)"

finish
