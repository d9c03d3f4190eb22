#!/bin/sh
# A run records what it did not test, and no command meets a limit that this leaves open.
# usage: test_reservations.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS
"$program" check --example | sed 's/replicas: 3/replicas: 1/; s/,arc-writer-1[^"]*//' >arc.yaml

# ends CODE ARGUMENT...: leaves the answer on one line in answer.txt.
ends()
{
    wanted=$1
    shift
    run_without_plots "$@"
    expect "$wanted" '' "$title: $*"
    tr -s '\n ' ' ' <out.txt >answer.txt
}
codes() { sqlite3 "$1" 'SELECT DISTINCT code FROM reservation ORDER BY 1' | xargs; }

title="less data"
# The scenario claims many refills, so that even a small amount of data is reduced.
cat >refill.lua <<'END'
return require("replisim.load").scenario {
  name = "refill", closing = "short", params = { refills = 30000, wipe = true },
  run = function(c)
    c:window("before")
    c:sleep("5s")
    c:window("during")
    if c.params.wipe then c:node("reader-1"):replace{ identity = "stable", volume = "lost" } end
    c:sleep("20s")
  end }
END
load='--data 1GiB --file-size 64MiB --ingest 1GB/day --writes 10/s --seeds 1'
# shellcheck disable=SC2086 # a list of words
{
    ends 0 lag refill.lua $load --out less
    [ "$(codes less/results.db)" = less_data ] || fail "$title: $(codes less/results.db)"
    has answer.txt 'the true refill of a pod takes at least 9 s'
    for limit in no_reader=1h visible.p99=1h stale.max=1h late=1000; do
        ends 3 report less/results.db --at-most $limit
        has answer.txt 'because the runs had less data than was stated' 'at least 9 s to refill all 1.00 GiB'
    done
    ends 1 report less/results.db --at-most visible.max=1us
    ends 0 report less/results.db --at-most lost=0 --at-most never_visible=0
    ends 0 report less/results.db --at-most visible.p99=1h --window before
    ends 3 report less/results.db --at-most visible.p99=1h --window during
    ends 0 lag refill.lua $load --at-most visible.p99=1h --set wipe=false
    ends 0 lag refill.lua $load --at-most visible.p99=1h --set files=16
    ends 3 lag refill.lua $load --at-most visible.p99=1h --set files=1
    ends 3 run refill.lua --data 1GiB --writes 10/s --at-most no_reader=1h
    has answer.txt 'The limit on no_reader is undecided. The run had only'

    title="the highest load that keeps all data"
    ends 3 lag refill.lua $load --at-most visible.p99=1h
    has out.txt 'all data, at a lower load: replisim lag --writes 2/s refill.lua --data 1GiB'
    eval "ends 0 $(sed -n 's/^all data, at a lower load: replisim //p' out.txt)"
    lacks answer.txt reduced
    ends 3 lag refill.lua --data 1GiB --file-size 64MiB --ingest 1GB/day --writes 3/s --seeds 1 --at-most no_reader=1h

    title="a comparison of reduced runs keeps its verdict"
    sed 's/closing = "short",/& expect = { at_most = { no_reader = "1h" } },/' refill.lua >limited.lua
    ends 3 sweep limited.lua $load --seeds 12 --db limited.db --json
    ends 0 report limited.db --against limited.db --gate all
    lacks answer.txt undecided
    ends 3 report limited.db --against limited.db --gate all --at-most no_reader=1h
}

title="more data than a volume holds"
ends 2 lag arc.yaml --data 31GiB --out none
has err.txt '--data 31GiB: the volumes of arc-writer hold only 30.0 GiB'
[ ! -e none ] || fail "$title: a folder was left"
echo 'return require("replisim.load").scenario { name = "brief", closing = "short", run = function(c) c:sleep(0.2) end }' >brief.lua
set -- brief.lua --manifests arc.yaml --data 31GiB --file-size 1GiB --ingest 1GB/day --seeds 1 --measure-only
ends 2 sweep "$@" --at-most no_reader=1h
ends 0 sweep "$@" --db excess.db
ends 3 report excess.db --at-most no_reader=1h

