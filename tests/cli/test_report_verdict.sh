#!/bin/sh
# The first word of `report`, its JSON, its pages and its exit code agree, and no loss passes unless a limit allows it.
# usage: test_report_verdict.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# scenario FILE EXPECT: the seeds that are multiples of `every` lose four writes.
scenario()
{
    cat >"$1" <<END
return { name = "s", cluster = { writers = 1, readers = 2 }, closing = "short", shortcuts = true,
  params = { every = 1000000, check = true, attack = false }, expect = { $2 },
  run = function(c)
    local writer = c:node("writer-1")
    c:check(c.params.check, "a check")
    if c.params.attack then c:node("reader-1"):hostile{ kind = "never-ack" } end
    c:flush{ files = 4, bytes = "10MiB" }
    if c.seed % c.params.every == 0 then writer:kill() else c:settle("1m") writer:stop() end
    writer:replace{ identity = "stable", volume = "lost" }
    c:settle("5m")
  end }
END
}

# sweep NAME ARGUMENT...: writes NAME.db, and NAME-old.db as a version without default limits would have.
sweep()
{
    name=$1
    shift
    run sweep "$@" --jobs 1 --no-verdict --quiet --db "$name.db"
    expect 0 '' "the sweep $name"
    cp "$name.db" stored.db
    sqlite3 stored.db "
        DELETE FROM violation WHERE (SELECT json_extract(result, '\$.violations[' || number || '].is_default')
            FROM document WHERE document.run = violation.run);
        UPDATE run SET end = 'pass', verdict = 'pass' WHERE id NOT IN (SELECT run FROM violation);
        UPDATE document SET result = json_remove(result, '\$.default_limits');
        UPDATE document SET result = json_set(result, '\$.violations', json_array())
            WHERE run NOT IN (SELECT run FROM violation);
        PRAGMA user_version = 3"
    "$program" merge "$name-old.db" stored.db >/dev/null # Otherwise each report would convert it again.
}

# verdict CODE WORD ARGUMENT...: leaves the text of the report in out.txt.
verdict()
{
    wanted=$1 word=$2
    shift 2
    lower=$(echo "$word" | tr '[:upper:]' '[:lower:]')
    for form in --csv --openmetrics --json --markdown --verbose; do
        run report "$@" $form
        expect "$wanted" '' "report $* $form"
        case $form in
        --json) [ "$(jq -r .verdict out.txt)" = "$lower" ] ;;
        --markdown) head -n 1 out.txt | grep -q "^\*\*$word: " ;;
        --verbose) head -n 1 out.txt | grep "^$word  " | grep -qv "^$word  but" ;;
        esac || fail "report $* $form is not $word: $(head -c 300 out.txt)"
    done
}

# page FOLDER WORD
page()
{
    grep -q "<h1><span class=\"verdict [a-z]*\">$2<" "$1/index.html" || fail "$1 is not $2: $(grep '<h1>' "$1/index.html")"
    head -n 1 "$1/report.md" | grep -qi "^# $2: " || fail "$1/report.md is not $2: $(head -n 1 "$1/report.md")"
}

scenario s.lua ''
scenario declared.lua 'lost = 4'
scenario crash.lua 'at_most = { avoidable_loss = 0 }'
limit='--at-most=lag.max=1h'

# ---- Limits
sweep clean s.lua --seeds 1..12
verdict 0 MEASURED clean.db
verdict 0 PASS clean.db "$limit"
verdict 1 FAIL clean.db --at-most lag.max=1us
verdict 3 UNDECIDED clean.db --at-most attacks=0
verdict 1 FAIL clean.db --at-most attacks=0 --at-most lag.max=1us
run_without_plots report clean.db --at-most attacks=0 --out open
expect 3 '' 'the pages of an undecided report'
page open undecided

limit='--at-most=no_leader=1h'
sweep failed s.lua --seeds 1..2 --set check=false --set every=1
verdict 0 MEASURED failed.db
head -n 1 out.txt | grep 'writes were lost' | grep -q '2 of 2 runs failed' || fail "the first line: $(cat out.txt)"
verdict 1 FAIL failed.db --at-most lost=10
verdict 1 FAIL failed.db --against failed.db --gate lost=0 --at-most lost=10

