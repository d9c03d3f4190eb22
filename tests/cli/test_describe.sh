#!/bin/sh
# Whatever `list` names, `describe` describes at length; and the bound of convergence.
. "$(dirname "$0")/lib.sh"

for topic in faults properties config releases codes; do
    run list $topic
    expect 0 '' "list $topic"
    cut -d ' ' -f 1 <out.txt >names.txt
    [ "$(wc -l <names.txt)" -ge 4 ] || fail "list $topic is short"
    while read -r name; do
        run describe "$name"
        expect 0 '' "describe $name"
        [ "$(wc -l <out.txt)" -ge 3 ] || fail "describe $name is short: $(cat out.txt)"
    done <names.txt
done
for name in limits disk hostile nemesis attacker rogue bad_snapshot; do
    run describe $name
    expect 0 '' "describe $name"
    [ "$(wc -l <out.txt)" -ge 3 ] || fail "describe $name is short"
done

# Calls, options, keys of a scenario, result fields and commands.
while read -r name words; do
    run describe "$name"
    expect 0 '' "describe $name"
    grep -q "$words" out.txt || fail "describe $name without '$words': $(cat out.txt)"
done <<WORDS
lost acknowledged writes were lost
grace time for a graceful stop
n:replace Replaces the pod
settle Waits until all running nodes have all files
unrecoverable could not bring back
sweep ^usage: replisim sweep
Settle Waits until all running nodes have all files
cluster Starts another cluster
storage.hash speed of hashing
orphan_storage c:reconcile
wasted_bytes largest pairs
last-copy property: data lost
kept Known to be violated by
last-copy may stop with the last copy
result.json fingerprint
index.html opens offline
check.json replisim check
FILE.db sweep --db
FILE.json Perfetto
FILE.jsonl one event
NODE.log real node
distribution plots
INTERRUPTED 130
warning a caveat of the verdict
mixed share of the seeds
WORDS

# What gates of a report are named after.
run report --help
tr '\n' ' ' <out.txt | sed -n 's/.* WHAT is one of \([^`]*\), *which .*/\1/p' |
    tr -d ' ' | tr , '\n' | grep . >names.txt
[ "$(wc -l <names.txt)" -ge 25 ] || fail "report --help names no figures: $(cat out.txt)"
while read -r name; do
    run describe "$name"
    expect 0 '' "describe $name"
    grep -q -- "--at-most $name=" out.txt || fail "describe $name: $(cat out.txt)"
done <names.txt

# An option that a command does not know is told as such by all of them.
for command in run sweep explain shrink list 'list scenarios' 'list faults' describe 'describe converges' matrix diff \
    merge fuzz; do
    # shellcheck disable=SC2086  # two words
    run $command --no-such
    expect 2 "^replisim ${command%% *}: unknown option --no-such" "$command --no-such"
done
run list scenarios "$sources/scenarios/clock" --markdown
expect 0 '' 'list scenarios --markdown'
run list codes --markdown
expect 2 'takes no further arguments' 'list codes --markdown'

# Each key tells its default, its place outside, and what releases do with it.
run describe replication_catchup_enabled
for words in 'default    true' 'ARC_CLUSTER_REPLICATION_CATCHUP_ENABLED' 'phase2: ignored'; do
    grep -q "$words" out.txt || fail "describe replication_catchup_enabled without $words"
done
run describe replication_pull_workers
grep -q 'range      1 to 4096' out.txt || fail "no range: $(cat out.txt)"
run describe reconciliation.enabled
grep -q 'ARC_RECONCILIATION_ENABLED' out.txt || fail "no environment: $(cat out.txt)"
run describe cluster.role
expect 0 '' "a key in full"

while read -r word meant; do
    run describe "$word"
    expect 2 "did you mean $meant" "misspelt $word"
done <<WORDS
arcc arc
partitoin partition
not_fount not_found
replication_pull_worker replication_pull_workers
limts limits
hostil hostile
query-complet query-complete
WORDS

# The bound: its formula, and its terms. 60 + 3 x 3 x 60 + 1.5 + 15 seconds for four nodes.
cat >small.lua <<'LUA'
return { name = "small", about = "Nothing happens.", params = { readers = 3 },
  cluster = function(params) return { writers = 1, readers = params.readers } end, run = function() end }
LUA
run describe converges
grep -q 'T_conv = rescan interval' out.txt || fail "no formula: $(cat out.txt)"
run describe converges small.lua
expect 0 '' "the bound of a file"
grep -Eq 'T_conv +616\.500 s' out.txt || fail "another bound: $(cat out.txt)"
run describe converges small.lua --set readers=4
grep -Eq 'T_conv +796\.500 s' out.txt || fail "another bound with five nodes: $(cat out.txt)"
run describe converges nosuch.lua
expect 2 'nosuch\.lua' "the bound of no file"
run describe converges small.lua --set nosuch=1
expect 2 'nosuch' "the bound with an unknown parameter"

finish
