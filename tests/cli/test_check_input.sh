#!/bin/sh
# replisim check: how it reads options and manifests, what it refuses, and what it writes.
# usage: test_check_input.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS
mkdir tmp
export TMPDIR="$scratch/tmp"

cat >arc.yaml <<'END'
<<: {apiVersion: v1, kind: ConfigMap}
metadata: {name: settings}
data:
  ARC_CLUSTER_ENABLED: "true"
  ARC_CLUSTER_REPLICATION_ENABLED: "true"
---
<<: {apiVersion: v1, kind: Secret}
metadata: {name: keys}
stringData: {secret: hunter2}
---
<<: {apiVersion: apps/v1, kind: StatefulSet}
metadata: {name: store}
spec:
  serviceName: store
  replicas: 3
  podManagementPolicy: Parallel
  template:
    metadata: {labels: {app: store}}
    spec:
      containers:
        - name: arc
          image: arc:26.09.4
          envFrom: [{configMapRef: {name: settings}}]
          env:
            - {name: ARC_CLUSTER_ROLE, value: writer}
            - {name: ARC_CLUSTER_SHARED_SECRET, valueFrom: {secretKeyRef: {name: keys, key: secret}}}
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD):9200"}
          readinessProbe: {httpGet: {path: /ready, port: 8000}}
          volumeMounts: [{name: data, mountPath: /app/data}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 3Gi}}}}]
  selector: {matchLabels: {app: store}}
END

# quick ARGUMENT...: checks one operation with one seed, and prints JSON. Frequent rescans find a writer's last file.
quick()
{
    title="check $*"
    run check --only node-drain --seeds 1 --no-fixes --json --config replication_reconciliation_interval_seconds=2 \
        --config ingest.max_buffer_age_ms=5000 "$@"
    [ "$code" -le 1 ] || fail "$title: exit code $code: $(cat err.txt)"
}

# refused PATTERN ARGUMENT...
refused()
{
    pattern=$1
    shift
    run check "$@"
    expect 2 "$pattern" "check $*"
    [ ! -s out.txt ] || fail "check $*: printed a result"
}

# edited SCRIPT: writes edited.yaml, which is arc.yaml after this script of sed.
edited()
{
    sed "$1" arc.yaml >edited.yaml
}

# ---- The load ----

quick arc.yaml
has out.txt '"data_bytes": 1073741824' '"file_bytes": 1048576' '"file_count": 1024' '"ingest_every_s": 5' \
    '"disk_bytes_per_s": 125000000' '"network_bytes_per_s": 125000000' '"data": true'
quick arc.yaml --data 0.5Gi --file-size 64MiB --ingest 3/min --disk 200MiB/s --network 10Gbps
has out.txt '"data_bytes": 536870912' '"file_count": 8' '"ingest_every_s": 20' '"ingest_bytes": 67108864' \
    '"disk_bytes_per_s": 209715200' '"network_bytes_per_s": 1250000000' '"data": false'
while read -r every bytes rate; do
    quick arc.yaml --data '10 MB' --file-size 1MB --ingest "$rate"
    grep -Eq "\"ingest_every_s\": $every(\\.0)?,?\$" out.txt || fail "--ingest $rate: $(grep ingest_ out.txt)"
    has out.txt "\"ingest_bytes\": $bytes,"
done <<'END'
10 1000000 1/10s
30 1000000 120 files per hour
5 500000 8.64GB/day
4 1000000 2Mbps
END

refused '--data 500: expected a size with a unit' arc.yaml --data 500
refused '--data 1,5GiB: expected a size' arc.yaml --data 1,5GiB
refused '--data 0GiB: expected a size' arc.yaml --data 0GiB
refused '--disk 125MB: expected a rate' arc.yaml --disk 125MB
for rate in 12 0/min 12/week fast 12/; do
    refused "--ingest $rate: expected a rate" arc.yaml --ingest "$rate"
done
refused 'give a larger --file-size or less --data' arc.yaml --data 1TiB --file-size 64KiB
refused 'larger than the data' arc.yaml --data 64KiB --file-size 1GiB
refused 'at most 24 h .* --disk' arc.yaml --data 1PB
refused '--ingest: at most 20 new files a second' arc.yaml --ingest 1000/s
refused '--ingest: .* without load' arc.yaml --ingest 1/day
refused 'no pod could ever catch up' arc.yaml --ingest 200MB/s --file-size 100MB

# ---- Options ----

