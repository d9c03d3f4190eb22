#!/bin/sh
# A verdict agrees with its text: warnings, releases, the reason of a failure, limits and times.
set -u
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# has FILE PATTERN NAME, lacks FILE PATTERN NAME, line FILE NUMBER PATTERN NAME
has() { grep -Eq -- "$2" "$1" || fail "$3: $1 lacks $2: $(head -n 12 "$1" | cut -c 1-300)"; }
lacks() { ! grep -E -- "$2" "$1" || fail "$3: $1 has $2"; }

# line FILE NUMBER PATTERN NAME: the lines about the guarantees are not counted.
line()
{
    found=$(awk '!/^   / { is_skipped = /^  guarantees / } !is_skipped' "$1" | sed -n "$2p")
    printf '%s\n' "$found" | grep -Eq -- "$3" || fail "$4: line $2 of $1 is not $3: $found"
}

# scenario NAME BODY [KEYS]: writes NAME.lua, with one writer and one reader.
scenario()
{
    cat >"$1.lua" <<END
return { name = "$1", closing = "short", shortcuts = true, cluster = { writers = 1, readers = 1 }, ${3:-}
  run = function(c)
    $2
  end }
END
}

# ---- Warnings

scenario plain 'c:flush{} c:settle("1m")'
scenario warned 'c:warn("a <guess>\nof \27 ours") c:flush{} c:warn("a <guess>\nof \27 ours")
    c:settle("1m") c:warn("Not reproduced.", { first = true })'
run run plain.lua
grep fingerprint out.txt >plain.txt
run_without_plots run warned.lua --out warned
expect 0 '' "a run with warnings"
line out.txt 2 '^  warning +Not reproduced\.$' "the first warning"
line out.txt 3 '^  warning +a <guess> of \\x1b ours$' "a warning"
grep fingerprint out.txt | cmp -s - plain.txt || fail "a warning changes the fingerprint"
has warned/result.json '"warnings":\["Not reproduced.","a <guess>[^"]*"\],"warnings_first":1' result.json

scenario many 'for i = 1, 100 do c:warn(i .. ("\u{e9}"):rep(900)) end c:warn("last", { first = true })'
run run --verbose many.lua
line out.txt 2 'warning +last$' "a first warning in a full list"
line out.txt 34 'Further warnings were dropped' "a full list"
lacks out.txt '\\x|.{1100}' "long warnings"

scenario noisy 'for i = 1, 7 do c:warn("w" .. i, { first = i == 7 }) end c:check(false, "no")'
# order: prints the labels of the reason and the violations, and the warnings.
order() { sed -En 's/^  (reason|violated) .*/\1/p; s/^  warning +//p' out.txt | xargs; }
run sweep noisy.lua --seeds 1 --db noisy.db
[ "$(order)" = 'reason w7 w1 w2 w3 w4 w5 w6' ] || fail "the order of a sweep: $(order)"
run sweep noisy.lua --seeds 1 --verbose
has out.txt 'warning +w6' "sweep --verbose"
run run --verbose noisy.lua
[ "$(order)" = 'reason violated w7 w1 w2 w3 w4 w5 w6' ] || fail "the order of a run: $(order)"
for form in '' --markdown; do
    run report noisy.db ${form:+"$form"}
    line out.txt 1 'failed' "failures precede warnings in report $form"
done

scenario wrong 'c:warn("x", { frist = true })'
run run wrong.lua
expect 2 "wrong.lua:3: .*frist" "a misspelt option of c:warn"

# everywhere PATTERN NAME DATABASE: checks that each format of `report` shows the text.
everywhere()
{
    for form in '' --markdown --json; do
        run report "$3" ${form:+"$form"}
        has out.txt "$1" "$2 in report $form"
    done
}

run run warned.lua -q
has out.txt 'warning +Not reproduced' "run -q"
has warned/index.html 'answer warn">Not reproduced' "the page of a run"
has warned/index.html 'a &lt;guess&gt; of' "the page of a run"
for shard in 0 1; do
    run sweep warned.lua plain.lua --seeds 1..2 --shard $shard/2 --db shard$shard.db -q
    expect 0 '' "a sweep with warnings"
