#!/bin/sh
# `replisim lag`, the windows of a report, and where the time of slow writes goes.
# usage: test_lag_command.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS
"$program" check --example >arc.yaml

# one_line: joins the wrapped lines of the last answer in answer.txt.
one_line() { tr -s '\n ' ' ' <out.txt >answer.txt; }
# run_printed LABEL [OPTION]: runs the command that printed.txt has after this label.
run_printed()
{
    eval "set -- $(sed -n "s/^$1: replisim //p" printed.txt) ${2:-}"
    run "$@"
}
small() { run_without_plots lag arc.yaml --data 20MiB --writes 1/s --seeds 2 "$@"; }

title="manifests without a limit"
small --out page
fits 0 25
has out.txt 'MEASURED  ' '1 writes/s' 'unmerged files' 'ingest.max_buffer_age_ms=5000' 'report: page/index.html'
lacks out.txt '; enabled=true'
grep -Eq '^2 runs: median \(worst\) +steady +rollout +whole run' out.txt || fail "$title: $(cat out.txt)"
[ -s page/results.db ] || fail "$title: no database"

title="the printed commands give the same numbers"
small --at-most visible.p50=1s --json --verbose
expect 1 '' "$title"
mv out.txt lag.json
mv err.txt printed.txt
run_printed sweep
expect 0 '' "$title"
run_printed 'then'
expect 1 '' "$title"
cmp -s out.txt lag.json || fail "$title: the reports differ"
[ "$(jq -c '[.scenarios[0].windows[].name]' lag.json)" = '["steady","rollout"]' ] || fail "$title: no windows"

title="the buffer exceeds a limit"
small --at-most visible.p50=1s --config replication_pull_workers=3 --set cluster.readers=3
fits 1 25
one_line
has answer.txt 'for the writes over 1 s: buffered' 'Look at ingest.max_buffer_age_ms.' 'look at registration-not-retried'

# 5/s is the default of the parameter `rate`, but not the rate that `check` assumes.
title="the reproduced run is the measured one"
run_without_plots lag arc.yaml --data 20MiB --writes 5/s --seeds 1 --out same
mv out.txt printed.txt
has printed.txt 'reproduce: replisim run model-k8s-lag --seed 1 --manifests arc.yaml --data 20MiB --writes 5/s --measure-only'
run_printed reproduce --json
has out.txt "$(sqlite3 same/results.db 'SELECT fingerprint FROM run')"
lacks same/index.html 'could not be reproduced' 'do not say how'

title="standard input"
run lag - --data 20MiB --writes 1/s --seeds 1 --at-most visible.p50=1m --at-most never_visible=1000 <arc.yaml
fits 0 25

title="varied writes keep their size"
run lag arc.yaml --data 20MiB --ingest 1MiB/s --vary writes=1/s,4/s --seeds 1 --json
jq -r '.scenarios[1].worst.repeat | "reproduce: " + .' out.txt >printed.txt
has printed.txt '--ingest 1MiB/s --writes 4/s --set bytes=1MiB --measure-only'
[ "$(jq -r '.studies[0].capacities[0].sustained' out.txt)" = 4/s ] || fail "$title: $(jq .studies out.txt)"

# A reader is cut off for 8 s, which delays under 1 % of all writes.
cat >blip.lua <<'END'
return {
  name = "blip", cluster = { writers = 1, readers = 1 }, closing = "short", shortcuts = true,
  run = function(c)
    c:clients{ rate = "1/s", bytes = "1KiB" }
    c:window("quiet")
    c:sleep("15m")
    c:window("slow")
    c:node("reader-1"):pause("8s")
    c:sleep("20s")
  end,
}
END
title="a quiet window does not hide a bad one"
sed 's/closing = "short",/& expect = { at_most = { ["visible.p99"] = "2s" } },/' blip.lua >whole.lua
run sweep whole.lua --seeds 1 --measure-only
expect 0 '' "$title: the scenario's own limit applies to the whole run"
run sweep blip.lua --seeds 1 --measure-only --at-most visible.p99=2s
expect 1 '' "$title"
has out.txt 'visible.p99 in the window slow is '
run lag blip.lua --seeds 1 --at-most visible.p99=2s
fits 1 25
has out.txt 'FAIL  visible p99: over the limit of 2 s in 1 of 1 run, in the window slow' 'for the writes over 2 s'
run lag blip.lua --seeds 1 --at-most lag.max=80ms
has out.txt 'FAIL  lag max: over the limit of 80 ms in 1 of 1 run, in the window slow'
run lag blip.lua --seeds 1 --at-most visible.p99=20s
fits 0 25
has out.txt 'the limit on visible p99 is met' 'Where the time goes: '

title="a load that the runs cannot afford meets no limit"
cat >brief.lua <<'END'
return require("replisim.load").scenario { name = "brief", closing = "short", run = function(c) c:sleep("200ms") end }
END
run lag brief.lua arc.yaml --data 1MiB --writes 40/s --measurements 20 --config ingest.max_buffer_age_ms=10 --seeds 1 \
    --at-most visible.p50=1h
expect 3 '' "$title"
has out.txt 'UNDECIDED  the limit on visible p50 is undecided, because the runs had fewer files' 'reduced    only'

title="a window without writes meets no limit"
cat >idle.lua <<'END'
return { name = "idle", closing = "short",
  cluster = { release = "26.09.4", writers = 3, config = { ["ingest.max_buffer_age_ms"] = 20000 } },
  run = function(c)
    local clients = c:clients{ rate = "2/s" }
    c:window("steady") c:sleep("30s") clients:stop() c:sleep("5s") c:window("late") c:sleep("30s")
  end }
END
run lag idle.lua --seeds 1 --at-most visible.p99=1m
expect 3 '' "$title"
one_line
has answer.txt 'the window late has no writes'
title="a few files show no rate"
lacks answer.txt 'writes/s' 'is met'

title="a limit that is never measured leaves earlier results"
run lag idle.lua --seeds 1 --at-most wrong_rows=0 --out page
expect 2 'lag does not measure this' "$title"
[ -s page/index.html ] || fail "$title: no page"

title="a run without a result"
echo 'return { name = "wrong", run = function(c) c:sleep("1s") assert(c.seed == 1, "planted") end }' >wrong.lua
run lag wrong.lua --seeds 2
expect 2 '' "$title"
has out.txt 'ERROR  ' planted

run lag
expect 2 'name the manifests or a scenario' "no argument"
run lag missing.yaml
expect 2 'missing.yaml: No such file' "missing manifests"
run lag model-rolout
expect 2 'did you mean model-rollout' "a misspelled scenario"
run lag blip.lua wrong.lua
expect 2 'one scenario at a time' "two scenarios"
run lag arc.yaml --window steady
expect 2 '^replisim lag: --window steady: expected a size' "the window of the load"
run lag arc.yaml --writes 1/s --vary writes=1/s,2/s
expect 2 'also given with --writes' "a varied option"
run lag arc.yaml --vary writes=1/s,many
expect 2 '--writes many: expected a rate' "a wrong value"
finish
