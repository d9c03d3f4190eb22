#!/bin/sh
# replisim import-k8s: the scenarios that it writes run, with the times and fields of their sources.
# usage: test_import_k8s.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
data=$sources/tests/data/kubernetes

# ---- Incidents ----

# replay NAME [OPTION...]: standard input has what the trace must show of the story, by the clock of the events.
replay()
{
    name=$1
    shift
    cat >expected.txt
    run import-k8s --events "$data/$name.events.json" "$@" --out "$name.lua"
    expect 0 "^  replisim run $name.lua$" "import of $name"
    cp err.txt "$name.txt"
    run run "$name.lua" --set after=5s --trace trace.jsonl
    # Most probes of these two replays disagree, which leaves them undecided.
    case $name in
    crash_loop | rolling_update) expect 3 'probes agree with Kubernetes' "run of $name" ;;
    *) expect 0 'probes agree with Kubernetes' "run of $name" ;;
    esac
    zero=$(sed -n 's/^-- Time 0 is .*T\(..\):\(..\):\(..\)Z.*/\1 \2 \3/p' "$name.lua")
    grep -E '"mark":"(phase|stop|kill|volume-lost|isolate|partition)|"life-begins"' trace.jsonl |
        awk -F '[":,}]+' -v zero="$zero" '
            BEGIN { split(zero, z, " ") }
            $5 == "phase" { began = $9 == "story" ? $3 : 0; next }
            began {
                t = (z[1] * 3600 + z[2] * 60 + z[3] + int(($3 - began) / 1e9)) % 86400
                printf "%02d:%02d:%02d %s %s\n", t / 3600, t / 60 % 60, t % 60, $5, $9
            }' >seen.txt
    cmp -s expected.txt seen.txt || fail "times of $name: $(diff expected.txt seen.txt)"
}

replay rolling_update --pods "$data/rolling_update.pods.json" <<'END'
09:30:00 stop reader-2
09:30:11 life-begins reader-2
09:30:34 stop reader-1
09:30:47 life-begins reader-1
09:30:55 stop writer-1
09:31:09 life-begins writer-1
END
# The real pods took longer to be ready.
has err.txt 'arc-2 was not ready in Kubernetes, and is ready here' '3 of 8 probes agree'
has rolling_update.txt 'DNSConfigForming (1)' 'other applications (--select): web' '9 events of sidecars and init'
has rolling_update.lua '["arc-2"] = "reader-2"' 'stop{ grace = "45s" }' 'DNSConfigForming (1)'
sed -n 's/.*compare("arc-2", "not ready").*-- //p' rolling_update.lua | tr '\n' ' ' >probes.txt
has probes.txt '09:30:13 Unhealthy (readiness) 09:30:18 Unhealthy (readiness), estimated 09:30:23' \
    'estimated 09:30:28 Unhealthy (readiness) '

replay node_drain --pods "$data/node_drain.pods.json" <<'END'
14:00:02 stop reader-1
14:00:02 stop writer-2
14:00:02 volume-lost reader-1
14:00:12 life-begins reader-3
14:00:41 life-begins writer-2
14:00:55 isolate reader-3
14:01:15 partition-over reader-3
14:01:30 kill reader-2
14:01:30 volume-lost reader-2
14:01:36 life-begins reader-4
END
! grep -Eq 'never arrived|max never' out.txt || fail "pods that are gone still owe files: $(cat out.txt)"

# Five starts from 23:58:05 to 00:01:03: one at once, then waits of 10, 20 and 40 s.
replay crash_loop <<'END'
23:57:58 stop reader-2
23:58:05 life-begins reader-2
23:58:08 kill reader-2
23:58:08 life-begins reader-2
23:58:12 kill reader-2
23:58:22 life-begins reader-2
23:59:12 kill reader-2
23:59:30 stop reader-1
23:59:32 life-begins reader-2
23:59:33 life-begins reader-1
00:00:23 kill reader-2
00:01:03 life-begins reader-2
00:01:10 kill reader-2
00:01:20 life-begins reader-2
END
sed -n 's/.*-- \([0-9:]*\) Started, estimated$/\1/p' crash_loop.lua | tr '\n' ' ' >estimated.txt
[ "$(cat estimated.txt)" = '23:58:08 23:58:22 23:59:32 ' ] || fail "estimated starts: $(cat estimated.txt)"

has crash_loop.lua '00:01:10 exited, estimated'

# ---- Verdicts ----

