#!/bin/sh
# Tests sim/setup.sh on mock systems with and without APT. clean_systems.sh tests it with real packages.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
if ! command -v dpkg >/dev/null 2>&1; then
    echo "SKIPPED: no dpkg"
    exit 77
fi

# ---- A mock system: installed.txt and offered.txt hold "NAME VERSION", and modules/ has the files of pkg-config ----
mkdir -p bin modules sim/package
for tool in awk cp date dpkg env grep head mkdir pkg-config rm sed sh sleep sort tail tee; do
    ln -s "$(command -v $tool)" bin
done

# mock COMMAND SCRIPT
mock()
{
    printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
    chmod +x "bin/$1"
}

# module FILE VERSION
module()
{
    printf 'Name: x\nDescription: x\nVersion: %s\n' "$2" >"$1.pc"
}

# setup WORD...: runs sim/setup.sh with these packages.
setup()
{
    : >calls.txt
    code=0
    # shellcheck disable=SC2016 # for the inner shell
    env -i PATH="$scratch/bin" PKG_CONFIG_LIBDIR="$scratch/modules" \
        sh -c 'set -eu; . "$0/sim/setup.sh"; setup_packages "$@"' "$sources" "$@" >out.txt 2>err.txt || code=$?
}

# shellcheck disable=SC2016 # for the mocks
{
    mock dpkg-query 'sed -n "s/^$4 /install ok installed /p" installed.txt'
    mock apt-cache 'sed -n "s/^$2 /  Candidate: /p" offered.txt'
    mock apt-get 'echo "$*" | tee -a calls.txt; for name; do sed -n "/^$name /p" offered.txt >>installed.txt; done'
    echo 'mkdir -p "$1/lib/pkgconfig" && cp raft.pc "$1/lib/pkgconfig"' >sim/package/libraft.sh
}
mock id 'echo 0'
mock uname 'echo Linux'
echo 'gcc 4:12.2' >installed.txt
printf '%s\n' 'cmake 3.25' 'libraft-dev 0.22.0-1' 'libssl-dev 3.0.2' >offered.txt
module modules/raft 0.22.0

# ---- With APT ----
setup gcc 'libraft-dev>=0.15'
expect 0 '' 'all is there'
[ ! -s calls.txt ] || fail "all is there: $(cat calls.txt)"

setup gcc 'cmake>=3.25'
expect 0 'installing: cmake$' 'one is missing'
[ "$(cat out.txt err.txt)" = 'installing: cmake' ] || fail "APT's output is shown: $(cat out.txt err.txt)"
grep -q '^install .* cmake' build/setup.log || fail "APT's output is not in the log: $(cat build/setup.log)"

mv bin/apt-get bin/working
echo 'jq 1.6' >>offered.txt
# shellcheck disable=SC2016 # for the mock
mock apt-get '[ ! -e "$1.lock" ] || { rm "$1.lock"; echo "E: Could not get lock /var/lib/x" >&2; exit 100; }; working "$@"'
: >update.lock
: >install.lock
setup jq
expect 0 'waiting for another process' 'APT is locked'
[ "$(wc -l <calls.txt)" -eq 2 ] || fail "APT is not asked again: $(cat calls.txt)"

mock apt-get 'echo "E: No space left" >&2; exit 100'
setup libssl-dev
expect 2 '^error: apt-get install failed, .* libssl-dev[.]' 'APT fails'
grep -q 'No space left' err.txt || fail "APT's error is not shown: $(cat err.txt)"
# shellcheck disable=SC2016 # for the mock
mock apt-get 'echo "W: Failed to fetch"; case $* in *Error-Mode=any*) exit 100 ;; esac'
setup not-offered
expect 2 '^error: apt-get update failed' 'APT reaches no server'
mv bin/working bin/apt-get

setup 'gcc>=16'
expect 2 'too old: gcc>=16[.]' 'the epoch is not the version'
grep -q micromamba err.txt || fail "micromamba is not suggested: $(cat err.txt)"

mock micromamba 'case " $* " in *" -q "*) ;; *) echo "no such version" >&2 ;; esac; exit 1'
mock cc 'echo 12'
printf '#!/bin/sh\necho 16.2.0\n' >new-cc
chmod +x new-cc
cp "$sources/sim/package/toolchain.sh" sim/package
setup 'gcc>=16'
expect 2 '^error: micromamba failed' 'micromamba fails'
grep -q 'no such version' err.txt || fail "micromamba's error is not shown: $(cat err.txt)"
# shellcheck disable=SC2016 # for the mock
echo 'mkdir -p "$1/bin" && cp new-cc "$1/bin/cc"' >sim/package/toolchain.sh
setup 'gcc>=16'
expect 0 'from conda-forge' 'the compiler is too old'
setup 'gcc>=16'
[ ! -s err.txt ] || fail "the compiler is already installed: $(cat err.txt)"
rm bin/micromamba

setup gcc 'libraft-dev>=0.22.1' 'libssl-dev>=3.0.3' check
expect 2 'too old: libraft-dev>=0.22.1 libssl-dev>=3.0.3 check[.] .*install.md' 'nothing can be downloaded'

module raft 0.22.1
setup 'libraft-dev>=0.22.1'
expect 0 '' 'libraft is too old'
! grep -q install calls.txt || fail "libraft is too old: $(cat calls.txt)"
setup 'libraft-dev>=0.22.1'
[ ! -s calls.txt ] || fail "libraft is already unpacked: $(cat calls.txt)"

rm -r build
mock id 'echo 1000'
setup 'libraft-dev>=0.22.1' gnuplot-nox lua5.4 mold
expect 0 '' 'libraft and optional packages without root'
setup libssl-dev
expect 2 'no sudo' 'a library without root'

rm -r build
mock id 'echo 0'
echo 'libraft-dev 0.22.1-1' >offered.txt
setup 'libraft-dev>=0.22.1'
expect 0 'installing: libraft-dev$' 'a newer Debian'
[ ! -e build/libraft ] || fail "a newer Debian unpacks libraft"

# ---- Without APT ----
rm bin/apt* bin/dpkg*
mock cmake 'echo cmake version 3.9.1'
module modules/lua 5.5.0
set -- 'cmake>=3.25' pkg-config liblua5.4-dev 'libraft-dev>=0.22.1' gnuplot-nox
setup "$@"
expect 2 'too old: cmake>=3.25 liblua5.4-dev libraft-dev>=0.22.1[.] .*install.md' 'wrong versions'
[ "$(grep -c ^error: err.txt)" -eq 1 ] || fail "more than one error: $(cat err.txt)"

mock cmake 'echo cmake version 4.0.0'
module modules/lua 5.4.6
module modules/raft 0.22.1
setup "$@" mold
expect 0 'assuming .*: mold$' 'all is there without APT'

mock ldd 'echo musl libc >&2; exit 1'
setup "$@"
expect 2 'musl.*tarball' 'musl'
mock uname 'echo Darwin'
setup "$@"
expect 2 'needs Linux.*container image' 'macOS'
finish
