#!/bin/sh
# replisim check judges the clients' Services, routes, NetworkPolicies, DNS names, probes and autoscalers. Stored baselines
# contain the ids of findings, and --accept takes the names of what is not judged, so never change either in this file.
# usage: test_check_services.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS

# workload ROLE REPLICAS
workload()
{
    cat <<END
---
{apiVersion: v1, kind: Service, metadata: {name: db-$1-peers}, spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: db, role: $1}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db-$1}
spec:
  serviceName: db-$1-peers
  replicas: $2 # $1
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db, role: $1}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 3Gi}}}}]
  template:
    metadata: {labels: {app: db, role: $1}}
    spec:
      containers:
        - name: node
          image: replisim:0.1.0
          args: [node, --data, /data]
          ports: [{name: http, containerPort: 9300}, {name: peer, containerPort: 9100}]
          readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 2} # $1
          volumeMounts: [{name: data, mountPath: /data}]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up-secret}
            - {name: ARC_CLUSTER_ROLE, value: $1}
            - {name: ARC_CLUSTER_CONTROL_ADDR, value: ":9300"}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "\$(POD).db-$1-peers:9100"}
            - {name: ARC_CLUSTER_SEEDS, value: "db-writer-0.db-writer-peers:9100,db-writer-1.db-writer-peers:9100"} # $1
END
}

{
    echo '{apiVersion: v1, kind: Service, metadata: {name: queries}, spec: {selector: {app: db, role: reader}, ports: [{name: web, port: 80, targetPort: http}]}}'
    workload writer 3 && workload reader 2
} >sound.yaml

# object API_VERSION KIND NAME SPEC
object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, spec: {%s}}\n' "$@" >>in.yaml; }
edit() { sed -i "$1" in.yaml; }
service() { object v1 Service "$1" "selector: {$2}, ports: [{port: $3}]"; }
policy() { object networking.k8s.io/v1 NetworkPolicy "${2:-np}" "podSelector: {}, $1"; }
ingress() { object networking.k8s.io/v1 Ingress web "rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: $1, port: {$2}}}}]}}]"; }
route() { object gateway.networking.k8s.io/v1 HTTPRoute web "rules: [{backendRefs: [{name: queries, port: $1}]}]"; }
application() { object apps/v1 Deployment ui "selector: {matchLabels: {$1}}, template: {metadata: {labels: {$1}}, spec: {containers: [{name: ui, image: nginx}]}}"; }
autoscaler() { object autoscaling/v2 HorizontalPodAutoscaler "$1" "scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: db-$1}, minReplicas: $2, maxReplicas: $3"; }
probe() { edit "/readinessProbe.*# reader/a\\          $1"; }
# shellcheck disable=SC2034 # The rows use these through eval.
{
    own='{podSelector: {matchLabels: {app: db}}}'
    system='namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}'
    dns='ports: [{port: 53, protocol: UDP}]'
}

# Each row has the findings of "start" and the names of what is not judged, a part of the fix, and the change.
count=0
while IFS='|' read -r wanted fix change; do
    count=$((count + 1))
    cp sound.yaml in.yaml
    eval "$change"
    # shellcheck disable=SC2046
    run check in.yaml --only scale --seeds 1 --data 64KiB --ingest 1/min --jobs 1 --json --out out $([ -n "$fix" ] || echo --no-fixes)
    [ "$code" -le 1 ] || fail "$change: $(cat err.txt)"
    found=$(sed -n 's|.*"id": "start/cannot_start/\(.*\)".*|\1|p; s|.*"name": "\(.*/.*\)".*|?\1|p' out.txt |
        sed '/^?shared-node/d; /^?parallel-drain/d' | LC_ALL=C sort -u | xargs)
    [ "$found" = "$wanted" ] || fail "$change: found '$found', not '$wanted'"
    grep -qF -- "$fix" out.txt || fail "$change: no fix has '$fix'"
