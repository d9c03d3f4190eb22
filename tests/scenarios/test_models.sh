#!/bin/sh
# Each model scenario is short, and fails on an Arc release for the reason that it is about. The scenarios of Arc's
# integration tests pass on the model of the code that they tested.
# usage: test_models.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
models=$sources/scenarios/models

for file in "$models"/*.lua; do
    [ "$(wc -l <"$file")" -le 30 ] || fail "$file has more than 30 lines"
    ! grep -qw require "$file" || fail "$file is not self-contained"
done

# violates FILE RELEASE PROPERTY...: the run fails, and violates these properties.
violates()
{
    file=$1 release=$2
    shift 2
    run run "$file" --set "release=$release" --json --quiet
    expect 1 '' "$file on $release"
    holds out.txt "$file on $release" "{v['property'] for v in r['violations']} >= set('$*'.split())"
}

# failed_check FILE TEXT: of the scenario's own checks, only the one on the line with TEXT failed in the last run.
failed_check()
{
    place=$(basename "$1"):$(grep -nF "$2" "$1" | cut -d : -f 1):
    holds out.txt "$1" \
        "[v['detail'].split()[0] for v in r['violations'] if v['property'] == 'scenario-check'] == ['$place']"
}

# passes_without FILE RELEASE SCRIPT: the release passes once the sed script has removed the scenario's fault.
passes_without()
{
    sed "$3" "$1" >control.lua
    run run control.lua --set "release=$2"
    expect 0 '' "$1 on $2, without its fault"
}

violates "$models/rollout.lua" arc-26.09 registers-all scenario-check
holds out.txt 'the limit' "any(v['detail'].startswith('visible.max ') for v in r['violations'])"
passes_without "$models/rollout.lua" arc-26.09 's/[a-z]*:rollout{}/c:sleep("30s")/'

violates "$models/replay.lua" arc-26.09 no-replay scenario-check
failed_check "$models/replay.lua" 'was not refused'
passes_without "$models/replay.lua" arc-26.09 's/attacker:replay(.*/{ code = "auth", body_bytes = 0 }/'

violates "$models/hostile_peer.lua" arc converges
failed_check "$models/hostile_peer.lua" 'is missing files'
passes_without "$models/hostile_peer.lua" arc '/:hostile{/d; /c:check(.*checksum_mismatch/d'

# An attack that does not take place fails the scenario, even on `current`.
sed '/:hostile{/d' "$models/hostile_peer.lua" >honest.lua
violates honest.lua current scenario-check
failed_check honest.lua 'never received'
sed 's/local reply = /writer:stop() &/' "$models/replay.lua" >absent.lua
violates absent.lua current scenario-check
failed_check absent.lua 'no answer'

[ "$(find "$sources/scenarios/origin" -name '*.lua' | wc -l)" -eq 7 ] || fail "origin does not have seven scenarios"
run sweep "$sources/scenarios/origin" --seeds 1..2 --jobs 1 --set release=phase3
expect 0 '' "Arc's integration tests on phase3"
for pair in phase2:387 phase3:388; do
    "$program" describe "${pair%:*}" | grep -qw "${pair#*:}" || fail "${pair%:*} does not name its pull request"
done
finish