done
run merge warned.db shard0.db shard1.db
resume() { run sweep warned.lua plain.lua --seeds 1..2 --resume --budget 0 --db warned.db "$@"; }
GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=step.md resume --junit warned.xml
line out.txt 2 'warning +Not reproduced\. \(warned; 2 of 4 runs\)$' "a merged sweep"
has err.txt '^::warning title=replisim::Not reproduced' "GitHub's annotations"
has step.md 'warning +a <guess>' "GitHub's step summary"
has warned.xml '<property name="warning" value="a &lt;guess&gt;' JUnit
has warned.xml '<system-out>warning Not reproduced\.$' JUnit
resume -q
has out.txt 'warning +a <guess>' "sweep -q"
resume --json
has out.txt '"warnings":\[\{"text":"Not reproduced.","first":true,"runs":2,"scenario":"warned"\}' "sweep --json"
everywhere 'a <guess> of' "a warning" warned.db
run_without_plots report warned.db --out pages
line out.txt 2 '^  warning: Not reproduced' report
has pages/index.html 'Not reproduced' "report --out"
has pages/scenario-warned.html 'Not reproduced' "report --out"
lacks pages/scenario-plain.html 'Not reproduced' "the page of another scenario"

# ---- Releases

own="current \(replisim(&#39;|')s own implementation, not Arc\)"
run run plain.lua
has out.txt "^  release +$own$" run
has warned/index.html "<dd>$own" "the page of a run"
has step.md "^  release +$own$" sweep
has warned.xml "<property name=\"release\" value=\"$own\"" JUnit
has pages/index.html ">simulated: $own" "report --out"
scenario upgrade 'c:node("reader-1"):replace{ release = "arc-26.09" }' 'expect = { accept = { "arc", "arc-26.09" } },'
both='arc \(a model of Arc\), arc-26.09 \(a model of Arc\)$'
run run upgrade.lua --set release=arc --trace upgrade.jsonl
has out.txt "^  release +$both" "an upgrade"
run report upgrade.jsonl
has out.txt "^simulated +$both" "the trace of an upgrade"
run sweep upgrade.lua --set release=arc --seeds 1 --db upgrade.db
has out.txt "^  release +$both" "a sweep of an upgrade"
everywhere 'arc-26.09' "a release" upgrade.db
run run missing.lua --json
has out.txt '"release":null' "a scenario that never ran"

# ---- Reasons

# fails NAME PATTERN [OPTION...]: the reason opens the summary, the page, the sweep and the JUnit failure.
fails()
{
    name=$1 reason=$2
    shift 2
    run_without_plots run --verbose "$name.lua" --out "$name" "$@"
    expect 1 '' "$name"
    line out.txt 2 "^  reason +$reason" "$name"
    grep -A 1 '<h1>' "$name/index.html" >head.html
    line head.html 2 "answer\">$reason" "the page of $name"
    run sweep --verbose "$name.lua" --seeds 1 --junit "$name.xml" --db "$name.db" "$@"
    expect 1 '' "the sweep of $name"
    line out.txt 2 "^  reason +$reason" "the sweep of $name"
    has "$name.xml" "<failure message=\"$reason" "JUnit of $name"
    run report "$name.db" --at-most bytes=1TiB --verbose
    line out.txt 1 '^FAIL  (1 of 1 run failed: |.*: over the (default )?limit of )' "the report of $name"
    tr -s ' \n' ' ' <out.txt >joined.txt
    has joined.txt "1 of 1 run failed: $reason" "the report of $name"
}

scenario check 'c:sleep(2) c:check(false, "the sky is green")'
fails check 'A check of the scenario failed at 2.000 s: the sky is green\.'
lacks out.txt 'No copy is missing|had to be|No node reported' "the report of a failed run"
scenario leaderless 'c:leader():kill() c:wait(function() return false end, "5s", "a leader")' 'cluster = { writers = 2, readers = 0 },'
fails leaderless 'The cluster has had no leader since 0.000 s \(.*voters.*\), and a wait timed out at 5.000 s'
lose='c:node("reader-1"):stop{} c:flush{ path = "db/x.parquet" } c:sleep(1)
    c:node("writer-1"):replace{ identity = "stable", volume = "lost", grace = 0 }'