brief() { ends "$1" lag brief.lua "$2" --data 1MiB --seeds 1 --out brief --writes "$3" --at-most "$4" ${5:+--measurements "$5"}; }
title="fewer files"
sed 's/"5000"/"10"/' arc.yaml >dense.yaml
brief 3 dense.yaml 40/s never_visible=0 20
ends 0 report brief/results.db --at-most lost=0
title="fewer requests"
brief 0 arc.yaml 5000/s visible.p99=1m
has answer.txt 'with the same bytes'

title="a setting of replication that is not simulated"
for name in CLUSTER_REPLICATION_PULL_BYTES_PER_SECOND SERVER_READ_TIMEOUT; do
    sed "/ARC_WAL_ENABLED/a\\            - {name: ARC_$name, value: \"10\"}" arc.yaml |
        sed 's/arc:26.09.4/arc:27.01.1/' >$name.yaml
done
brief 0 SERVER_READ_TIMEOUT.yaml 40/s visible.p99=1m
brief 3 CLUSTER_REPLICATION_PULL_BYTES_PER_SECOND.yaml 40/s visible.p99=1m
has answer.txt 'ARC_CLUSTER_REPLICATION_PULL_BYTES_PER_SECOND is set, but not simulated'
ends 3 report brief/results.db --at-most never_visible=0

title="a setting whose value the manifests lack"
sed 's/value: "5000"/valueFrom: {configMapKeyRef: {name: absent, key: age}}/' arc.yaml >unknown.yaml
brief 3 unknown.yaml 40/s visible.p99=1m
has answer.txt 'The manifests lack the value of ARC_INGEST_MAX_BUFFER_AGE_MS'
ends 0 lag brief.lua unknown.yaml --data 1MiB --seeds 1 --writes 40/s --at-most visible.p99=1m \
    --config ingest.max_buffer_age_ms=5000

title="an overload with few files"
for age in 5000 20000; do
    set -- lag arc.yaml --data 20MiB --writes 2/s --network 10Mbit/s --seeds 1 \
        --config ingest.max_buffer_age_ms=$age --config ingest.max_buffer_size=100000000
    ends 0 "$@" --ingest 200kB/s --at-most visible.p99=1d
    ends 0 "$@" --ingest 800kB/s --out few
    ends 3 report few/results.db --window steady --at-most visible.p99=1d --at-most never_visible=100000
    has answer.txt 'because the backlog grew'
done

# scenario BODY [KEYS]: writes s.lua.
scenario()
{
    printf 'return { name = "s", cluster = { writers = 1, readers = 1 }, closing = "short", %s\n run = function(c) %s end }\n' \
        "${2:-}" "$1" >s.lua
}

title="a growing backlog"
scenario 'c:clients{ rate = "2/s", bytes = "1MB" } c:sleep("40s")' 'network = { bandwidth = "8Mbit/s" },'
ends 0 lag s.lua --seeds 1 --out backlog
for limit in visible.p99=1h lag.max=1h incomplete=1h; do
    ends 3 report backlog/results.db --at-most $limit
    has answer.txt 'overloaded; the limit on ' 'because the backlog grew'
done
ends 0 report backlog/results.db --at-most no_reader=0s
sqlite3 backlog/results.db "DROP TABLE reservation; PRAGMA user_version = 4;
    UPDATE document SET result = json_remove(result, '\$.reservations')"
ends 3 report backlog/results.db --at-most visible.p99=1h

title="writes that are refused to the end"
stop='c:clients{ rate = "1/s" } c:sleep(3) if c.seed > c.params.healthy then c:node("writer-1"):stop() end c:sleep(15)'
scenario "$stop" 'params = { healthy = 0 },'
ends 3 run s.lua --at-most unready=1
has answer.txt 'Writes were still refused'
ends 0 run s.lua --at-most refused=100
ends 3 lag s.lua --seeds 1 --at-most lost=0
head -n 1 out.txt | grep -Eq '^UNDECIDED  up to [0-9]+ writes refused' || fail "$title: $(head -n 1 out.txt)"
ends 0 lag s.lua --seeds 1 --at-most refused=100

