#!/bin/sh
# Tests sim/setup.sh with a mock package manager. The script installs missing or outdated packages, uses backports where
# this Debian release needs them, and prints advice when it cannot install.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
if ! command -v dpkg >/dev/null 2>&1; then
    echo "SKIPPED: no dpkg"
    exit 77
fi

# ---- A mock system: installed.txt, offered.txt and (if reachable) backports.txt hold "NAME VERSION" ----
mkdir bin
cat >bin/dpkg-query <<'END'
#!/bin/sh
for name; do :; done
awk -v name="$name" '$1 == name { printf "install ok installed %s", $2; found = 1 } END { exit !found }' installed.txt
END
cat >bin/apt-cache <<'END'
#!/bin/sh
awk -v name="$2" '$1 == name { print "  Candidate: " $2 }' offered.txt
END
cat >bin/apt-get <<'END'
#!/bin/sh
echo "apt-get $*" >>"$CALLS"
[ "$1" != indextargets ] || echo "http://mirror.example/debian $(. /etc/os-release && echo "$VERSION_CODENAME") main"
case ${APT_CONFIG:+of backports} in
of*)
    grep -q mirror.example parts/backports.sources && [ -f "$BACKPORTS" ] || exit 100
    [ "$1" != download ] || while read -r name version; do : >"${name}_$version.deb"; done <"$BACKPORTS"
    ;;
esac
END
printf '#!/bin/sh\necho 0\n' >bin/id
chmod +x bin/*
PATH=$scratch/bin:$PATH CALLS=$scratch/calls.txt BACKPORTS=$scratch/backports.txt
export PATH CALLS BACKPORTS

# setup WORD...: runs sim/setup.sh with these packages.
setup()
{
    : >calls.txt
    code=0
    # shellcheck disable=SC2016 # for the inner shell
    sh -c 'set -eu; . "$0/sim/setup.sh"; setup_packages "$@"' "$sources" "$@" >out.txt 2>err.txt || code=$?
}

printf '%s\n' 'gcc 12.2' 'libraft-dev 0.15.0-1' >installed.txt
printf '%s\n' 'cmake 3.25' 'libraft-dev 0.15.0-1' >offered.txt

setup gcc 'libraft-dev>=0.15'
expect 0 '' 'all is there'
[ ! -s calls.txt ] || fail "all is there: $(cat calls.txt)"

setup gcc cmake
expect 0 'installing: cmake$' 'one is missing'
grep -q 'install .* cmake$' calls.txt || fail "one is missing: $(cat calls.txt)"

setup cmake 'libraft-dev>=0.22.1'
expect 2 'backports.debian.org/Instructions' 'backports out of reach'
! grep -q 'apt-get install' calls.txt || fail "backports out of reach: $(cat calls.txt)"

echo 'libraft-dev 0.22.1-1~bpo12+1' >backports.txt
setup cmake 'libraft-dev>=0.22.1'
expect 0 'sources are not changed$' 'one is too old'
grep -q 'install .* cmake /.*/libraft-dev_0.22.1-1~bpo12+1.deb$' calls.txt || fail "one is too old: $(cat calls.txt)"

echo 'libraft-dev 0.22.1-1' >offered.txt
setup 'libraft-dev>=0.22.1'
expect 0 '' 'a newer Debian'
grep -q 'install .* libraft-dev$' calls.txt || fail "a newer Debian: $(cat calls.txt)"
finish