one_voter='cluster = { writers = 1, readers = 1, voters = 1 },'
scenario lossy "$lose" "$one_voter"
fails lossy '1 file was lost.*\. The file is lost because writer-1' --no-loss
run run --verbose lossy.lua --at-most lost=1 --out passed
expect 0 '' "a loss alone"
line out.txt 2 'reason +1 file was lost.*, which does not fail this run' "a loss alone"
run_without_plots report lossy.db --out lossy-pages
cat out.txt passed/index.html lossy-pages/*.html >all.txt
lacks all.txt 'No copy is missing|none missing|had to be|Every property held|No node reported' "lost files"
scenario failing 'c:node("writer-1"):flush{}; c:sleep("5s"); c:check(false)'
run sweep failing.lua --seeds 1..2 --db failing.db
run report failing.db --verbose
lacks out.txt 'No copy is missing' "failed runs, whose unregistered files are not counted"
scenario awaited 'c:check(false)' 'expect = { violates = "scenario-check" },'
run run awaited.lua
line out.txt 2 'reason +The run passes because the scenario expects' "an expected violation"

# ---- Ranks

# The checks fail first and the wait next, but the files that arc never registers matter most.
cat >ranks.lua <<'END'
return { name = "ranks", closing = "short", cluster = { writers = 3, readers = 0, release = "arc" },
  run = function(c)
    c:statefulset{ name = "db", role = "writer" }
    for n = 1, 3 do c:check(false, "number " .. n) end
    c:leader():stop{}
    for _, n in ipairs(c:nodes{ up = true }) do n:flush{} end
    c:wait(function() return false end, "1s", "nothing")
  end }
END
# in_order FILE NAME: the file names the broken guarantees, then two properties worst first, and then a known violation.
in_order()
{
    tr -d '\n' <"$1" >joined.txt
    has joined.txt 'kept (\(|in|at).*readable (\(|in|at).*registers-all' "$2"
    has joined.txt 'liveness.*scenario-check.*registers-all' "$2"
}
config='--config replication_pull_workers=3'
# shellcheck disable=SC2086
fails ranks '2 acknowledged writes never became visible, .*kept.* on db-[0-2] at .* s, in the final checks: ' $config
in_order out.txt report
in_order ranks.xml JUnit
in_order ranks/index.html "the page of a run"
has ranks/index.html '<dt>configuration</dt><dd>replication_pull_workers=3<' "the page of a run"
has ranks/result.json '"tolerated":false,"rank":"data lost","final_checks":true,"pod":"db-' result.json
has ranks/result.json '"rank":"unavailable","final_checks":false,"pod":null' result.json
run run --verbose ranks.lua
in_order out.txt run
has out.txt ' s  db-[0-2]: db/' "the pod of a violation"
has out.txt '^ +2 violations on db-., db-.; in the final checks; at writer/' "repeated violations"
has out.txt '^ +3 violations; at story/check$' "a repeated check"
run sweep --verbose ranks.lua --seeds 1
in_order out.txt sweep
has out.txt 'for example in the final checks:' sweep
run_without_plots report ranks.db --at-most bytes=1TiB --out ranks-pages
has ranks-pages/index.html '<h1><span class="verdict fail">' "the page of failed runs"
has ranks-pages/index.html '<dt>settings</dt><dd>replication_pull_workers=3<' "the page of failed runs"
has pages/index.html '<h1><span class="verdict open">measured<' "the page of a report without limits"
run_without_plots report warned.db --at-most lag.max=1us --out exceeded
has exceeded/index.html '<h1><span class="verdict fail">' "the page of an exceeded limit"
run_without_plots report upgrade.jsonl --out traced
has traced/index.html '<h1><span class="verdict open">measured<' "the page of a simulated trace"

# ---- Limits

stall='c:warn("a \"guess\"") c:node("reader-1"):stop{} c:flush{} c:sleep("7s") c:node("reader-1"):start{} c:settle("1m")'
scenario stale "$stall" "$one_voter"
fails stale 'A limit was exceeded: stale.max is [78][.0-9]* s on reader-1 \(at most 5s allowed\)' --at-most stale.max=5s
has stale/result.json '"repeat":"replisim run stale.lua --seed 1 --at-most stale.max=5s"' "the command with a limit"
# A run and its report agree on every measure.
run sweep stale.lua --seeds 1 --db unlimited.db
for limit in lag.p50=5s lag.p90=1m lag.p99=5s lag.max=1m stale.max=1m behind=1ms bytes=1 bytes=1GiB missing=0 lost=0; do
    run report unlimited.db --at-most $limit
    reported=$code
    run run stale.lua --at-most $limit
    expect $reported '' "--at-most $limit"
done
scenario limited "$stall" "$one_voter"'expect = { at_most = { ["lag.max"] = 5, missing = 0 } },'
run run limited.lua --at-most lag.max=1m
expect 1 '' "the stricter of two limits"
scenario idle ''
run run idle.lua --at-most lag.p99=1s
has out.txt 'reason +The limit on lag.p99 is untested: no copy' "a limit without copies"
run run stale.lua --at-most stale=5s
expect 2 'run: --at-most stale=5s: .*one of lag.p50' "an unknown measure"
run sweep stale.lua --at-most missing=1s
expect 2 'sweep: --at-most missing=1s: the limit is not a whole number' "a wrong unit"
scenario soon '' 'expect = { at_most = { behind = "soon" } },'
run run soon.lua
expect 2 'soon.lua: expect.at_most: behind=soon: the limit is not a duration.*line 1' "a wrong limit in a scenario"

run explain stale.lua --at-most stale.max=5s -q --out cause
expect 0 '' "explain of a limit"
has out.txt 'reader-1.*stop' "explain of a limit"
awk '/^in a run/ { for (i = 1; i < NF; i++) if ($i == "at" && !failed) failed = $(i + 1) }
    failed && /^  [0-9.]+ s / && $1 > failed + 0.001' out.txt >later.txt
[ ! -s later.txt ] || fail "explain of a limit lists events after the failure: $(cat later.txt)"
has out.txt 'warning +a "guess"' explain
has cause/index.html "<dd>$own" explain
run shrink stale.lua --at-most stale.max=5s -q --out small.lua
expect 0 '' "shrink of a limit"
run run small.lua
expect 1 '' "the small scenario"
has out.txt 'reason +A limit was exceeded: stale.max' "the small scenario"
has out.txt 'warning +a "guess"$' "the small scenario"
# This failure needs the scenario's own text, in which `run` is not written as usual.
cat >odd.lua <<'END'
local function play(cluster) cluster:warn("odd\27") cluster:check(cluster:now() < 0, "never") end
return { name = "odd", closing = "short", run = play }
END
run shrink odd.lua -q --out odd-small.lua
run run odd-small.lua
expect 1 '' "a small scenario with its own text"
has out.txt 'warning +odd\\x1b$' "a small scenario with its own text"

# ---- Times in traces

run run check.lua --trace check.jsonl
has check.jsonl '"note":"violation".*"time_s":2\.000000000\}' "the time of a violation"
line check.jsonl 1 '^\{"time_ns":0,.*"time_s":-[1-9]' "the time of the set-up"
run run check.lua --trace check.json
has check.json '"name":"violation".*"time_s":2\.000000000' "a Chrome trace"
has check.json '"ph":"B","name":"2 s"' "the track of story time"
sed -e '/"mark":"release"/d' -e 's/,"time_s":.*/}/' check.jsonl >older.jsonl
run diff check.lua --against older.jsonl
expect 0 '' "a trace of an older program"
sed 's/"note":"violation"/"note":"other"/' older.jsonl >other.jsonl
run diff other.jsonl check.jsonl
has out.txt 'at 2\.000000000 s of virtual time$' diff

