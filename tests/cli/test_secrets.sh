#!/bin/sh
# No output of `run`, `sweep`, `report`, `check` or `import-k8s` has a secret, wherever the input has it.
# usage: test_secrets.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# Each secret is this prefix and the name of its place. The pattern also has the three base64 forms of the prefix.
s=zq9zq9zq9
pattern='zq9zq9|enE5enE5|cTl6cTl6|OXpxOXpx'
number=987123 # A Secret has this value of a simulated key, which only a generated scenario may have.

# ---- The input. `old` and `new` differ in every secret but the one that the pods share ----
encode()
{
    printf '%s' "$1" | base64 | tr -d '\n'
}

# toml PLACE: prints an arc.toml.
toml()
{
    cat <<END
top_level = "$s-$1-top"
[cluster]
shared_secret = "$s-$1-shared"
second_shared_secret = "$s-$1-second"
seeds = "me:$s-$1-seeds@db-0.db:9100"
[license]
key = "$s-$1-license"
[encryption]
key = "$s-$1-encryption"
[edge_sync]
hub_id = "$s-$1-hub"
[storage]
s3_secret_key = "$s-$1-s3"
azure_connection_string = "AccountName=a;AccountKey=$s-$1-azure"
[auth]
bootstrap_token = "$s-$1-token"
[unknown]
list = ["$s-$1-list"]
table = { url = "https://me:$s-$1-url@example.com/" }
END
}

# workload NAME ROLE VOLUME PLACE
workload()
{
    cat <<END
--- {apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {clusterIP: None, selector: {app: $1}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: $1, annotations: {token: $s-$4-annotation}}
spec:
  serviceName: $1
  selector: {matchLabels: {app: $1}}
  template:
    metadata: {labels: {app: $1}, annotations: {transport: "smtp://me:$s-$4-transport@mail"}}
    spec:
      volumes: [{name: config, $3}, {name: data, emptyDir: {}}]
      initContainers:
      - {name: login, image: tool, args: [--password, $s-$4-init], env: [{name: PIN, value: $s-$4-pin}]}
      containers:
      - name: arc
        image: basekick/arc:26.09.4
        command: [sh, -c]
        args:
        - export ARC_LICENSE_KEY=$s-$4-script ARC_WAL_ENABLED=false ARC_WAL_BUFFER_SIZE=\${TOKEN##*-}; exec ./arc
        - $s-$4-argument
        envFrom: [{secretRef: {name: variables}}, {configMapRef: {name: variables}}]
        env:
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: TOKEN, valueFrom: {secretKeyRef: {name: keys, key: token}}}
        - {name: ARC_CLUSTER_SHARED_SECRET, valueFrom: {secretKeyRef: {name: keys, key: shared}}}
        - {name: ARC_CLUSTER_REPLICATION_PULL_WORKERS, valueFrom: {secretKeyRef: {name: keys, key: token}}}
        - {name: ARC_CLUSTER_REPLICATION_QUEUE_SIZE, value: "u:$s-$4-number@host"}
        - {name: ARC_CLUSTER_UNHEALTHY_THRESHOLD, valueFrom: {secretKeyRef: {name: keys, key: number}}}
        - {name: ARC_CLUSTER_ENABLED, value: "true"}
        - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "true"}
        - {name: ARC_CLUSTER_ROLE, value: $2}
        - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "\$(POD).$1:9100"}
        - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "\$(POD).$1:9200"}
        - {name: ARC_CLUSTER_SEEDS, value: "writer-0.writer:9100,me:$s-$4-address@peer:9100"}
        - {name: ARC_INGEST_MAX_BUFFER_AGE_MS, value: "1000"}
        - {name: ARC_LICENSE_KEY, value: $s-$4-literal}
        - {name: ARC_WAL_DIRECTORY, value: "s3://id:$s-$4-wal@bucket"}
        - {name: ARC_AUTH_BOOTSTRAP_TOKEN, value: $s-$4-bootstrap}
        - {name: ARC_NO_SUCH_SETTING, value: $s-$4-unknown}
        - {name: HTTPS_PROXY, value: "http://me:$s-$4-proxy@proxy:3128"}
        readinessProbe: {httpGet: {path: /ready, port: 8000, httpHeaders: [{name: Authorization, value: $s-$4-header}]}}
        lifecycle: {preStop: {exec: {command: [curl, "https://me:$s-$4-hook@example.com"]}}}
        volumeMounts: [{name: config, mountPath: /app/arc.toml, subPath: arc.toml}, {name: data, mountPath: /app/data}]
END
}

for side in old new; do
    cat >$side.yaml <<END
--- {apiVersion: v1, kind: Secret, metadata: {name: keys}, stringData: {shared: $s-shared, unused: $s-$side-unused, number: "$number"},
     data: {token: $(encode "$s-$side-data-$s"), arc.toml: $(encode "$(toml $side-secret-file)")}}
--- {apiVersion: v1, kind: Secret, metadata: {name: variables}, data: {ARC_EDGE_SYNC_HUB_ID: $(encode "$s-$side-from-data")},
     stringData: {ARC_STORAGE_S3_SECRET_KEY: $s-$side-from-secret}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: variables}
data: {ARC_ENCRYPTION_KEY: $s-$side-from-map, ARC_STORAGE_S3_ACCESS_KEY: $s-$side-access}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: file}
data:
  arc.toml: |
