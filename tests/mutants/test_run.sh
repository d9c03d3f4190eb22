#!/bin/sh
# The bench finds defects, reports those that survive, and refuses invalid patches.
# usage: test_run.sh ROOT   whose build/check is built
# shellcheck disable=SC2154 # $code and $scratch are set by lib.sh
set -eu
set -- sh "$1"
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

bench()
{
    run "$sources/tests/mutants/run.sh" --no-build --out results "$@"
}

says()
{
    grep -Eq -- "$1" out.txt || fail "$2: no line $1: $(cat out.txt err.txt)"
}

# plant NAME FILE CHANGE [HEADER LINE]: writes a patch that applies the sed script CHANGE to the file.
plant()
{
    sed "$3" "$sources/$2" >changed.txt
    { echo "${4:-}" && diff -U1 --label "a/$2" --label "b/$2" "$sources/$2" changed.txt; } >"$1.patch" || true
}

# Fake costs put one scenario first, and avoid timing all of them.
mkdir results
(cd "$sources/scenarios" && find . -name '*.lua') | awk '
    { sub(/^\.\//, ""); sub(/\.lua$/, "") }
    { printf "%s\"%s\": %s", NR == 1 ? "{" : ", ", $0, $0 == "reference/fetch_replay" ? 0 : 0.5 }
    END { print "}" }' >results/costs.json

alias=protocol/membership/alias
plant harmless $alias.c 's/DIGIT_COUNT 8/DIGIT_COUNT (8)/' 'found by: scenario fetch/roundtrip'
plant in-a-header protocol/replication/query_gate.h 's/^void rp_query_gate_init.*/#error planted/'
plant for-a-unit-test $alias.c "s/'~'/'-'/"
plant of-no-code README.md '1s/^/ /'
plant misrated $alias.c "s/'~'/'-'/" 'difficulty: 9'
sed '1s/^/ /' "$sources/README.md" >changed-readme.txt
sed 's/^-#define/-#undef/' harmless.patch >stale.patch

bench --no-unit hmac-replay-accepted
expect 0 '' "a defect that a scenario finds"
says 'found by no-replay in reference/fetch_replay, seed 1; run 1,' "the first run finds it"
grep -q '^hmac-replay-accepted	2	library	reference/fetch_replay	1	1	' results/last.tsv || fail "the table lacks it"
says 'reproduce: .* --build --no-build hmac-replay-accepted. run scenarios/reference/fetch_replay.lua --seed 1' "the next command"
grep -q 'difficulty 2 (1)' results/survival.svg || fail "the survival curve lacks it"

sed -i 's/"runs": 1, "seconds": [0-9.e-]*}/"runs": 77, "seconds": 1}/' results/hmac-replay-accepted.json
bench --no-unit hmac-replay-accepted
says 'run 77,.*from an earlier call' "a second call takes the result of the first"
bench --no-unit --all --budget 1 hmac-replay-accepted
says '^    reference/fetch_replay, seed 1: no-replay' "other options begin anew, and --all lists"
[ "$(sed 's/.*"runs": \([0-9]*\), "seconds": [0-9.]*, "notices".*/\1/' results/hmac-replay-accepted.json)" -gt 1 ] ||
    fail "--all stops at the first detection"

bench for-a-unit-test.patch
says 'found by the test protocol.alias; run 1,' "the unit test of the changed file runs first"
sed 's/$/\r/' harmless.patch >from-windows.patch
bench --build from-windows.patch
expect 0 '' "a patch with other line ends"

bench --no-unit --budget 1 harmless.patch
expect 1 '' "a change that nothing notices"
says 'harmless: SURVIVED' "a change that nothing notices"
says '0 of unit tests, [1-9][0-9]* of scenarios, 0 of random faults, 0 under sanitizers' "how far the search came"
bench --named harmless.patch
expect 1 '' "a head that is not true"
says 'NOT found by fetch/roundtrip with seed 1 and 2' "a head that is not true"

# --named cuts a slow run short, before the violation that this scenario expects. That must not count as a finding.
plant slow protocol/replication/fetch_client.c \
    's/^    client->request = \*request;/& static int count; unsigned sleep(unsigned); sleep(count++ == 0 ? 3 : 0);/' \
    'found by: scenario rotation/to_arc_26_09_rolling'
bench --named=unit,scenario slow.patch
expect 1 '' "a change that only takes time"
says 'NOT found by rotation/to_arc_26_09_rolling with seed 1 and 2' "a change that only takes time"
bench --named=scenario,nosuch harmless.patch
expect 2 "'nosuch' is not one of" "an unknown kind of claim"

# One scenario alone. Seeds 1 and 2 fail without a defect too, and only seed 4 shows the defect.
cat >seeds.lua <<'LUA'
return { name = "seeds", about = "Copies a file in one seed.", cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c)
    c:check(c.seed > 2, "fails without a defect")
    if c.seed == 4 then c:flush{ bytes = "1KiB" } c:settle("1m") end
  end }
LUA
bench --scenario seeds.lua --budget 1 puller-enqueue-blocks-apply harmless.patch
expect 1 '' "one scenario alone"
says 'apply: found by apply-nonblocking in .*seeds, seed 4; run 4, [0-9.]+ s' "the first new failure counts"
says 'harmless: SURVIVED [0-9]+ runs, 1\.[0-9]+ s' "failures without the defect do not count"
says '^1 of 2 defects found .50 %.' "the share found"
grep -q '"2": ."scenario-check".' results/unpatched/seeds.json || fail "unpatched seeds are not cached"
bench --scenario nemesis/nosuch harmless.patch
expect 2 'there is no file .*nosuch.lua' "an unknown scenario"

# The canary fails if a defect that the score table lists as found survives. This test uses its own table.
printf 'head\nharmless.patch\t1\tlibrary\tfetch/roundtrip\t1\t1\t0.1\tconverges\n' >score.tsv
code=0
PYTHONPATH=$sources/tests/mutants/bench python3 -B -c '
import pathlib, runpy, score, sys
score.SCORE = pathlib.Path("score.tsv")
runpy.run_path(sys.path[1], run_name="__main__")' --canary --no-build --budget 1 --out results >out.txt 2>err.txt || code=$?
expect 1 '' "a canary that survives"
says 'canary harmless: SURVIVED' "a canary that survives"

bench --build in-a-header.patch
expect 2 'error planted' "a patched header hides the honest one"
bench --build of-no-code.patch
expect 2 'changes nothing that goes into the program' "a patch of the README"
bench stale.patch
expect 2 'stale.patch does not apply' "a patch of other sources"
diff -U1 --label a/README.md --label b/README.md changed-readme.txt "$sources/README.md" >applied.patch || true
bench applied.patch
expect 2 'the change is still in the sources' "a change that was not taken back"
bench misrated.patch
expect 2 'misrated.patch:1: the difficulty' "a wrong head"
bench hmac-replay-acepted
expect 2 'there is no such patch; did you mean hmac-replay-accepted' "an unknown name"
finish
