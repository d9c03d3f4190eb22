#!/bin/sh
# replisim check finds the cause of a finding, and writes a patch for it. test_check_samples.sh has the full set.
# usage: test_check_fixes.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_fixes.sh
. "$2/tests/cli/lib_fixes.sh"
set -- --data 20MiB --file-size 2MiB --seeds 2

# The cause has the line of the field, and the patch has only what changes.
expect_first_fix budget-blocks-drain "$@" --only node-drain
line=$(grep -n 'minAvailable' "$samples/budget-blocks-drain.yaml" | cut -d: -f1)
[ "$(json budget-blocks-drain/check.json 'report["findings"][0]["cause"]["line"]')" = "$line" ] ||
    fail "the cause is not at line $line"
grep -q 'of db allows no eviction' budget-blocks-drain/check.json || fail "the cause does not say what the budget allows"
diff - budget-blocks-drain/fix-1-poddisruptionbudget-db.yaml <<'END' || fail "the patch of the budget"
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: db
spec:
  maxUnavailable: 1
  minAvailable: null
END

# One fix serves all symptoms that it removes, and says what to do where Kubernetes refuses it in place.
expect_first_fix empty-dir "$@" --only delete-all
[ "$(json empty-dir/check.json '[len(each["symptoms"]) > 1 for each in report["findings"]]')" = "[True]" ] ||
    fail "the symptoms of an emptyDir are not one finding"
grep -q -- '--cascade=orphan' empty-dir/check.json || fail "a new claim is patched in place"

# A new claim has room for three times the data.
run check "$samples/empty-dir.yaml" --data 4GiB --file-size 1GiB --ingest 1/5min --seeds 1 --only delete-all --out claim
grep -q 'storage: "12Gi"' claim/fix-1-*.yaml || fail "the size of a new claim: $(cat out.txt)"

# Two mistakes that hide each other need a pair of changes.
sed '/publishNotReadyAddresses/d' "$samples/ordered-ready.yaml" >both.yaml
run check both.yaml "$@" --only delete-all --out both
[ "$(json both/check.json 'sorted(report["findings"][0]["fix"]["changes"])')" = \
    "['pod-management', 'published-addresses']" ] || fail "no pair is found: $(cat out.txt)"

# An assignment in the arguments overrides `env`, so the patch rewrites it.
sed 's|--data, /data|&, --config, replication_enabled=false|' "$samples/sound-five-writers.yaml" >off.yaml
run check off.yaml "$@" --only scale --out off
grep -q 'replication_enabled=true' off/fix-1-statefulset-db.json6902.yaml ||
    fail "args are not patched: $(cat out.txt)"

# With --to, the new manifests are patched.
sed 's|/readyz|/healthz|' "$samples/no-budget.yaml" >new.yaml
run check "$samples/no-budget.yaml" --data 4GiB --file-size 128MiB --seeds 2 --only upgrade --out to --to new.yaml
[ "$(json to/check.json 'report["findings"][0]["cause"]["file"]')" = new.yaml ] ||
    fail "the cause is not in the new manifests: $(cat out.txt)"

# A mistake that the manifests show has its line as the cause, and either a patch or advice.
sed 's/^.*ARC_CLUSTER_ENABLED.*/&\n            - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up}/' \
    "$samples/arc-no-secret.yaml" >sound.yaml
while IFS='|' read -r edit marker answer; do
    sed "/serviceName: arc-reader/,\$ { $edit; }" sound.yaml >wrong.yaml
    run check wrong.yaml --data 20MiB --file-size 2MiB --ingest 1/min --seeds 1 --only scale --out wrong
    expect 1 '' "$edit"
    line=$(grep -n "$marker" wrong.yaml | tail -1 | cut -d: -f1)
    [ "$(json wrong/check.json '[(each["cause"]["line"], "no_fix" in each) for each in report["findings"]]')" = \
        "[($line, False)]" ] || fail "$edit: $(cat out.txt)"
    grep -qF "$answer" wrong/check.json || fail "$edit: $(cat out.txt)"