done <<'END'
||:
||service web 'app: web' 9300; application 'app: ui'; service ui 'app: ui' 9300; service db-metrics 'app: exporter' 9187
||service seeds 'app: db' 9100; ingress queries 'name: web'; route 80
db-reader/selects-none-queries|Set role: reader in the selector of Service queries.|edit '1s/role: reader/role: raeder/'
db-reader/selects-none-queries||edit '1s/role: reader/component: reader/'
db-reader/service-selector-queries||edit '1s/role: reader/&, primary: "yes"/'
db-reader/service-selector-queries||edit '1s/app: db, role: reader/app: x, role: front/'
db-reader/service-selector-queries||edit '1s/app: db, role: reader/tier: front/'
db-writer/selects-none-queries||edit '1s/role: reader/role: front/'
db-reader/wrong-service-selector-db-reader-db-reader||edit '1s/queries/db-reader/; 1s/role: reader/&, primary: "yes"/'
db-reader/service-selector-queries||edit '1s/selector: {[^}]*}, //'
?service-selector/queries||edit '1s/selector: {[^}]*}, //'; object v1 Endpoints queries ''
db-reader/wrong-role-queries|Set role: reader in the selector of Service queries.|edit '1s/role: reader/role: writer/'
?service-role/ingest||service ingest 'role: reader' 9300; service api 'role: writer' 9300
?no-replicas/db-reader db-reader/no-replicas-queries|Set replicas: 2 in db-reader.|edit 's/2 # reader/0/'
db-reader/other-pods-queries||edit '1s/targetPort: http/targetPort: 9300/'; application 'app: db, role: reader, part: ui'
||application 'app: db, role: reader, part: ui'
db-reader/closed-port-queries|Set targetPort: 9300 in Service queries.|edit '1s/, targetPort: http//'
db-reader/closed-port-queries||edit '1s/targetPort: http/targetPort: api/'
db-reader/closed-port-queries|Set protocol: TCP in Service queries.|edit '1s/port: 80/&, protocol: UDP/'
?service-port/queries||edit '1s/ports: \[/&{name: other, port: 81}, /'
db-reader/unready-pods-queries|Set publishNotReadyAddresses: false in Service queries.|edit '1s/selector/publishNotReadyAddresses: true, &/'
db-reader/local-traffic-queries|Set internalTrafficPolicy: Cluster in|edit '1s/selector/internalTrafficPolicy: Local, &/'
?service-traffic/queries||edit '1s/selector/type: NodePort, externalTrafficPolicy: Local, &/'
||edit '1s/selector/type: LoadBalancer, externalTrafficPolicy: Local, &/'
db-reader/unknown-port-web|Set number: 80 in Ingress web.|ingress queries 'number: 9300'
db-reader/unknown-port-web|Set port: 80 in HTTPRoute web.|route 9300
?route/web||ingress querie 'number: 80'
||policy "policyTypes: [Egress], egress: [{to: [$own]}]"; policy "policyTypes: [Egress], egress: [{to: [{$system}], $dns}]" dns
||policy "ingress: [{from: [$own], ports: [{port: peer}, {port: 9200}]}, {from: [{namespaceSelector: {}}], ports: [{port: http}]}]"
db-reader/blocked-dns db-writer/blocked-dns|connect with their peers and with DNS|policy "policyTypes: [Egress], egress: [{to: [$own]}]"
db-reader/blocked-dns db-writer/blocked-dns||policy "policyTypes: [Egress], egress: [{to: [$own]}, {ports: [{port: 53}]}]"
db-reader/blocked-dns db-writer/blocked-dns||policy "policyTypes: [Egress], egress: [{to: [$own]}, {to: [{podSelector: {}}], $dns}]"
?network-policy/db-reader/dns ?network-policy/db-writer/dns||policy "policyTypes: [Egress], egress: [{to: [$own]}, {to: [{ipBlock: {cidr: 10.0.0.10/32}}], $dns}]"
?network-policy/db-reader/peers ?network-policy/db-writer/peers||policy 'ingress: [{from: [{ipBlock: {cidr: 0.0.0.0/0}}]}]'
?network-policy/db-reader/dns ?network-policy/db-writer/dns||policy "policyTypes: [Egress], egress: [{to: [$own]}, {to: [{ipBlock: {cidr: 0.0.0.0/0}}], $dns}]"
?blocked-clients/db-writer/np db-reader/blocked-clients||policy "ingress: [{from: [$own]}]"
?network-policy/db-reader/peers db-writer/networkpolicy-np-blocks-ingress-on-the-peer-port-so-the-pod|connect with their peers.|policy "ingress: [{from: [{podSelector: {matchLabels: {role: writer}}}]}, {ports: [{port: http}, {port: 9200}]}]"
?network-policy/db-reader/peers ?network-policy/db-writer/peers||policy 'ingress: [{from: [{namespaceSelector: {matchLabels: {team: data}}}]}]'
db-reader/no-cluster-dns db-writer/no-cluster-dns|Set dnsPolicy: ClusterFirst in|edit 's/^      containers/      dnsPolicy: Default\n&/'
?probe-route/db-reader/livenessProbe||probe 'livenessProbe: {httpGet: {path: /healthz?full, port: http}}'
?governing-service/db-reader db-reader/no-governing-service||edit '/name: db-reader-peers/d'
db-reader/seed-no-pod|Set ARC_CLUSTER_SEEDS=db-writer-0|edit '/# reader/s/db-writer-\([01]\)/db-\1/g'
?field/db-writer/ordinals.start db-reader/seed-no-pod db-writer/seed-no-pod||edit 's/3 # writer/3\n  ordinals: {start: 2}/'
||edit 's/db-writer-1\./db-writer-7./'
db-reader/readinessprobe-scheme|Set scheme: HTTP in|edit '/# reader/s/port: http/&, scheme: HTTPS/'
?field/db-reader/containers.node.readinessProbe.httpGet.host db-reader/readinessprobe-host|Remove host from the probes of db-reader.|edit '/# reader/s/port: http/&, host: localhost/'
?probe/db-reader/livenessProbe db-reader/livenessprobe-grpc||probe 'livenessProbe: {grpc: {port: 9300}}'
?probe-timing/db-reader/livenessProbe||probe 'livenessProbe: {tcpSocket: {port: http}, initialDelaySeconds: 60, failureThreshold: 1}'
?probe-timing/db-reader/startupProbe||probe 'startupProbe: {tcpSocket: {port: http}, periodSeconds: 1, failureThreshold: 2}'
||probe 'livenessProbe: {tcpSocket: {port: http}}'; autoscaler reader 2 5
?autoscaled-voters/db-writer||autoscaler writer 3 5
END
[ "$count" -gt 40 ] || fail "only $count rows were read"