# event POD UID REASON SECOND
event()
{
    printf '{"involvedObject": {"kind": "Pod", "name": "%s", "uid": "%s"}, "reason": "%s", "eventTime": "%s"}\n' \
        "$1" "$2" "$3" "2026-03-14T10:00:$4Z"
}
for pod in db-0 db-1 db-2; do
    event $pod old Killing 00 && event $pod new Scheduled 10 && event $pod new Started 16
done >all.json
run import-k8s --events all.json --volume lost --out all.lua
run run all.lua --set after=5s --verbose
expect 1 '' "an incident that loses all disks"
has out.txt 'a leader is elected'
sed -i '/c:wait(/d;/c:settle(/d' all.lua
run run all.lua --set after=5s
expect 1 '' "an incident that loses all files"
event db-2 old NodeNotReady 00 >silent.json
run import-k8s --events silent.json --out silent.lua
run run silent.lua --set after=5s
expect 0 '' "a machine that is silent when the events end"

# ---- Options ----

event db-0 old Killing 00 >one.json
run import-k8s --events one.json
has err.txt 'db has 1 pod: no higher ordinal has events (--replicas, --pods)'
for replicas in 3 db=3 'd*=3'; do
    run import-k8s --events one.json --replicas 7 --replicas "$replicas"
    has out.txt 'writers = 1, readers = 2' '["db-2"] = "reader-2"'
    ! grep -q 'no higher ordinal' err.txt || fail "--replicas $replicas is told as an assumption"
done
run import-k8s --events all.json --replicas 2
expect 2 '^all.json: --replicas 2: .*db-2' "fewer replicas than the events show"
run import-k8s --events "$data/node_drain.events.json"
has err.txt 'only the pods that have events (--pods)'
for row in '1:db has only the 2 pods in the input' '3:db has a pod db-3, but the input has only 2 pods'; do
    for ordinal in 0 "${row%%:*}"; do
        echo "{\"kind\": \"Pod\", \"metadata\": {\"name\": \"db-$ordinal\", \"namespace\": \"default\"}}"
    done >some.json
    event db-0 '' Killing 00 | sed 's/"namespace": *"[^"]*"/"namespace": "default"/' >first.json
    run import-k8s --events first.json --pods some.json
    has err.txt "${row#*:}"
done
run import-k8s --events all.json --select app=db
expect 2 '^all.json: --select app=db: .* needs --pods' "a label without pods"
run import-k8s --events "$data/rolling_update.events.json" --container none
expect 2 'no such container.*: log-shipper, arc$' "a wrong container"
run import-k8s "$data/qdrant.yaml" --container none
expect 2 'the name of --container.*qdrant' "a wrong container of a manifest"

events=$data/rolling_update.events.json
run import-k8s --events "$events" --role 'arc-[01]=writer' --volume lost --since 2026-03-14T10:30:34+01:00 \
    --until 2026-03-14T09:30:50Z
has out.txt 'writers = 2, readers = 1' 'pod("arc-1"):replace(new_pod_empty)' 'outside --since and --until'
[ "$(grep -c ':stop{' out.txt)" -eq 1 ] || fail "--since and --until: $(cat out.txt)"
run import-k8s --events "$events" --select 'w*' -n db
has out.txt 'pod("web-6c9f7d8b45-q7x2m"):stop{ grace = "30s", volume = "lost" }'
run import-k8s --events "$events" --pods "$data/rolling_update.pods.json" --select app=arc --container log-shipper
has out.txt '09:30:07 Started'
for wrong in '--select nobody' '-n other' '--container none' '--role nobody=writer' '--replicas nobody=3'; do
    # shellcheck disable=SC2086
    run import-k8s --events "$events" $wrong
    expect 2 "events.json: .*(match|no such)" "$wrong"
done
for wrong in '--role arc' '--volume some' '--since 09:30' '--events again' manifest.yaml \
    '--replicas 0' '--replicas 1001' '--replicas =3' '--replicas arc=3x'; do
    # shellcheck disable=SC2086
    run import-k8s --events "$events" $wrong
    expect 2 '^replisim import-k8s: ' "$wrong"
done
run import-k8s
expect 2 'give either manifests or --events' "no file"
run import-k8s --events - --pods - </dev/null
expect 2 'only one of the files' "standard input twice"
run import-k8s --events "$data"
expect 2 'is a directory' "a directory of events"

# ---- Files ----