sed '/writer:replace/d; s/ writer:stop()//' s.lua >idle.lua
sweep busy idle.lua --seeds 1..12
sweep idle idle.lua --seeds 1..12 --set attack=true
verdict 3 UNDECIDED idle.db "$limit"
has out.txt 'UNDECIDED  every run is undecided: '
verdict 3 UNDECIDED idle.db --against busy.db --gate all
sqlite3 idle.db "DELETE FROM reservation WHERE run IN (SELECT id FROM run WHERE seed <= 5)"
verdict 3 UNDECIDED idle.db "$limit"
has out.txt 'UNDECIDED  7 of 12 runs are undecided: '
sqlite3 idle.db "DELETE FROM reservation WHERE run IN (SELECT id FROM run WHERE seed = 6)"
verdict 0 PASS idle.db "$limit"
run run idle.lua --set attack=true --out idle
verdict 3 UNDECIDED idle "$limit"

# ---- Default limits
sweep lossy s.lua --seeds 1..12 --set every=1
sweep measured s.lua --seeds 1..2 --set every=1 --measure-only
sweep added s.lua --seeds 1..2 --set every=1 --at-most avoidable_loss=0
sed '/c:settle/d' idle.lua >stranded.lua
sweep stranded stranded.lua --seeds 1..2 --config replication_enabled=false --measure-only
sweep declared declared.lua --seeds 1..2 --set every=1
for age in '' -old; do
    for name in lossy measured added; do
        verdict 1 FAIL "$name$age.db" "$limit"
        has out.txt 'lost writes: over the default limit of 0'
    done
    verdict 0 PASS "lossy$age.db" --at-most lost=4
    verdict 0 PASS "lossy$age.db" --at-most lost_files=4
    verdict 1 FAIL "lossy$age.db" --at-most lost=3
    verdict 1 FAIL "lossy$age.db" --at-most never_visible=4
    verdict 0 MEASURED "measured$age.db" --at-most lost=4
    verdict 0 PASS "declared$age.db" "$limit"
    verdict 1 FAIL "stranded$age.db" --at-most lost=4
    has out.txt 'never visible: over the default limit of 0'
    verdict 0 MEASURED "stranded$age.db" --at-most never_visible=4
    # A comparison fails only on what is worse.
    verdict 0 PASS lossy.db --against "lossy$age.db" --gate all
    verdict 0 PASS lossy-old.db --against "lossy$age.db" --gate all
done

# ---- A new loss
sweep rare s.lua --seeds 1..12 --set every=7
verdict 1 FAIL lossy.db --against clean.db --gate refused=90%
verdict 3 UNDECIDED rare.db --against clean.db --gate refused=90%
verdict 0 PASS rare.db --against clean.db --gate all --accept s/lost,s/never_visible
verdict 0 PASS rare.db --against clean.db --gate lost=4 --gate missing=8
verdict 3 UNDECIDED rare.db --against clean.db --gate all
has out.txt 'UNDECIDED  unproven: lost writes from 0 to 0.333'

# The printed commands run as they are, also with odd names, and decide the gate.
odd="it's \$HOME"
mkdir "$odd" bin
ln -s "$program" bin/replisim
cp s.lua "$odd/a b.lua"
sweep "$odd/new;" "$odd/a b.lua" --seeds 3..14 --set every=4
sweep "$odd/base" "$odd/a b.lua" --seeds 3..14
run report --gate all --against "$odd/base.db" -- "$odd/new;.db"
expect 3 '' 'a new loss in three seeds'
sed -n 's/^\(more seeds[^:]*\|then\): //p' out.txt >more.sh
code=0
PATH=$PWD/bin:$PATH sh -e more.sh >out.txt 2>err.txt || code=$?
expect 1 '' "the commands with more seeds: $(cat more.sh)"
has out.txt 'FAIL  worse: lost writes from 0 to '

# They do not mix the baseline with runs of an edited scenario.
rm "$odd"/*-[12].db
sed -i 's/every = 1000000/every = 4/' "$odd/a b.lua"
code=0
PATH=$PWD/bin:$PATH sh -e more.sh >out.txt 2>err.txt || code=$?
expect 2 'have two results' 'more seeds of an edited scenario'

# A new loss is open also if the limits of the scenario allow it.
sed -i 's/c:flush{/c:clients{ rate = "1\/min" } &/' crash.lua
sweep crash-none crash.lua --seeds 1..12
sweep crash-rare crash.lua --seeds 1..12 --set every=7
verdict 3 UNDECIDED crash-rare.db --against crash-none.db --gate all

# ---- The page of a sweep has the sweep's verdict
while read -r wanted word options; do
    # shellcheck disable=SC2086 # a list of words
    run_without_plots sweep $options --seeds 1..2 --jobs 1 --out "sweep-$word"
    expect "$wanted" '' "sweep $options"
    page "sweep-$word" "$word"
done <<'END'
0 pass s.lua --shard 0/2
1 fail s.lua --set every=2
0 measured s.lua --set every=2 --no-verdict
3 undecided idle.lua --set attack=true
END
finish