done <<'END'
s/name: data, mountPath/name: dta, mountPath/|name: dta|the name of its claim, data
s,mountPath: /app/data,mountPath: /data,|mountPath|Mount the claim data of arc-reader at /app/data
s/mountPath:/readOnly: true, &/|readOnly|Remove readOnly
s/ready, port: 8000/ready, port: web/|port: web|Set port: 8000
s/"$(POD_NAME)"/one/|NODE_ID|valueFrom.fieldRef
END

# A claim at the wrong path hides that it is also too small, and one fix corrects both.
sed 's|mountPath: /app/data|mountPath: /srv|; s/30Gi/10Mi/' sound.yaml >wrong.yaml
run check wrong.yaml --data 20MiB --file-size 2MiB --ingest 1/min --seeds 1 --only scale --out wrong
[ "$(json wrong/check.json 'report["findings"][0].get("fix", {}).get("changes")')" = "['volume-mount', 'volume-size']" ] ||
    fail "a hidden mistake gets no fix: $(cat out.txt)"

# The options and routes of `replisim node` are read too. Each row has the first finding's kind, and its fix or advice.
while IFS='|' read -r edit operation kind answer; do
    sed "$edit" "$samples/sound-three-writers.yaml" >wrong.yaml
    run check wrong.yaml --data 1GiB --file-size 128MiB --disk 40MB/s --ingest 1/min --seeds 1 \
        --only "$operation" --out wrong
    expect 1 '' "$edit"
    json wrong/check.json '[report["findings"][0].get(key) for key in ("kind", "fix", "advice")]' >first.txt
    grep -q "^..$kind.*$answer" first.txt || fail "$edit: $(cat out.txt)"
done <<'END'
s#--data, /data#--data, /srv#|scale|cannot_start|Mount the claim data of db at /srv
s#--data, /data#--data=/srv#; /volumeMounts/,$d|delete-all|lost|ordinal 0.*mountPath: /srv'
/SHARED_SECRET/,+1d|scale|cannot_start|Create the Secret
/CONTROL_ADDR/d|scale|cannot_start|Set ARC_CLUSTER_CONTROL_ADDR
s#--data, /data#&, --listen, "0.0.0.0:9100"#|scale|cannot_start|has --listen
s#/readyz#/redy#|scale|cannot_start|readinessProbe of db at /readyz
s#/healthz, port: 9300#/healthz, port: "9300"#|scale|cannot_start|Set port: 9300 in the livenessProbe
s#/readyz#/metrics#|scale|incomplete|readinessProbe of db at /readyz
s/9300/9400/; /readinessProbe/,+2d|scale|incomplete|port: 9400
END

# A restarted pod that finds no peers waits for a leader until its livenessProbe kills it.
sed '/publishNotReadyAddresses/d' sound.yaml >wrong.yaml
run check wrong.yaml --data 20MiB --file-size 2MiB --ingest 1/30s --seeds 2 --only rolling-restart --out wrong \
    --at-most unregistered=99 --at-most no_reader=1h --at-most no_leader=1h
json wrong/check.json '[(each["kind"], each.get("fix")) for each in report["findings"]]' >findings.txt
grep -q "'stuck', {[^)]*Set publishNotReadyAddresses" findings.txt || fail "unpublished pods: $(cat out.txt)"

# Arc reads a TOML list as no seed addresses at all.
printf '[cluster]\nseeds = ["arc-writer:9100"]\n' >arc.toml
sed '/ARC_CLUSTER_SEEDS/d; /RECONCILIATION/d' sound.yaml >wrong.yaml
run check wrong.yaml --config arc.toml --data 20MiB --file-size 2MiB --ingest 1/min --seeds 1 --only scale --out wrong
grep -q 'Set ARC_CLUSTER_SEEDS=arc-writer-0' wrong/check.json || fail "empty seeds get no fix: $(cat out.txt)"

# A blocked drain hides what happens later in it, here an election. That is no reason to reject the fix.
sed 's/maxUnavailable: 1/maxUnavailable: 0/' sound.yaml >blocked.yaml
run check blocked.yaml --data 20MiB --file-size 2MiB --ingest 1/30s --seeds 2 --only node-drain --at-most no_leader=1ms --out blocked
[ "$(json blocked/check.json 'report["findings"][0].get("fix", {}).get("changes")')" = "['disruption-budget']" ] ||
    fail "a blocked drain gets no fix: $(cat out.txt)"
finish
