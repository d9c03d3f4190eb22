#!/bin/sh
# A sweep, a report and the JSON of a comparison have the same percentiles, and a gate's warning agrees with its verdict.
set -u
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# The seed decides how many files a run has and how large they are, so pooled percentiles are not those of the median run.
cat >one.lua <<'EOF'
return {
  name = "one", params = { scale = 1, odd_scale = 1, fails = 0 },
  cluster = { writers = 1, readers = 2 }, closing = "short", storage = { write = "1MiB/s" },
  run = function(c)
    local p = c.params
    local scale = p.scale * (c.seed == 6 and p.odd_scale or 1)
    c:flush{ files = c.seed == 6 and 55 or 2, bytes = 100000 * scale + 20000 * c.seed, rate = "1/s" }
    c:settle("10m")
    assert(c.seed ~= p.fails)
  end,
}
EOF
sed 's/"one"/"two"/' one.lua >two.lua

sweep() { run sweep --jobs 1 "$@"; }
same() { if [ -z "$1" ] || [ "$1" != "$2" ]; then fail "$3: '$1' and '$2'"; fi; }
number='[0-9.]+ m?s'
# percentiles: prints the p50 and p99 of visible and lag, from a sweep.
percentiles() { sed -E 's/ \([^)]*\)//g' out.txt | sed -En "s/.* p50 ($number), p99 ($number), max.*/\\1;\\2/p" | tr '\n' ';'; }
# reported_lag: prints the p50 and p99 of lag, from the details of a report.
reported_lag() { sed -E 's/ \([^)]*\)//g' out.txt | sed -En "s/^one .* runs? +($number) +($number) .*/\\1;\\2;/p"; }
# pooled MEMBER: checks that member of `changes` against the quantiles of the report.
pooled()
{
    jq -e --arg key "$1" '.scenarios[0] as $s
        | [.changes[:4][][$key]] == [$s.visible.p50[0], $s.visible.p99[0], $s.lag.p50[0], $s.lag.p99[0]]' out.txt >/dev/null ||
        fail "$options: $1 differs from the report: $(jq -c .changes out.txt)"
}

for options in '--seeds 1..7' '--seeds 6' '--seeds 4..7 --set fails=7'; do
    rm -f a.db
    # shellcheck disable=SC2086
    sweep one.lua $options --db a.db --junit a.xml --verbose
    tr -s ' ' <a.xml >junit.txt
    has junit.txt "$(tr -s ' ' <out.txt | grep '^visible p50 ' || echo none)"
    swept=$(percentiles)
    run report a.db --verbose
    same "${swept#*;*;}" "$(reported_lag)" "$options: lag in the sweep and the report"
    # shellcheck disable=SC2086
    sweep one.lua --resume --db a.db --json $options
    pooled=$(tail -n 1 out.txt | jq -c '.visible[0] | [.pooled_p50, .pooled_p99]')
    run report a.db --json
    same "$pooled" "$(jq -c '.scenarios[0].visible | [.p50[0], .p99[0]]' out.txt)" "$options: visible in both"
    sqlite3 a.db "DELETE FROM run WHERE end = 'error'" # Gates refuse such runs.
    run report a.db --against a.db --gate visible.p50=5% --gate visible.p99=5% --gate lag.p50=5% --gate lag.p99=5% --json
    pooled pooled_before
    pooled pooled_now
done

# One seed dominates the copies, and changes unlike the others.
sweep one.lua --seeds 1..10 --db old.db
sweep one.lua --seeds 1..10 --set odd_scale=4 --db odd.db
run report odd.db --against old.db --gate lag.p50=5%
expect 0 '' "one slow seed"
grep -Eq '^lag.p50 .* unproven$' out.txt || fail "one slow seed: $(cat out.txt)"

# ---- Gates ----
sweep one.lua two.lua --seeds 1..7 --set scale=3 --db slow.db
sweep two.lua --seeds 1..7 --db two.db
# keep SOURCE TARGET CONDITION: copies a database, with the runs that meet the condition.
keep() { cp "$1" "$2" && sqlite3 "$2" "DELETE FROM run WHERE NOT ($3)"; }
# gate CODE CONDITION OPTION...: compares those runs of slow.db.
gate()
{
    wanted=$1
    keep slow.db new.db "$2"
    title="$*"
    shift 2
    run report new.db --against old.db --against two.db "$@"
    expect "$wanted" '' "$title"
    [ "$wanted" -ne 3 ] || has out.txt UNDECIDED 'too few seeds'
}
one="scenario = 'one'"
gate 1 "$one AND seed <= 6" --gate lag.p99=5%
gate 3 "$one AND seed <= 5" --gate lag.p99=5%
has out.txt 'too few seeds; try 30 seeds'
gate 3 "$one AND seed <= 6" --gate lag.p99=5% --gate lag.p50=5%
gate 1 "$one" --gate lag.p99=5% --gate lag.p50=5%
# Once one test is significant, Holm's method asks less of the other.
gate 1 "$one OR seed <= 6" --gate lag.p99=5%
gate 1 "$one OR seed <= 3" --gate lag.p99=5%
grep -q '^FAIL .*worse in two' out.txt && fail "a gate with three seeds failed: $(cat out.txt)"
gate 0 "$one" --gate lost=0
gate 3 "$one AND seed <= 6" --gate lag.p99=5% --unpaired
gate 1 "$one" --gate lag.p99=5% --unpaired
# Equal runs are the same, but their gate is still too weak.
keep old.db few.db 'seed <= 2'
run report few.db --against few.db --gate lag.p99=5%
expect 3 '' "equal runs"
has out.txt 'too few seeds'
finish
