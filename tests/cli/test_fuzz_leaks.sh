#!/bin/sh
# Checks that `fuzz --peer --pid` finds and reduces leaks, and does not take bounded use for one.
# usage: test_fuzz_leaks.sh PROGRAM SOURCES
set -eu
command -v python3 >/dev/null 2>&1 || exit 77
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/cli/faulty_server.sh
. "$here/faulty_server.sh"

# watch MISTAKES CODE PATTERN...: the confirmations wait for 12 s, so all servers are tested concurrently.
watch()
{
    serve "$1"
    pid=$!
    mkdir "$1"
    (
        scratch=$scratch/$1
        cd "$1"
        fuzz --pid "$pid" --cases 2000
        [ "$code" -eq "$2" ] || fail "$1: exit code $code: $(cat out.txt err.txt)"
        shift 2
        shows 'were watched for leaks' "$@"
        if [ "$mistakes" = leaks-descriptor ]; then
            fuzz --replay found/*.json
            expect 2 'found with --pid' 'a replay without --pid'
            fuzz --pid "$pid" --replay found/*.json
            expect 1 '' 'a replay'
        fi
        finish
    ) &
    tests="$tests $!"
}

tests=
watch leaks-descriptor 1 'worst rank: unavailable' 'server/leak/descriptors' 'set byte_offset' '^replay: .* --pid '
watch leaks-on-long-path 1 'server/leak/descriptors' '(set|lengthen) path'
watch leaks-thread 1 'server/leak/threads' 'set path'
# The cache is suspected first, and must not hide the leak.
watch caches-tails,leaks-unfinished 1 'server/leak/memory' 'truncate'
watch leaks-body 1 'server/leak/memory' 'steps +fetch$'
watch closes-late,caches-bodies 0 'no finding'
for test in $tests; do
    wait "$test" || fail "see above"
done
finish