refused 'name the manifests'
refused 'name the manifests before --to' --to arc.yaml arc.yaml
refused '"restart" is not an operation; choose from rolling-restart' arc.yaml --only pod-crash,restart
refused '--only upgrade needs' arc.yaml --only upgrade
refused '--to-release needs' arc.yaml --to-release 26.09.4
refused '--seeds 0: expected' arc.yaml --seeds 0
refused '--seeds 1..5000: expected' arc.yaml --seeds 1..5000
refused '--data is given twice' arc.yaml --data 1GiB --data 2GiB
refused '--example only prints' arc.yaml --example
refused 'json and --markdown cannot be combined' arc.yaml --json --markdown
refused '--at-most nothing=1s' arc.yaml --at-most nothing=1s
refused 'lag.p99' arc.yaml --at-most lag.p99=1s
refused 'replication_pull_worker' arc.yaml --config replication_pull_worker=2
refused '--baseline arc.yaml:1: ' arc.yaml --baseline arc.yaml
refused '--baseline absent.json: No such file' arc.yaml --baseline absent.json
refused '--junit would overwrite it' arc.yaml --junit arc.yaml
refused 'exists and is not a folder' edited.yaml --out "$sources/README.md"
refused 'standard input can be only one' - --to - <arc.yaml

# ---- What cannot be simulated ----

for row in 26.10.1:26.09.4 26.12.1:26.09.4 28.01.2:27.01.1 v27.02.1-fips:27.01.1; do
    edited "s/arc:26.09.4/arc:${row%:*}/"
    refused "^edited.yaml:11: store: the image arc:${row%:*} is .* no model .* --release ${row#*:}, .* older .* may not hold" \
        edited.yaml
done
for image in arc arc:latest arc:26.09 arc:27.01 arc@sha256:0123; do
    edited "s/arc:26.09.4/$image/"
    refused "^edited.yaml:11: store: the image $image does not say which version .* --release VERSION" edited.yaml
done
quick edited.yaml --data 10MB --release 26.09.4
has out.txt '"release": "arc-26.09"'
refused 'the image arc@sha256:0123 .* --to-release' arc.yaml --release 26.09.4 --to edited.yaml
edited 's/arc:26.09.4/postgres:17/'
refused 'the image "postgres:17" is neither Arc nor replisim.* --release' edited.yaml
edited 's/ARC_CLUSTER_ROLE, value: writer/ARC_STORAGE_BACKEND, value: s3/'
refused 'storage.backend is not local' edited.yaml
edited 's/^  volumeClaimTemplates.*/      volumes: [{name: data, nfs: {server: files, path: \/}}]/'
refused '^edited.yaml:31: .*volumes\[data\] holds the files, and is shared' edited.yaml
edited 's/value: writer/value: reader/'
refused 'no pod is a writer' edited.yaml
edited 's/replicas: 3/replicas: three/'
refused '^edited.yaml:15: StatefulSet store: spec.replicas' edited.yaml
edited 's/replicas: 3/replicas: {{ .Values.replicas }}/'
refused 'helm template NAME CHART \| replisim check -' edited.yaml
refused '^absent.yaml: No such file' absent.yaml
refused '^standard input: ' - </dev/null

# ---- Pods that would not work as configured: each is a finding at its line ----

while IFS='|' read -r line script text; do
    edited "$script"
    GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY='' "$program" check edited.yaml --only node-drain --seeds 1 \
        --data 10MB --no-fixes >out.txt 2>err.txt && code=0 || code=$?
    expect 1 "^::error file=edited.yaml,line=$line,.*$text" "$script"
done <<'END'
4|/SHARED_SECRET/d|without a shared secret
5|s/REPLICATION_ENABLED: "true"/REPLICATION_ENABLED: "false"/|Replication is off
25|s/value: writer/value: primary/|cluster.role is not
29|s,/ready,/readyz,|readinessProbe would always fail
END

# ---- A check that depends on an absent Secret gives a warning that names both ----

whole='s/envFrom: \[/&{secretRef: {name: extra}}, /'
from='valueFrom: {secretKeyRef: {name: extra, key: k}}'
add='s/^          env:$/&\n            - {name: ARC_'
while IFS='|' read -r verdict script text; do
    edited "$script"
    quick edited.yaml --data 10MB --at-most unregistered=9
    title=$script
    has out.txt "\"verdict\": \"$verdict\"" "$text"
    [ "$verdict" = fail ] || lacks out.txt cannot_start