cp "$events" own.json
run import-k8s --events own.json --out own.json
expect 2 'would overwrite' "--out names the input"
head -c 9000 "$events" >cut.json
run import-k8s --events cut.json --out own.json
expect 2 '^cut.json:[0-9]+: .*truncated$' "a truncated file"
{ cmp -s "$events" own.json && [ "$(echo own.json*)" = own.json ]; } || fail "--out was touched by an error"

# --out replaces only an imported scenario that was not edited.
# expect_kept NAME: importing into kept.lua fails, and leaves it as it was.
expect_kept()
{
    cp kept.lua before.txt
    run import-k8s --events "$events" --out kept.lua
    expect 2 'kept.lua: was not written by import-k8s, or was edited since' "$1"
    { cmp -s before.txt kept.lua && [ "$(echo kept.lua*)" = kept.lua ]; } || fail "$1 was touched"
}
"$program" import-k8s --events own.json >printed.lua 2>/dev/null
echo 'return { name = "mine", run = function() end }' >kept.lua
expect_kept "a scenario of the user"
# shellcheck disable=SC2016 # scripts of sed
for edit in 's/files = 20/files = 21/' '$a -- a note' '1s/$/ Mine./' 1d '1i -- Mine.'; do
    sed "$edit" printed.lua >kept.lua
    expect_kept "a scenario after the edit $edit"
done
"$program" import-k8s --events "$events" --out new.lua 2>/dev/null
for earlier in printed.lua new.lua "$sources"/tests/data/stored/import/*.lua /dev/null; do
    cat "$earlier" >kept.lua
    run import-k8s --events "$events" --out kept.lua
    expect 0 '' "replacing $earlier"
    cmp -s new.lua kept.lua || fail "$earlier was not replaced"
done

# same FORM ARGUMENT...: form.txt, from standard input, gives what plain.lua has, but for numbers of lines.
same()
{
    form=$1
    shift
    run import-k8s "$@" - <form.txt
    sed 's/line [0-9]*$//; 1s/ (checksum .*//' out.txt | cmp -s - plain.lua || fail "$form: $(cat err.txt) $(diff out.txt plain.lua)"
}
forms()
{
    file=$1
    shift
    "$program" import-k8s "$@" - <"$file" 2>/dev/null | sed 's/line [0-9]*$//; 1s/ (checksum .*//' >plain.lua
    has plain.lua 'return {'
    { printf '\357\273\277' && sed 's/$/\r/' "$file"; } >form.txt
    same "a mark and CRLF" "$@"
    { printf '\377\376' && sed 's/$/\r/' "$file" | iconv -f UTF-8 -t UTF-16LE; } >form.txt
    same "UTF-16 of PowerShell" "$@"
    LC_ALL=C sed "/image:/!s/registry/r$(printf '\351')gistry/; s/^# /#$(printf '\351')/" "$file" >form.txt
    same "Windows-1252" "$@"
}
forms "$data/elasticsearch.yaml"
forms "$events" --events
sed '1d;$d;s/,$//' "$events" | sort >form.txt
same "the stream of --watch, in another order" --events
sed '1d;$d;s/,$//;s/.*/{"type": "ADDED", "object": &}/' "$events" >form.txt
same "--output-watch-events" --events
{ echo 'items:' && sed '1d;$d;s/,$//;s/^/- /' "$events"; } >form.txt
same "events as YAML" --events

# 20 MB of events take less memory than they are large, and so does a text without an end.
limited()
{
    (
        # shellcheck disable=SC3045
        ulimit -d 16000
        exec "$program" import-k8s --events -
    ) >out.txt 2>err.txt
}
if ! is_sanitized; then
    { cat "$events" && yes "$(grep -m 1 '"Pulled"' "$events" | sed 's/,$//')" | head -n 35000; } | limited ||
        fail "a large file: $(cat err.txt)"
    has err.txt '35028 events' '6 steps replayed'
fi
{ printf '{"items": [{"message": "' && yes x | tr -d '\n' | head -c 9000000; } >endless.json
run import-k8s --events endless.json
expect 2 '^endless.json:1: the object that begins here has more than 8 MiB' "a text without an end"

# ---- Manifests ----