# ---- User text is escaped

scenario formula 'c:flush{ path = "=1+1/a.parquet" } c:flush{ path = "\39-2/b.parquet" }
    c:add{ role = "reader", id = "-x" }:pause(1) c:settle("1m")'
run run formula.lua --out formula
cat formula/*.csv >all.csv
lacks all.csv '(^|,)"?[-=+@][^0-9]|,=' "a formula in a CSV file"
has formula/lag.csv ",'=1\\+1/a.parquet," lag.csv
has formula/lag.csv ",''-2/b.parquet," lag.csv
has formula/index.html '>-x<' "the page, which is made from the CSV files"

bad='x\n::error::made up'
scenario lines "print('$bad') c:warn('$bad') c:sometimes('$bad', false) c:sometimes('a$bad', true) c:window('$bad')
    $lose c:check(false, '$bad')
    c:wait(function() return false end, 1, '::error::$bad')" \
    "about = '$bad', params = { p = '' }, cluster = { writers = 1, readers = 1, voters = 1 },"
value=$(printf 'p=x\n::error::made up')
stays_text()
{
    run "$@"
    cat out.txt err.txt >all.txt
    has all.txt 'made up' "$1 $2"
    lacks all.txt '^[[:space:]]*::' "$1 $2"
}
stays_text run lines.lua --set "$value"
stays_text run lines.lua --set "$value" -q
stays_text sweep lines.lua --set "$value" --seeds 1 --db lines.db
stays_text report lines.db
stays_text report lines.db --markdown
stays_text explain lines.lua --set "$value" -q
stays_text explain lines.lua --no-loss -q
stays_text shrink lines.lua --set "$value" -q --out lines-small.lua
stays_text list scenarios lines.lua
stays_text describe lines.lua
scenario raises "error('$bad')" "breaks = { arc = 'converges' },"
stays_text run raises.lua
stays_text matrix raises.lua

# The JSON summary of a sweep escapes a path that is not UTF-8.
latin1=$(printf 'caf\351.lua')
cp lines.lua "$latin1"
run sweep "$latin1" --seeds 1 --json
has out.txt '^{"summary":true.*"path":"caf\\\\xe9.lua"' 'a path that is not UTF-8'

finish
