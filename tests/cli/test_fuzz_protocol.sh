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
    stand_in $target 'printf "#2\tINITED cov: 1\nstat::number_of_executed_units: 5\n"'
done
# The guide shares one corpus with the user's server, whose file has another size.
mkdir -p shared/server
echo '{"replisim_fuzz": 1, "side": "server", "needs_file": true, "needs_size": true, "file_size_bytes": 2000000,
    "steps": ["fetch"]}' >shared/server/other.json
run fuzz --budget 1 --jobs 1 --seed 7 --corpus shared --json
expect 0 '' 'all parts'
expect_json '.parts[-1] | .cases == 5 and .random_cases == 3' 'random cases'
expect_json '.verdict == "pass" and ([.parts[] | select(.verdict == "pass" and .cases > 0)] | length) == 9' 'all parts'

# A timeout that its input does not reproduce is ignored. One that recurs is a finding, which --corpus keeps.
timeout='echo input >fuzz-frame-timeout-1; echo "ERROR: libFuzzer: timeout"
    echo "Test unit written to fuzz-frame-timeout-1"; exit 70'
stand_in frame "[ -e suspended ] || { touch suspended; $timeout; }; echo 'stat::number_of_executed_units: 5'"
run fuzz frame --corpus kept
expect 0 '' 'a suspended target'
[ ! -e fuzz-frame-timeout-1 ] || fail "a suspended target leaves a finding"
stand_in frame "$timeout"
run fuzz frame --corpus kept
expect 1 '' 'a timeout that recurs'
cmp fuzz-frame-timeout-1 kept/fuzz-frame-timeout-1 || fail "the corpus lacks the finding"

# The parent of a target is the process of its part.
# shellcheck disable=SC2016 # the stand-in expands it
stand_in frame 'kill -KILL $PPID'
stand_in auth 'exit 0'
run fuzz auth
expect 3 'exited early' 'a target that does not run'
head -n 1 out.txt | grep -q '^INCOMPLETE ' || fail "a target that does not run: $(cat out.txt)"
stand_in path 'echo "path.c:1: assertion failed: a <rule>"; exit 1'
run fuzz --budget 10m --jobs 1 --json --junit found.xml
expect 1 '' 'a finding'
expect_json '[.parts[].verdict] == ["stopped", "stopped", "pass", "pass", "incomplete", "pass", "pass", "incomplete", "fail"]' \
    'a finding'
expect_json '.parts[7].exit | contains("signal 9")' 'a part that is killed'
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

# The children of the command run its parts. The crash of a node's tester is a finding without an input or an exchange.
prlimit --core=0 "$program" fuzz --budget 20 --jobs 1 >out.txt 2>err.txt &
for _ in $(seq 300); do
    ! ls temporary/*/server/files/db >/dev/null 2>&1 || break
    sleep 0.1
done
read -r children <"/proc/$!/task/$!/children" || true
# shellcheck disable=SC2086 # a list of words
kill -ABRT $children || true
code=0
wait $! || code=$?
expect 1 '' 'a tester that crashes'
grep -q 'The tester was killed by signal 6' out.txt || fail "a tester that crashes: $(cat out.txt err.txt)"
rm -rf temporary/*

echo '{"replisim_fuzz": 1, "side": "server", "steps": ["fetch"]}' >case.json
run fuzz --replay case.json --json
expect 0 '' 'a replay'
expect_json '[.parts[].name] == ["server"]' 'a replay'
echo '{"replisim_fuzz": 1, "side": "puller", "steps": ["file 1"]}' >puller.json
run fuzz --replay puller.json case.json --json
expect 0 '' 'a replay of both sides'
expect_json '[.parts[].files[] | .file + " " + .verdict] == ["case.json pass", "puller.json pass"]' 'both sides'
sed 's/{/{"reproduced": false, /' case.json >unproven.json
run fuzz --replay unproven.json --junit unproven.xml
expect 3 '' 'a replay that proves no fix'
head -n 1 out.txt | grep -q '^UNDECIDED ' || fail "a replay that proves no fix: $(cat out.txt)"
grep -q 'failures="0" errors="1"' unproven.xml || fail "a replay that proves no fix: $(cat unproven.xml)"
echo '{"replisim_fuzz": 1, "side": "server", "steps": ["dance"]}' >case.json
run fuzz --replay case.json
expect 2 'unknown step' 'an unknown step'

# In a checkout, the program that the build has made does the work.
mkdir checkout
echo '{"version": 6, "configurePresets": [{"name": "release", "generator": "Ninja", "binaryDir": "build/release"}]}' \
    >checkout/CMakePresets.json
printf '#!/bin/sh\necho "built: $*"\n' >checkout/program
cat >checkout/CMakeLists.txt <<'CMAKE'
cmake_minimum_required(VERSION 4.4)
project(checkout NONE)
add_custom_target(replisim install -D ../../program sim/cli/replisim)
CMAKE
export REPLISIM_FUZZ_IS_BUILT=false # as another process may have set it
run fuzz --source checkout --budget 1
unset REPLISIM_FUZZ_IS_BUILT
expect 0 'building the nodes .* first build' 'a checkout'
grep -q '^\[./.\]' err.txt || fail "a build without progress: $(cat err.txt)"
grep -qx 'built: fuzz --source checkout --budget 1' out.txt || fail "the old program runs: $(cat out.txt)"
rm checkout/program
run fuzz --source checkout --replay case.json
expect 2 'the build failed' 'a replay in a broken checkout'
! grep -q 'first build' err.txt || fail "a second build is called the first"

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