# rolls_out FILE TEXT...: the scenario has these texts and no secret, and each pod is replaced in its run.
rolls_out()
{
    manifest=$1
    shift
    run import-k8s "$manifest" --verbose --out rollout.lua
    expect 0 '^Ignored' "import of $manifest"
    has rollout.lua 'expect = { lost = 0 }' "$@"
    ! grep -q hunter2 rollout.lua err.txt || fail "$manifest: a secret is copied"
    names=$(sed -n 's/^      name = //p' rollout.lua | tr -d '\n')
    {
        sed '/^  end,$/,$d' rollout.lua
        cat <<END
    local started = 0
    for _, name in ipairs{ $names } do
      for _, event in ipairs(c:controller(name):events()) do
        if event.reason == "Started" and event.time > 15 then started = started + 1 end
      end
    end
    c:check(started == #c:nodes{ up = true }, "each pod is replaced once")
  end,
}
END
    } >checked.lua
    run run checked.lua
    expect 0 '' "run of $manifest: $(cat out.txt)"
}

rolls_out "$data/cockroachdb.yaml" 'replicas = 3' 'podManagementPolicy = "Parallel"' \
    'volumeClaimTemplates = { storage = "100Gi" }' 'terminationGracePeriodSeconds = 60' \
    'readinessProbe = { path = "/readyz", initialDelaySeconds = 10, periodSeconds = 5, failureThreshold = 2 }' \
    'livenessProbe = { path = "/healthz", initialDelaySeconds = 30, periodSeconds = 5 }' \
    'podDisruptionBudget = { maxUnavailable = 1 }' 'publishNotReadyAddresses = true' \
    'whole objects: Job/crdb-init' 'queries only to crdb, through Service crdb-public' \
    'has initContainers[copy-certs]' 'has serviceAccountName' 'cannot follow the command' 'containers[db].ports'
rolls_out "$data/elasticsearch.yaml" 'podAntiAffinity = true' 'storage = "30Gi"' 'terminationGracePeriodSeconds = 120' \
    'periodSeconds = 10, timeoutSeconds = 10, successThreshold = 3' 'caught up, like /readyz' \
    'containers[elasticsearch].resources'
rolls_out "$data/qdrant.yaml" 'preStop = "3s"' 'rollingUpdate = { partition = 0 }' 'storage = "10Gi"' \
    'startupProbe = { path = "/healthz", initialDelaySeconds = 10, periodSeconds = 5,' 'failureThreshold = 30 }' \
    'readinessProbe = { path = "/readyz", initialDelaySeconds = 5,' 'has containers[backup]' '[qdrant-snapshots]'
rolls_out "$sources/docs/deploy/statefulset.yaml" 'replisim-0 is a writer' 'terminationGracePeriodSeconds = 45' \
    'max_staleness = "5m"' \
    'livenessProbe = { path = "/healthz", periodSeconds = 10, timeoutSeconds = 5, failureThreshold = 6 }'
rolls_out "$data/roles.yaml" 'writers = 3, readers = 2, compactors = 1' 'type = "OnDelete"' 'tolerationSeconds = 20' \
    'storage = "1536Mi", pinned = true' 'maxSurge = "50%", maxUnavailable = 0' 'emptyDir = { sizeLimit = "2G" }' \
    'minAvailable = "50%", unhealthyPodEvictionPolicy = "AlwaysAllow"' 'persistentVolumeClaim = { storage = "500M" }' \
    'replication_pull_workers = "8", query_gate_on_catchup = true' 'process runs, like /healthz' \
    'Deployment/dashboard'

# A later file replaces an object, as with kubectl apply. A field that nobody knows is listed.
cat >later.json <<'END'
{"kind": "StatefulSet", "metadata": {"name": "qdrant"}, "spec": {"replicas": 5, "tomorrow": {"a": 1},
	"template": {"metadata": {"labels": {"app": "qdrant"}}, "spec": {"containers": [{"name": "qdrant"}]}}}}
END
run import-k8s "$data/qdrant.yaml" later.json --role 'qdrant-[34]=compactor'
has out.txt 'writers = 1, readers = 2, compactors = 2' 'no field spec.tomorrow' 'a later one replaces it' 'podDisruptionBudget'

# A probe that has nothing but its handler is imported all the same.
for handler in 'httpGet: {path: /ready, port: 80}' 'tcpSocket: {port: 80}' 'exec: {command: [check]}' 'grpc: {port: 80}'; do
    printf 'kind: Deployment\nmetadata: {name: db}\nspec: {template: {spec: {containers: [{name: db, %s}]}}}\n' \
        "readinessProbe: {$handler}" >probe.yaml
    run import-k8s probe.yaml
    has out.txt 'readinessProbe = { path'
    case $handler in
    exec* | grpc*) has err.txt 'simulated as an HTTP' ;;
    *) lacks err.txt Ignored ;;
    esac
done

finish