title="most runs decide a sweep"
ends 0 sweep s.lua --seeds 4 --set healthy=2 --db half.db
has answer.txt 'seeds 1..4; 2 runs undecided'
ends 0 report half.db --at-most lost=0
has answer.txt '2 of 4 runs are undecided'
ends 3 sweep s.lua --seeds 5 --set healthy=2 --junit most.xml
has answer.txt 'undecided in 3 of 5 runs of s'
has most.xml 'type="undecided"'

title="each run decides a limit of --at-most"
scenario 'if c.seed > 1 then c:flush{} c:settle() end' 'expect = { at_most = { ["lag.max"] = "1m" } },'
ends 0 sweep s.lua --seeds 3 --db own.db
ends 3 sweep s.lua --seeds 3 --at-most lag.p50=1m
has answer.txt 'undecided in 1 of 3 runs' 'reproduce: replisim run s.lua --seed 1 '
ends 3 report own.db --at-most lag.p50=1m
has answer.txt 'reproduce: replisim run s.lua --seed 1 '
printf '[lag.at-most]\n"lag.p50" = "1m"\n' >limits.toml
ends 3 lag s.lua --seeds 3 --settings limits.toml

title="a limit on loss needs data"
scenario 'c:sleep(1)'
ends 0 sweep s.lua --seeds 12 --db empty.db
for option in --no-loss --at-most=lost=0 --at-most=lost_files=0 --at-most=never_visible=0; do
    ends 3 run s.lua $option
done
ends 3 report empty.db --at-most lost=0
ends 3 report empty.db --against empty.db --gate all
has answer.txt 'no write and no stored file'
sed -i 's/readers = 1/&, files = { count = 1 }/' s.lua
ends 0 run s.lua --no-loss

title="a failure outranks a timeout"
scenario 'c:clients{ rate = "5/s" } c:sleep(c.seed == 1 and "1s" or "200d")' 'limit = "300d",'
for command in 'sweep --measure-only' lag; do
    # shellcheck disable=SC2086 # a list of words
    ends 1 $command s.lua --seeds 2 --timeout 2s --at-most visible.max=1us --out timed
done
sed 's/"200d")/& c:check(false, "harm")/' s.lua >failing.lua
ends 3 lag failing.lua --seeds 2 --timeout 1s
ends 3 report timed/results.db --at-most visible.max=1h
has answer.txt 'ERROR '
lacks answer.txt 'is met'

title="lag keeps its earlier results until the new ones are complete"
ends 0 lag s.lua --seeds 1 --out kept
cp -a kept earlier
ends 3 lag s.lua --seeds 2..2 --timeout 100ms --out kept
diff -r earlier kept >/dev/null || fail "$title: a timeout: $(diff -rq earlier kept)"
env --default-signal "$program" lag s.lua --seeds 2..2 --out kept >out.txt 2>err.txt &
until [ -n "$(find kept -path '*/.replisim-lag-*/results.db')" ]; do sleep 0.02; done
kill -INT $!
code=0
wait $! || code=$?
expect 130 '' "$title"
diff -r earlier kept >/dev/null || fail "$title: a signal: $(diff -rq earlier kept)"
# Reading the manifests from an open pipe keeps the command from starting its runs.
mkfifo pipe
env --default-signal "$program" lag - --out kept <>pipe >out.txt 2>err.txt &
until [ -n "$(find kept -name '.replisim-lag-*')" ]; do sleep 0.02; done
kill -TERM $!
wait $! || true
diff -r earlier kept >/dev/null || fail "$title: an early signal: $(diff -rq earlier kept)"
ends 0 lag brief.lua --seeds 1 --out kept
[ "$(sqlite3 kept/previous.db 'SELECT scenario FROM run') $(sqlite3 kept/results.db 'SELECT scenario FROM run')" = 's brief' ] ||
    fail "$title: the databases were not exchanged"
finish
