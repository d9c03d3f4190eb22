#!/bin/sh
# Checks the metrics of replication lag against their definitions, and against the event trace of the same run, from
# which lag/trace.awk recomputes them.
# usage: test_lag.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
here=$sources/tests/cli/lag
LC_ALL=C
export LC_ALL
# Drawing would take most of the time, and nothing here reads a plot.
mkdir bin
printf '#!/bin/sh\ncat >/dev/null\n' >bin/gnuplot
chmod +x bin/gnuplot
PATH=$PWD/bin:$PATH

# figures RESULTS: prints the metrics of their report, without names and the metrics that traces lack.
figures()
{
    "$program" report "$1" --csv | sed 1d | cut -d , -f 2-6 |
        grep -Ev ',run\.(dead_endpoint|no_leader|refused|never_visible|late|wrong_rows|restarts|guarantees),' |
        grep -Ev ',(run\.)?(lost|failed_runs|visible|no_reader|no_writer|load|recovery)[^,]*,'
}

# story NAME SCENARIO [OPTION...]: runs the scenario into the folder NAME and trace.jsonl, and checks that a report of
# the trace agrees.
story()
{
    name=$1
    shift
    run run "$@" -q --out "$name" --trace trace.jsonl
    [ -s "$name/lag.csv" ] || fail "$name: no lag.csv: $(cat err.txt)"
    figures "$name" >expected.txt
    figures trace.jsonl | diff expected.txt - >difference.txt ||
        fail "$name: a report of the trace says otherwise: $(head -n 6 difference.txt)"
}

# lag KEY: prints the value of KEY in `lag_seconds` of the last run.
lag()
{
    sed 's/.*"lag_seconds":{\([^}]*\)}.*/\1/' "$name/result.json" | tr , '\n' | sed -n "s/^\"$1\"://p"
}

# has KEY=VALUE...: checks these values in `lag_seconds` of the last run.
has()
{
    for pair in "$@"; do
        [ "$(lag "${pair%=*}")" = "${pair#*=}" ] || fail "$name: ${pair%=*} is $(lag "${pair%=*}"), not ${pair#*=}"
    done
}

# Checks that the last run lists exactly the copies and refills of its trace, each once.
agrees()
{
    awk -f "$here/trace.awk" trace.jsonl | sort >expected.txt
    {
        sed 1d "$name/lag.csv" | cut -d , -f 1-7
        sed 's/{"window"/\n&/g' "$name/result.json" | awk -f "$here/refills.awk"
    } | sort >found.txt
    if ! [ -s found.txt ] || ! cmp -s expected.txt found.txt; then
        fail "$name: not what its trace says: $(diff expected.txt found.txt | head -n 4)"
    fi
    [ -z "$(cut -d , -f 1-3 "$name/lag.csv" | sort | uniq -d)" ] || fail "$name: copies counted twice"
    awk -F , 'NR > 1 && $4 != "" { rest = $4; for (stage = 8; stage <= 13; stage++) rest -= $stage
        if (rest > 1e-8 || rest < -1e-8) exit 1 }' "$name/lag.csv" || fail "$name: stages do not add up"
}

# Checks that quantiles are the nearest rank over lag.csv, with missing copies sorted last.
ranks()
{
    awk -F , '$7 == "arrived" || $7 == "after_story" { print $4 }' "$name/lag.csv" | sort -n >lags.txt
    awk -F , '$7 == "missing" { print "null" }' "$name/lag.csv" >>lags.txt
    count=$(wc -l <lags.txt)
    for percent in 50 90 99; do
        rank=$(sed -n "$(((count * percent + 99) / 100))p" lags.txt)
        found=$(lag p$percent)
        [ "$found" = null ] || found=$(printf %.9f "$found")
        [ "$found" = "$rank" ] || fail "$name: p$percent is $found, not $rank"
    done
}

# These scenarios include files that are corrupted, vanish or were never synced, and come back late or never.
for scenario in rotation/rolling rotation/scale_down catchup/query_gate catchup/origin_absent fetch/reset_in_the_middle \
    storage/lying_sync storage/scrub_finds_rot storage/reconcile_dry_run storage/reconcile_act; do
    story "$(basename $scenario)" "$sources/scenarios/$scenario.lua"
    agrees
    ranks
    has missing=0 unbounded=0
done
# These scenarios replace nodes, with or without their disks, and run two clusters that share no files.
for scenario in nemesis/turnover incidents/two_clusters_one_address; do
    story "$(basename $scenario)" "$sources/scenarios/$scenario.lua"
    agrees
    ranks
done
grep -q '"kind":"refill","arrived":40,' query_gate/result.json || fail 'query_gate: not 40 refills a reader'

for story in late deleted cut_off lost none rewritten; do
    story $story "$here/story.lua" --set story=$story
    agrees
    ranks
    case $story in
    late) has arrived=15 missing=0 ;;
    deleted) has arrived=2 deleted=2 ;;
    cut_off) has arrived=22 after_story=2 missing=0 ;;
    lost) has count=24 arrived=22 missing=2 p99=null max=null ;;
    none) has count=2 missing=2 p50=null max=null ;;
    rewritten) has arrived=10 superseded=6 ;;
    esac
done
awk -F , '$6 == "fill" && $4 < 5 { count++ } END { exit count != 5 }' late/lag.csv ||
    fail "late: a new reader owes files of before its birth: $(cat late/lag.csv)"
[ ! -f none/index.html ] || grep -q 'median lag</dt><dd[^>]*>never<' none/index.html || fail 'none: a median on the page'

run run --verbose "$here/story.lua" --set story=cut_off
for words in 'max at least 60.* s; 24 copies, 2 arrived only in the final checks$' 'stale .* 1 of 3 nodes reported ready while more than 1 s behind, reader-2 by up to 60' \
    'lag stages   retrying'; do
    grep -q "$words" out.txt || fail "the summary lacks $words: $(cat out.txt)"
done

# The check itself must detect a copy with a different outcome.
sed '2s/,arrived,/,missing,/' late/lag.csv >other.csv
cp other.csv late/lag.csv
name=late
run run "$here/story.lua" -q --trace trace.jsonl
if (agrees) | grep -q 'not what its trace says'; then :; else fail 'another lag went unseen'; fi
finish
