#!/bin/sh
# check.sh detects each kind of outdated patch, in a small tree with one patch.
# usage: test_check.sh CHECK.sh
set -eu
check=$1
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT INT TERM
mkdir -p "$scratch/docs/reference" "$scratch/sim/tools/peer/conform" "$scratch/tests/mutants" "$scratch/scenarios/fetch"
mkdir "$scratch/tests/regressions"
echo 'return {}' >"$scratch/tests/regressions/fixed.lua"
patch=tests/mutants/a-b.patch
catalogue=sim/tools/peer/conform/server.lua
puller=sim/tools/peer/catalogue.lua
score=tests/mutants/score.tsv
reasons=tests/mutants/properties.txt

# expect TEXT FILE CHANGE: applies the sed script CHANGE, and expects the check to print TEXT, or to pass if TEXT is "".
expect()
{
    printf '%s\n' one two >"$scratch/a.c"
    echo '  { "replay", "8.5",' >"$scratch/$catalogue"
    echo '  { "fetch", "5.4",' >"$scratch/$puller"
    echo '### no-replay' >"$scratch/docs/reference/properties.md"
    echo '# No reasons.' >"$scratch/$reasons"
    echo 'Simulations find 1 of 1 scored bugs.' >"$scratch/docs/reference/measurements.md"
    printf 'defect\tdifficulty\tstage\na-b\t2\tlibrary\n' >"$scratch/$score"
    echo 'return {}' >"$scratch/scenarios/fetch/plain.lua"
    echo 'return { breaks = { arc = "no-replay" } }' >"$scratch/scenarios/fetch/older.lua"
    printf '%s\n' 'defect: It is wrong.' 'invariant: no-replay' 'difficulty: 2' 'found by: conform replay' \
        'found by: listen fetch' 'found by: scenario fetch/plain' 'found by: only no-replay' '' \
        '--- a/a.c' '+++ b/a.c' '@@ -1,2 +1,2 @@' ' one' '-two' '+too' >"$scratch/$patch"
    sed -i "$3" "$scratch/$2"
    code=0
    said=$(sh "$check" "$scratch") || code=$?
    case ${1:+fails}:$code$said in
    :0 | "fails:1$1"*) ;;
    *) echo "$2 with $3: expected '$1', got $code '$said'" && exit 1 ;;
    esac
}

expect '' a.c ''
expect "$patch: does not apply" a.c s/two/three/
for wrong in /^defect/d s/no-replay/no-such/ s/no-replay/wire.md/; do
    expect "$patch: its head is not" $patch "$wrong"
done
expect '' $patch '/^invariant/s/no-replay/wire.md 8.5/'
expect "$patch: its head is not" $patch 's/by: conform.*/by: luck/'
expect "$patch: there is no conform fetch" $patch 's/conform replay/& fetch/'
expect 'no patch is found by conform other' $catalogue 'p;s/replay/other/'
expect 'no patch is found by listen other' $puller 'p;s/fetch/other/'
expect "$patch: there is no scenario fetch/gone" $patch 's,fetch/plain,& fetch/gone,'
expect '' $patch 's,fetch/plain,& ../tests/regressions/fixed,'
expect "$patch: there is no scenario ../tests/regressions/gone" $patch 's,fetch/plain,& ../tests/regressions/gone,'
expect 'no patch is found by scenario fetch/older' scenarios/fetch/older.lua 's/^/-- /'
expect "$patch: score.tsv has another difficulty" $patch 's/difficulty: 2/difficulty: 3/'
expect 'score.tsv has a row for a-c' $score '2p;2s/a-b/a-c/'
expect 'docs/reference/measurements.md lacks the score: find 0 of 1 scored bugs' $score s/library/survived/
expect 'no patch is found by only converges' docs/reference/properties.md 'p;s/no-replay/converges/'
expect 'no patch is found by only no-replay' $patch '/by: only/d'
expect "$reasons need not list no-replay" $reasons 's/.*/no-replay It is needed./'
expect "$reasons need not list gone" $reasons 's/.*/gone It is needed./'