done <<END
pass|$whole; s/8000/8080/|readinessProbe uses port 8080, but Arc's HTTP port is 8000 unless Secret extra
pass|$whole; s/httpGet: .*/tcpSocket: {port: 8080}}/|readinessProbe uses port 8080
pass|${add}SERVER_PORT, $from}/; s/8000/8080/|port 8080, but Arc's HTTP port is 8000 unless Secret extra
pass|${add}P, $from}\n            - {name: ARC_SERVER_PORT, value: \$(ARC_P)}/|ARC_SERVER_PORT is not checked, because its value in Secret extra
fail|$whole; ${add}SERVER_PORT, value: "8000"}/; s/port: 8000/port: 8080/|8000, so it would always fail
fail|${add}SERVER_PORT, $from}/; s/name: extra/name: keys/; s/hunter2/&, k: "81"/|port, which is in a Secret, so it would
pass|$whole; s/8000/&, scheme: HTTPS/|Secret extra corrects this by setting ARC_SERVER_TLS_ENABLED
pass|${add}SERVER_TLS_ENABLED, $from}/|ARC_SERVER_TLS_ENABLED is not checked
pass|${add}CLUSTER_ADVERTISE_ADDR, $from}/|ARC_CLUSTER_ADVERTISE_ADDR is not checked
pass|$whole; /SHARED_SECRET/d|only if Secret extra sets ARC_CLUSTER_SHARED_SECRET, ARC_LICENSE_KEY.
pass|$whole; /CLUSTER_ENABLED/d|only if Secret extra sets ARC_CLUSTER_ENABLED
fail|$whole; /CLUSTER_ROLE/d|only if Secret extra sets ARC_CLUSTER_ROLE
pass|$whole; s,/app/data,/data,|Secret extra sets ARC_STORAGE_LOCAL_PATH to a directory on the data volume. Otherwise Arc writes to /app/data/arc
pass|$whole; s,/app/data,&/arc,|raft_data_dir is not on the same volume
END
# An entry of `env` overrides the Secret, so a mistake in it is certain.
edited "$whole; ${add}P, valueFrom: {fieldRef: {fieldPath: metadata.name}}}\\
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: \"\$(ARC_P).store.svc:9100\"}/"
quick edited.yaml --data 10MB
has out.txt cannot_start 'lacks the namespace before .svc'
{
    cat arc.yaml
    echo ---
    sed -n '/StatefulSet/,$p' arc.yaml | sed 's/store/cache/; s/writer/reader/; s/name: keys/name: extra/'
} >edited.yaml
quick edited.yaml --data 10MB
has out.txt 'store and cache read ARC_CLUSTER_SHARED_SECRET from different sources'
sed '/name: cache/,$s/key: secret/key: other/; s/{name: keys, key/{name: extra, key/' edited.yaml >keys.yaml
quick keys.yaml --data 10MB
has out.txt 'store and cache read ARC_CLUSTER_SHARED_SECRET from different sources'

# ---- --config: a file ranks below the variables, and a key above them; both become part of the scenario ----

printf '[cluster]\r\nreplication_enabled = false\r\nreplication_pull_workers = 7\r\n' >arc.toml
quick arc.yaml --data 10MB --config arc.toml --out with-file
has with-file/node-drain.lua 'replication_pull_workers = "7"' 'replication_enabled = true'
quick arc.yaml --data 10MB --config replication_enabled=false
has out.txt 'Replication is off'
printf '[storage]\nbackend = "s3"\n' >arc.toml
refused 'storage.backend is not local' arc.yaml --config arc.toml

# ---- Files as people save them give the same scenario ----

# same_scenario ARGUMENT...
same_scenario()
{
    quick --data 10MB --out saved "$@"
    grep -v '^--' saved/node-drain.lua | cmp -s - expected.lua || fail "$title: another scenario"
}

quick arc.yaml --data 10MB --out plain/
grep -v '^--' plain/node-drain.lua >expected.lua
{ printf '\357\273\277' && sed 's/$/\r/' arc.yaml; } >'windows file.yaml'
same_scenario 'windows file.yaml'
iconv -f UTF-8 -t UTF-16 arc.yaml >powershell.yaml
same_scenario - <powershell.yaml
mkdir split
sed -n '1,9p' arc.yaml >split/a.yml
sed -n '11,$p' arc.yaml >split/b.yaml
same_scenario split
mkdir split/more
refused 'split: its subdirectories are not read' split --data 0
refused 'is part of the input' split --out split/

# ---- Manifests in subdirectories are not judged ----

# skipped CODE ARGUMENT...: a strict check exits with this code, and fails only because of split/more.
skipped()
{
    wanted=$1
    shift
    quick --data 10MB --strict "$@"
    expect "$wanted" '' "$title"
    [ "$wanted" -eq 0 ] || has out.txt '"name": "skipped/more"'
}

echo notes >split/more/README.md
ln -s .. split/more/loop
cp -R split bare
skipped 0 split --from bare
lacks out.txt skipped/
mkdir split/more/deep
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: other}, data: {a: b}}' >split/more/deep/c.yaml
cp -R split edited
sed -i 's/a: b/a: c/' edited/more/deep/c.yaml
skipped 0 split --from split
skipped 1 edited --from split
skipped 1 split --from bare
skipped 1 bare --from split
skipped 0 edited --from split --accept skipped/more
for named in split/more/deep split/more/deep/c.yaml; do
    quick --data 10MB split $named
    lacks out.txt skipped/
done

# ---- Outputs ----

has plain/index.html '<html'
has plain/check.json '"verdict"'
! grep -rq hunter2 plain || fail "a secret is in $(grep -rl hunter2 plain)"

# A run that ends in an error is not a pass.
run check arc.yaml --only rolling-restart --seeds 1 --no-fixes --timeout 1ms --json
expect 3 '' 'a run that timed out'
has out.txt '"verdict": "error"'

# A log gets lines of progress, but no bar.
quick arc.yaml --data 10MB
! grep -qv '^checking: ' err.txt || fail "output on standard error: $(cat err.txt)"

finish