$(toml $side-map-file | sed 's/^/    /')
$(workload writer writer 'configMap: {name: file}' $side-writer)
$(workload reader reader 'secret: {secretName: keys}' $side-reader)
END
done
toml first >first.toml
# The variable overrides this public value too, so it shows where a warning about a secret would appear.
public=4321987
{ toml second && printf '[ingest]\nmax_buffer_age_ms = %s\n' $public; } >second.toml
mkdir scenarios results
echo 'return { name = "s", run = function(c) c:clients{ rate = "1/s" } c:sleep("2s") c:check(false, "fails") end }' >scenarios/s.lua

# ---- Every output ----
export GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY="$scratch/results/summary.md"

# record NAME CODES ARGUMENT...: runs a command, whose exit code must match the pattern CODES, and keeps its output.
record()
{
    name=$1 codes=$2
    shift 2
    run_without_plots "$@"
    cat out.txt err.txt >"results/$name.txt"
    echo "$code" | grep -Eqx "$codes" || fail "$name: exit code $code: $(head -n 3 err.txt)"
}

set -- --config first.toml --config second.toml
record run 1 run scenarios/s.lua --manifests new.yaml "$@" --verbose --out results/run --junit results/run.xml \
    --trace results/trace.jsonl
record run-json 1 run scenarios/s.lua --manifests new.yaml "$@" --json
record run-file 1 run scenarios/s.lua --release arc "$@" --verbose --out results/run-file
record sweep-old 1 sweep scenarios --manifests old.yaml "$@" --seeds 1..2 -j 1 --json --db results/old.db
record sweep 1 sweep scenarios --manifests new.yaml "$@" --seeds 1..2 -j 1 --verbose --out results/sweep \
    --junit results/sweep.xml
for form in verbose markdown json; do
    record "report-$form" '[013]' report results/sweep/results.db --against results/old.db "--$form" --out results/report
done
for form in csv openmetrics; do
    record "report-$form" '[01]' report results/sweep/results.db "--$form"
done
record import 0 import-k8s new.yaml --verbose --out results/imported.lua

set -- "$@" --data 1MiB --only pod-crash --seeds 1 --jobs 1
record check 1 check new.yaml --from old.yaml "$@" --no-fixes --strict --verbose --scenarios scenarios --scenario-seeds 1 \
    --cache-dir results/cache --out results/check --junit results/check.xml
record check-markdown '[13]' check new.yaml --from old.yaml "$@" --no-fixes --strict --budget 1us --markdown
record check-fixes 1 check new.yaml "$@" --verbose --json --out results/fixes

# The search below can see a value in each kind of output.
for output in run.txt run-json.txt run/result.json run/index.html run.xml sweep/results.db sweep/index.html sweep/report.md \
    sweep.xml report-json.txt cache check; do
    grep -rqa $public "results/$output" || fail "$output lacks the public value that is overridden"
done
for output in summary.md check.xml check/check.json fixes/pod-crash.lua fixes/try-fixes.sh; do
    [ -s "results/$output" ] || fail "$output is missing"
done
grep -q '^::' results/check.txt || fail "the check has no annotations"
for form in "$s" "$(encode $s)" "$(encode "a$s")" "$(encode "ab$s")"; do
    echo "$form" | grep -Eq "$pattern" || fail "the pattern misses $form"
done

# ---- Errors, and warnings that need other input ----
# refused NAME ARGUMENT...
refused()
{
    name=$1
    shift
    record "$name" 2 "$@"
}

printf '[cluster.config]\nshared_secret = "%s-parameter"\n' $s >parameters.toml
refused set-file run scenarios/s.lua --set parameters.toml
refused set run scenarios/s.lua --set "cluster.config.shared_secret=$s-set"
refused vary sweep scenarios --vary "cluster.config.second_shared_secret=$s-one,$s-two"
printf '[cluster]\nshared_secret = %s-unquoted\n' $s >unquoted.toml
printf '[cluster]\nshared_secrte = "%s-misspelled"\n' $s >misspelled.toml
printf '[storage]\nbackend = "s3://id:%s-backend@bucket"\n' $s >backend.toml
for file in unquoted misspelled backend; do
    refused "$file" run scenarios/s.lua --release arc --config $file.toml
    refused "$file-check" check new.yaml --config $file.toml
done
sed 1d first.toml >set.toml
refused set-file run scenarios/s.lua --set set.toml --json
refused option run scenarios/s.lua --config "shared_secret=$s-option"
refused long-option run scenarios/s.lua --config "license.key=$s-long-$(printf '%05000d' 0)"
printf 'kind: Secret\nstringData: {a: "%s-yaml\n' $s >broken.yaml
printf '{"kind": "Secret", "stringData": {"a": %s-json}}\n' $s >broken.json
sed "s/^\(    shared_secret = \)\"/\1/" new.yaml >broken-file.yaml
sed "/name: reader, annotations/,\$s/\(SHARED_SECRET.*key: \)shared/\1unused/" new.yaml >two-secrets.yaml
for file in broken.yaml broken.json two-secrets.yaml; do
    refused "$file" check $file
done
record broken-file 0 import-k8s broken-file.yaml
sed "s|ARC_WAL_ENABLED=false|ARC_WAL_ENABLED=true ARC_STORAGE_LOCAL_PATH=/mnt/id:$s-path@bucket|" new.yaml >paths.yaml
record paths 0 import-k8s paths.yaml
grep -q 'write-ahead log in wal.directory' results/paths.txt || fail "no warning about the directory of the log"

! grep -rEioa ".{0,60}($pattern)[a-z0-9-]*" results >found.txt || fail "these outputs have a secret: $(cat -v found.txt)"
(cd results && ! grep -rlwa $number run* sweep* report* cache import.txt check.txt check.xml summary.md) ||
    fail "these outputs have a number from a Secret"

finish
