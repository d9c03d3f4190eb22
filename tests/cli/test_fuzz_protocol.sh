#!/bin/sh
# Tests `replisim fuzz` without a target. The nodes are real, and scripts stand in for the targets.
# usage: test_fuzz_protocol.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

mkdir -p usr/bin usr/libexec/replisim usr/share/replisim temporary
cp "$program" usr/bin/replisim
program=$scratch/usr/bin/replisim
export TMPDIR="$scratch/temporary" XDG_CACHE_HOME="$scratch/cache"

# The brackets keep grep from finding itself.
has_processes()
{
    grep -qs "$scratch/[u]sr" /proc/[0-9]*/cmdline
}

expect_no_remains()
{
    for _ in $(seq 300); do
        has_processes || [ -n "$(ls temporary)" ] || return 0
        sleep 0.1
    done
    fail "$1 leaves a process or a folder: $(ls temporary)"
}

# expect_json FILTER NAME
expect_json()
{
    jq -e "$1" out.txt >/dev/null || fail "$2: $(cat out.txt)"
}

# Without targets, the nodes are still tested. They ignore the variables of the user's cluster.
export ARC_CLUSTER_SHARED_SECRET_FILE="$scratch/absent" ARC_CLUSTER_REPLICATION_ENABLED=false
run fuzz --budget 1 --junit absent.xml
expect 3 '' 'no targets'
head -n 1 out.txt | grep -q '^INCOMPLETE  no finding; 2 of 9 parts passed' || fail "no targets: $(cat out.txt)"
grep -q 'installed without the fuzz targets' out.txt || fail "no advice: $(cat out.txt)"
grep -q 'tests="9" failures="0" errors="7"' absent.xml || fail "no targets: $(cat absent.xml)"
expect_no_remains 'a run'

# stand_in TARGET COMMANDS
stand_in()
{
    printf '#!/bin/sh\n%s\n' "$2" >"usr/libexec/replisim/fuzz_$1"
    chmod +x "usr/libexec/replisim/fuzz_$1"
}
for target in fetch_server fetch_client auth message json frame path; do
    stand_in $target 'echo "stat::number_of_executed_units: 5"'
done
run fuzz --budget 1 --jobs 1 --seed 7 --json
expect 0 '' 'all parts'
expect_json '.verdict == "pass" and ([.parts[] | select(.verdict == "pass" and .cases > 0)] | length) == 9' 'all parts'

stand_in auth 'exit 0'
stand_in path 'echo "path.c:1: assertion failed: a <rule>"; exit 1'
run fuzz --budget 10m --jobs 1 --json --junit found.xml
expect 1 '' 'a finding'
expect_json '[.parts[].verdict] == ["stopped", "stopped", "pass", "pass", "incomplete", "pass", "pass", "pass", "fail"]' \
    'a finding'
grep -q 'a &lt;rule&gt;' found.xml || fail "a finding: $(cat found.xml)"
expect_no_remains 'a finding'

stand_in fetch_server 'while sleep 0.1; do :; done'
for signal in TERM KILL; do
    "$program" fuzz --budget 10m --jobs 1 >out.txt 2>err.txt &
    for _ in $(seq 300); do
        ! ls temporary/*/server/files/db >/dev/null 2>&1 || break
        sleep 0.1
    done
    has_processes || fail "SIG$signal: nothing runs"
    kill -$signal $!
    code=0
    wait $! || code=$?
    [ $signal = KILL ] || expect 130 '' SIGTERM
    expect_no_remains SIG$signal
done

echo '{"replisim_fuzz": 1, "side": "server", "steps": ["fetch"]}' >case.json
run fuzz --replay case.json --json
expect 0 '' 'a replay'
expect_json '[.parts[].name] == ["server"]' 'a replay'
echo '{"replisim_fuzz": 1, "side": "server", "steps": ["dance"]}' >case.json
run fuzz --replay case.json
expect 2 'unknown step' 'an unknown step'

code=0
prlimit --nofile=64 "$program" fuzz >out.txt 2>err.txt || code=$?
expect 2 'ulimit -n' 'few open files'
run fuzz --budget 10m --junit temporary
expect 2 'not a regular file' 'a folder as the report'

run fuzz --file a.parquet
expect 2 '--file needs --peer' 'an option of --peer'
run fuzz frame --junit j.xml
expect 2 'cannot be used with a target' 'an option of the whole protocol'
finish