for change in 's/role: reader/role: front/' 's/role: reader/role: raeder/' 's/queries/db-reader/; 1s/role: reader/role: front/' \
    's/role: reader/&, primary: "yes"/'; do
    title="a Service without pods moves no queries to the writers: $change"
    sed "1$change" sound.yaml >in.yaml
    run check in.yaml --only scale --seeds 1 --data 64KiB --ingest 1/min --no-fixes --json --out out
    expect 1 '' "$title"
    has out.txt 'clients send queries only to db-reader,'
    python3 -c 'import json, sys
sys.exit([each["workload"] for each in json.load(sys.stdin)["findings"]] != ["db-reader"])' <out.txt || fail "$title"
done

title="a baseline that lists the selector as not judged accepts it only if it could not list the finding"
jq '.findings = [] | .operations[].symptoms = [] | .not_judged += [{name: "service-selector/queries"}]' out.txt >present.json
jq 'del(.visible_definition)' present.json >migrated.json
for row in present:1 migrated:0; do
    run check in.yaml --only scale --no-fixes --baseline "${row%:*}.json" --out out
    expect "${row#*:}" '' "$title: $row"
done

title="the id of the finding accepts a selector that a controller may satisfy"
run check in.yaml --only scale --seeds 1 --data 64KiB --ingest 1/min --no-fixes --no-strict --out out \
    --accept start/cannot_start/db-reader/service-selector-queries
expect 0 '' "$title"
lacks out.txt 'matches nothing'

title="an autoscaler's minimum is judged by the limits of the declared replicas"
cp sound.yaml in.yaml
autoscaler reader 1 5
run check in.yaml --only rolling-restart --seeds 3 --data 64KiB --ingest 1/min --at-most no_reader=1s --json --out out
expect 1 '' "$title"
has out.txt '"rolling-restart/no_reader/db-reader"' 'Set minReplicas: 2 in the HorizontalPodAutoscaler of db-reader.'
run check in.yaml --only rolling-restart --seeds 3 --data 64KiB --ingest 1/min --no-fixes --out out
expect 1 '' "$title"

title="a workload without replicas declares the autoscaler's minimum"
edit '/2 # reader/d'
run check in.yaml --only rolling-restart --seeds 3 --data 64KiB --ingest 1/min --no-fixes --no-strict --out out
expect 0 '' "$title"
edit 's/minReplicas: 1/minReplicas: 4/'
run import-k8s in.yaml
has out.txt 'readers = 4'

# ---- A governing Service that lists only ready pods is named, and fails nothing by itself ----

sed '/name: db-writer-peers}/s/publishNotReadyAddresses: true, //' sound.yaml >in.yaml
title="unpublished addresses"
run import-k8s in.yaml
has err.txt 'Service db-writer-peers lacks publishNotReadyAddresses'
lacks err.txt 'Service db-reader-peers lacks'

# ---- Input errors ----

while IFS='|' read -r error input; do
    printf '%b' "$input" >in.yaml
    run check in.yaml
    expect 2 "$error" "$input"
done <<'END'
^in.yaml:3: .*indentation has a tab|kind: Service\nspec:\n\ttype: ClusterIP\n
^in.yaml:4: .*indentation has a tab|kind: Service\nspec:\n  type: ClusterIP\n  \tclusterIP: None\n
^in.yaml:3: .*no-break space .U.00A0|kind: Service\nspec:\n\0302\0240\0302\0240type: ClusterIP\n
^in.yaml:4: .*no-break space|kind: Service\nspec:\n  ports:\n\0302\0240 - 80\nstatus: {}\n
has no StatefulSet|kind: ConfigMap\ndata:\n  a: >\n    b\n    \tc\n
^in.yaml:1: .*helm template|kind: HelmRelease\n
^in.yaml:1: .*argocd app manifests|kind: Application\n
^in.yaml:1: .*kubectl kustomize|kind: Kustomization\n
END

finish
