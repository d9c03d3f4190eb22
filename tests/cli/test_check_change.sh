#!/bin/sh
# replisim check --from judges a change. No check takes the best case, or calls a certain failure "not judged".
# usage: test_check_change.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

cat >old.yaml <<'END'
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {secret: hunter2}}
--- {apiVersion: v1, kind: Service, metadata: {name: peers}, spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: db}}}
--- {apiVersion: v1, kind: Service, metadata: {name: api}, spec: {selector: {app: db, chart: v1}, ports: [{port: 80, targetPort: http}]}}
--- {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: one}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: db}}}}
--- {apiVersion: example.com/v1, kind: Backup, metadata: {name: b}, spec: {selector: {app: db}, mode: copy}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: main}
spec:
  serviceName: peers
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  template:
    metadata:
      labels: {app: db, chart: v1}
    spec:
      containers:
      - name: arc
        image: basekick/arc:26.09.4
        command: [sh, -c, "case $POD in *-0) export ARC_CLUSTER_RAFT_BOOTSTRAP=true ;; esac; exec ./arc"]
        ports: [{containerPort: 8000, name: http}]
        readinessProbe: {httpGet: {path: /ready, port: 8000}}
        volumeMounts: [{name: data, mountPath: /app/data}]
        env:
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: ARC_CLUSTER_SHARED_SECRET, valueFrom: {secretKeyRef: {name: db, key: secret}}}
        - {name: ARC_LICENSE_KEY, value: hunter2}
        - {name: ARC_CLUSTER_ENABLED, value: "true"}
        - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "true"}
        - {name: ARC_CLUSTER_ROLE, value: writer}
        - {name: ARC_INGEST_MAX_BUFFER_AGE_MS, value: "5000"}
        - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD).peers:9100"}
        - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD).peers:9200"}
        - {name: ARC_CLUSTER_SEEDS, value: "peers:9100"}
END

edit() { sed -i "$1" new.yaml; }
entry() { echo "        - {name: $1}" >>new.yaml; }
variable() { entry "ARC_$1, value: '$2'"; }
pod() { edit "s|^      containers:|      $1\n&|"; }
object() { echo "--- {apiVersion: $1, kind: $2, metadata: {name: $3}, spec: {$4}}" >>new.yaml; }
spread() { pod "topologySpreadConstraints: [{maxSkew: $1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: $2}}}]"; }
job() { object batch/v1 CronJob j 'jobTemplate: {spec: {template: {metadata: {labels: {app: db}}, spec: {containers: [{name: c, image: c}]}}}}'; }

# try OPTION...: reads rows with an exit code, a pattern for the output, and the change to old.yaml. In a
# pattern, # stands for the digest of a name.
try()
{
    while IFS='@' read -r wanted pattern change; do
        cp old.yaml new.yaml
        eval "$change"
        run check new.yaml --data 64KiB --writes 1/s --seeds 1 --no-fixes --jobs 1 --out out --verbose "$@"
        expect "$wanted" '' "$change"
        cat out.txt err.txt | tr -s ' \n' ' ' | sed 's/@[0-9a-f]\{8\}/#/g' | grep -Eq -- "$pattern" ||
            fail "$change: no '$pattern' in $(cat out.txt)"
        ! grep -rq hunter out.txt err.txt out || fail "$change: a secret is shown"
    done
}

try --from old.yaml --strict --only node-drain,delete-all <<'END'
0@affects nothing that is simulated\. == What@:
0@no effect .*LOG_LEVEL.*Restarts the pods of main@variable LOG_LEVEL debug
0@affects nothing@variable CLUSTER_RAFT_DATA_DIR /app/data/raft; variable SERVER_PORT 8000
0@affects nothing@edit 's/peers:9200/peers.default.svc.cluster.local:9200/'
0@Seconds set to 50.*upgrade.*node drain.*\(before\)@pod 'terminationGracePeriodSeconds: 50'
1@undo StatefulSet main: [^ ]*storage changed from 1Gi to 2Gi \(new.yaml:15\) advice@edit 's/1Gi/2Gi/; s/mode: copy/mode: move/'
1@shared secret of main changes.*undo Secret db: stringData.secret changed@edit '1s/hunter2/hunter3/'
1@undo [^(]*initialDelaySeconds.*accept [^ ]*delete-all/no_reader@edit 's/readinessProbe: {/&initialDelaySeconds: 300, /'
1@reject each other@variable CLUSTER_CLUSTER_NAME other
1@new, empty volume claims@edit 's/name: main/name: next/'
1@volume of main changes@edit 's|mountPath: /app/data|&, subPath: new|'
1@Raft directory of main changes@variable CLUSTER_RAFT_DATA_DIR /app/data/new
1@Service api has no endpoint@edit 's/chart: v1/chart: v2/'
1@new Service does not fit the old pods@edit 's/: http}/: web}/'
1@lack a safeguard.*undo PodDisruptionBudget one removed@edit '/PodDisruptionBudget/d'
1@accept object/Backup/b# @edit 's/mode: copy/mode: move/'
1@accept change/Service/api# @edit 's/port: 80,/port: 81,/'
1@Secret db is removed, but StatefulSet main still needs it.*undo Secret db removed.*accept upgrade/cannot_start/Secret/db# @edit 1d
1@accept change/main/ARC_CLUSTER_NODE_ID# @variable CLUSTER_NODE_ID 'new-$(POD)'
1@accept change/main/wal.directory# @variable WAL_DIRECTORY /app/data/new
1@make delete-all get stuck@edit 's/(POD).peers:9200/(IP):9200/'
1@make delete-all lose data@variable CLUSTER_RAFT_DATA_DIR /tmp/raft
1@make node-drain get stuck.*CronJob j@job
1@make node-drain get stuck.*CronJob j@job; edit 's/maxUnavailable: 1/minAvailable: 50%/'
1@1 finding in your.*Set ARC_LICENSE_KEY@edit /LICENSE/d
1@1 finding in your.*not on the image@edit 's|\./arc|arc|'
1@1 finding in your.*such as 1GB@variable SERVER_MAX_PAYLOAD_SIZE 2Gi
1@starts empty@edit 's|status.podIP|metadata.uid|; s|mountPath: /app/data|&, subPathExpr: $(IP)|'
1@has no key secret@edit 1d; object external-secrets.io/v1 ExternalSecret db 'data: [{secretKey: other}]'
1@REVIEW.*accept unknown-field/main/@pod 'fieldOfNextYear: 1'
1@REVIEW.*accept object/LimitRange@pod 'resources: {requests: {cpu: 1}}'; object v1 LimitRange l 'limits: [{type: Pod, min: {cpu: 100m}}]'
1@Kubernetes 1.34 refuses@entry 'TOKEN=hunter2'
1@\(hidden\)@entry 'TOKEN, value: a,hunter2'
1@\(hidden\)@edit '1s/hunter2/&, "a=hunter2": b/'
0@affects nothing@entry 'ARC_LOG_LEVEL, value: a'; edit '1iPulled: example.com/arc:1\nDigest: sha256:0'
1@accept change/Secret/db# @edit '1s/hunter2/"ENC[AES256_GCM,data:a]"/'
1@accept change/Backup/b/removed# @edit /Backup/d
1@accept change/main# @edit 's|basekick/|mirror.example.com/&|'
1@accept change/Service/api# @edit '3s/selector/clusterIP: 10.0.0.9, &/'
0@affects nothing@pod 'affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: db}}}}]}}'
1@accept [^ ]*main@pod 'affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]}}}'
0@affects nothing@edit 's/^  selector: {/&matchExpressions: [], /'
1@refuses to change spec.volumeClaimTemplates@edit 's/accessModes/volumeAttributesClassName: fast, &/'
1@wrong|must be|not a@edit 's/secretKeyRef: {[^}]*}/secretKeyRef: 5/'
2@Docker Compose@echo 'services: {arc: {image: arc}}' >new.yaml
END

# base EDIT: makes that edit a part of the old manifests, in base.yaml.
base() { cp old.yaml new.yaml && eval "$1" && cp new.yaml base.yaml; }
forced() { edit 's|{name: main|&, annotations: {argocd.argoproj.io/sync-options: Force=true}|'; }
frozen() { edit '1s/stringData: {/immutable: true, &other: a, /'; }
mounted()
{
    pod 'volumes: [{name: mail, configMap: {name: mail}}]'
    echo '--- {apiVersion: v1, kind: ConfigMap, metadata: {name: mail}, data: {transport: hunter2}}' >>new.yaml
}
scaled() { object autoscaling/v2 HorizontalPodAutoscaler h 'scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: main}, minReplicas: 3, maxReplicas: 3'; }
try --from base.yaml --strict --only pod-crash <<'END'
0@affects nothing@base forced
0@holds back pods of main@base "edit 's/^  replicas/  updateStrategy: {rollingUpdate: {partition: 2}}\n&/'"; variable LOG_LEVEL debug
1@accept field/main/metadata.annotations@base forced; variable LOG_LEVEL debug
1@accept change/Kustomization/k# @base "object kustomize.toolkit.fluxcd.io/v1 Kustomization k 'path: a'"; edit 's/path: a/path: b/'
1@accept change/CustomResourceDefinition/d/removed# @base "object apiextensions.k8s.io/v1 CustomResourceDefinition d 'names: {kind: Backup}'"; edit '$d'
1@accept change/Namespace/n# @base "object v1 Namespace '\"n\", labels: {team: a}' ''"; edit 's/team: a/team: b/'
1@accept change/ExternalSecret/db# @base :; object external-secrets.io/v1 ExternalSecret db 'data: [{secretKey: secret}]'
1@accept change/NetworkPolicy/p# @base :; object networking.k8s.io/v1 NetworkPolicy p 'podSelector: {}, ingress: [{from: [{podSelector: {}}]}]'
1@accept change/main/ARC_AUTH_DB_PATH#,change/main/GOMEMLIMIT# @base :; variable AUTH_DB_PATH /tmp/a; entry 'GOMEMLIMIT, value: 6GB'
0@affects nothing@base :; variable DATABASE_MEMORY_LIMIT 8GB; entry 'GOMEMLIMIT, value: 6GiB'
1@accept change/main/ARC_LICENSE_KEY# @base :; edit 's/value: hunter2/value: hunter3/'
1@data.transport is changed@base mounted; edit '$s/hunter2/hunter3/'
1@The object is immutable@base frozen; edit 's/other: a/other: b/'
1@spec.replicas is removed@base scaled; edit '/^  replicas/d'
1@judged alone.*base.yaml.*accept .*change/rollout@echo '{' >base.yaml
2@base.yaml@rm base.yaml
1@refuse each other, so stop all pods@base "edit s/26.09.4/26.05.1/"; edit s/26.05.1/26.06.1/
END
sidecar()
{
    echo "      - {name: log, image: 'example.com/${2:-shipper}:1.0', args: [a], resources: {limits: {memory: 64Mi}}, volumeMounts: [{name: $1, mountPath: /m}]}" >>new.yaml
    mounted
}
# ingress NAME HOST
ingress()
{
    object networking.k8s.io/v1 Ingress "$1, annotations: {nginx.ingress.kubernetes.io/auth-secret: users, nginx.ingress.kubernetes.io/auth-url: 'http://login:1'}" \
        "rules: [{host: $2, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: api, port: {number: 80}}}}]}}]"
}
client()
{
    object networking.k8s.io/v1 NetworkPolicy p 'podSelector: {matchLabels: {app: db}}, ingress: [{from: [{podSelector: {matchLabels: {app: db}}}, {podSelector: {matchLabels: {client: db}}}]}]'
    object apps/v1 Deployment agent 'selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a, client: db, team: a}}, spec: {containers: [{name: a, image: a}]}}'
}
try --from base.yaml --strict --only pod-crash <<'END'
0@Pause writes.*sidecar is assumed to start@base 'sidecar mail'; edit 's/:1.0/:1.1/; s/64Mi/1Gi/; s/\[a\]/[b]/'
0@sidecar is assumed to start@base 'sidecar mail'; edit '$s/hunter2/hunter3/'
1@accept sidecar/main/log# @base 'sidecar mail'; edit 's/:1.0/:1.1/; s/64Mi/8Mi/'
1@accept sidecar/main/log# @base 'sidecar mail'; edit 's/shipper:1.0/other:1.1/'
1@accept sidecar/main/log# @base 'sidecar data'; edit 's/:1.0/:1.1/'
1@accept sidecar/main/log# @base 'sidecar mail envoy'; edit 's/:1.0/:1.1/'
1@accept sidecar/main/log# @base :; sidecar mail
1@accept sidecar/main/log# @base 'sidecar mail'; edit 's/args: .a./command: [sh]/'
1@accept sidecar/main/log# @base "sidecar mail; edit 's/args:/command: [sh, -c], &/; s/.a]/[ship]/'"; edit 's/.ship]/[\"ship \&\"]/'
1@tolerations@base :; pod 'tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 0}]'
1@httpGet.path changed@base :; edit 's|path: /ready|&z?token=hunter2|; s|path: \([^,]*\),|path: "\1",|'
0@sidecar is assumed to start@base 'sidecar mail'; edit 's/{name: mail}/{name: post}/'
1@accept sidecar/main/log# @base 'sidecar mail'; edit 's/64Mi/512Gi/'
0@sidecar is assumed to start@base "sidecar mail; edit 's/limits:/requests: {memory: 1Mi}, &/'"; edit 's/64Mi/4Gi/'
1@accept change/Secret/users/removed# @base "ingress i a; object v1 Secret users ''"; edit '$d'
1@accept change/Service/login/removed# @base "ingress i a; object v1 Service login 'ports: [{port: 1}]'"; edit '$d'
1@accept change/Ingress/j# @base 'ingress i a'; ingress j a
0@affects nothing@base 'ingress i a'; ingress j b
1@accept change/Deployment/agent# @base client; edit '$s/client: db/client: none/'
0@affects nothing@base client; edit '$s/team: a/team: b/'
1@accept change/Service/api# @base "sidecar mail; edit 's/args:/ports: [{containerPort: 9187}], &/'"; edit 's/targetPort: http/targetPort: 9187/'
1@accept change/Service/api# @base :; edit 's/targetPort: http/targetPort: 9100/'
0@affects nothing@base 'sidecar mail'; edit 's/targetPort: http/targetPort: 8000/'
END
limit() { edit "s/^        ports:/        resources: {requests: {cpu: 100m}, limits: {$1}}\n&/"; }
scratch_volume() { pod 'volumes: [{name: tmp, emptyDir: {sizeLimit: 8Gi}}]'; }
toml()
{
    pod 'volumes: [{name: toml, configMap: {name: toml}}]'
    edit 's|volumeMounts: \[|&{name: toml, mountPath: /app/arc.toml, subPath: arc.toml}, |'
    printf '%s\n' '--- {apiVersion: v1, kind: ConfigMap, metadata: {name: toml}, data: {arc.toml: "[query]\ntimeout = 600"}}' >>new.yaml
}
owner() { pod 'initContainers: [{name: i, image: busybox, securityContext: {runAsUser: 0}, command: [chown, "1000", /d], volumeMounts: [{name: data, mountPath: /d}]}]'; }
deployer() { object kustomize.toolkit.fluxcd.io/v1 Kustomization k 'path: a, timeout: 10m'; }
try --from base.yaml --strict --only pod-crash <<'END'
1@accept change/main/memory# @base "limit 'memory: 16Gi'"; edit s/16Gi/11Gi/
0@^PASS@base "limit 'memory: 16Gi, cpu: 4'"; edit 's/16Gi, cpu: 4/12Gi, cpu: 8/'
1@accept change/main/cpu# @base "limit 'cpu: 900m'"; edit s/900m/600m/
1@accept change/main/cpu#,change/main/requests.cpu# @base "pod 'resources: {limits: {cpu: 8}}'"; limit 'cpu: 2'
1@accept change/main/memory# @base :; limit 'memory: 1Gi'
1@accept field/main/[^ ,]*memory# @base "limit 'memory: 16Gi'"; edit s/16Gi/512Mi/
0@^PASS@base :; limit 'memory: 4Gi, cpu: 2'
0@^PASS@base "limit 'memory: 16Gi'; edit 's/100m/&, memory: 4Gi/'"; edit 's/, limits: {[^}]*}//'
1@accept change/main/requests.cpu#,change/main/requests.memory# @base "limit 'memory: 16Gi'"; edit '/resources: {requests: {cpu/d'
1@accept change/main/requests.cpu# @base "limit 'cpu: 4'"; edit s/100m/70m/
1@accept change/main/requests.memory# @base "limit 'memory: 16Gi'"; edit 's/100m/&, memory: 64Mi/'
0@^PASS@base "limit 'memory: 16Gi'"; edit 's/100m/80m, memory: 12Gi/'
1@accept change/main/GOGC# @base :; entry 'GOGC, value: "off"'
1@accept change/main/GOGC# @base :; entry 'GOGC, value: "-1"'
1@accept change/main/GOGC# @base "entry 'GOGC, value: \"off\"'; entry 'GOMEMLIMIT, value: 6GiB'"; edit '$d'
0@^PASS@base :; entry 'GOGC, value: "200"'
0@^PASS@base "entry 'GOGC, value: \"off\"'"; edit '$d'
1@accept change/main/tmp.sizeLimit# @base scratch_volume; edit s/8Gi/1Gi/
1@accept sidecar/main/log# @base "sidecar mail; edit 's/memory: 64Mi/cpu: 900m/'"; edit s/900m/10m/
1@accept change/main/ARC_QUERY_TIMEOUT# @base :; variable QUERY_TIMEOUT 1
0@^PASS@base :; variable QUERY_TIMEOUT 240; variable COMPACTION_CYCLE_TIMEOUT 1h; variable DATABASE_THREAD_COUNT 4
0@^PASS@base 'variable QUERY_TIMEOUT 600'; edit s/600/0/
1@accept change/main/ARC_QUERY_TIMEOUT# @base 'variable QUERY_TIMEOUT 0'; edit '$d'
1@accept change/main/ARC_QUERY_TIMEOUT# @base toml; edit s/600/400/
1@accept change/main/ARC_COMPACTION_CYCLE_TIMEOUT# @base :; variable COMPACTION_CYCLE_TIMEOUT 90s
1@accept setting/main/ARC_SERVER_READ_TIMEOUT# @base :; variable SERVER_READ_TIMEOUT 1
1@accept change/main/ARC_DATABASE_MEMORY_LIMIT# @base 'variable DATABASE_MEMORY_LIMIT 16GB'; edit s/16GB/2GB/
1@accept change/main/ARC_DATABASE_MEMORY_LIMIT# @base :; variable DATABASE_MEMORY_LIMIT 1MB
1@accept change/Kustomization/k# @base deployer; edit s/10m/5s/
0@^PASS@base deployer; edit s/10m/1h/
1@accept change/Service/api# @base :; edit '3s|name: api|&, annotations: {haproxy.org/timeout-server: 1s}|'
1@accept change/main/user# @base "pod 'securityContext: {runAsUser: 0}'"; edit 's/runAsUser: 0/runAsUser: 1000/'; owner
1@accept change/main/user# @base "pod 'securityContext: {runAsUser: 0}'"; edit 's/^ *securityContext: {runAsUser: 0/&, fsGroup: 1/; s/image: base.*/&\n        securityContext: {runAsUser: 1000}/'; owner
0@^PASS@base :; pod 'securityContext: {runAsUser: 1000}'; owner
1@^FAIL Service api selects no pod; 1 finding.*accept [^ ,]*selector-api# @base :; edit '3s/selector: {[^}]*}, //'
1@^FAIL.*Service peers selects no pod@base :; edit '2s/selector: {[^}]*}/selector: {}/'
END
# probe KIND FIELDS
probe() { edit "s|^        ports:|        $1Probe: {httpGet: {path: /health, port: 8000}, $2}\n&|"; }
patient() { probe startup 'failureThreshold: 31, periodSeconds: 10'; probe liveness 'initialDelaySeconds: 30'; }
try --from base.yaml --only pod-crash --fail-fast <<'END'
1@allow 50 s for a start, instead of 300 s.*accept change/main/start-time# @base patient; edit /startupProbe/d
1@allow 200 s for a start@base patient; edit 's/Threshold: 31/Threshold: 21/'
1@allow 150 s for a start@base patient; edit 's/periodSeconds: 10/periodSeconds: 5/'
1@allow 20 s for a start, instead of 50 s@base "probe liveness 'initialDelaySeconds: 30'"; edit 's/, initialDelaySeconds: 30//'
1@allow 50 s for a start, instead of no limit@base :; probe liveness 'initialDelaySeconds: 30'
1@allow 20 s for a start, instead of 620 s@base "probe liveness 'initialDelaySeconds: 600'"; probe startup 'periodSeconds: 10'
0@^PASS@base patient; edit 's/Threshold: 31/Threshold: 25/; s/, initialDelaySeconds: 30//'
0@^PASS@base :; patient
END
# An edit that an option overrides needs a review.
age_in_toml() { toml; edit '/BUFFER_AGE/d; s/.query.*= 600/[ingest]\\nmax_buffer_age_ms = 5000/'; }
age_in_map()
{
    edit '/BUFFER_AGE/d; s/^        ports:/        envFrom: [{configMapRef: {name: env}}]\n&/'
    echo '--- {apiVersion: v1, kind: ConfigMap, metadata: {name: env}, data: {ARC_INGEST_MAX_BUFFER_AGE_MS: "5000"}}' >>new.yaml
}
try --from base.yaml --only pod-crash --config ingest.max_buffer_age_ms=5000 --config server.shutdown_timeout=20 <<'END'
1@--config ingest.max_buffer_age_ms overrides.*accept change/main/ARC_INGEST_MAX_BUFFER_AGE_MS# @base :; edit s/5000/60000/
1@--config ingest.max_buffer_age_ms overrides@base :; edit /BUFFER_AGE/d
1@--config ingest.max_buffer_age_ms overrides@base age_in_map; edit s/5000/60000/
1@--config ingest.max_buffer_age_ms overrides@base age_in_toml; edit s/5000/60000/
1@--config ingest.max_buffer_age_ms overrides@base 'edit /BUFFER_AGE/d'; toml
1@--config server.shutdown_timeout overrides@base :; variable SERVER_SHUTDOWN_TIMEOUT 28
0@affects nothing@base age_in_map; edit '$s/ data: {/&ARC_LOG_LEVEL: debug, /'
0@affects nothing@base age_in_toml; edit '/name: IP/a\        - {name: ARC_INGEST_MAX_BUFFER_AGE_MS, value: "5000"}'
END
printf '[ingest]\nmax_buffer_age_ms = 5000\n[query]\ntimeout = 600\n' >image.toml
try --from base.yaml --only pod-crash --config image.toml <<'END'
1@--config image.toml overrides@base age_in_toml; edit s/5000/60000/
1@ARC_QUERY_TIMEOUT, but --config image.toml overrides@base toml; edit s/600/5/
1@arc.toml, but --config image.toml overrides@base :; toml
0@affects nothing@base toml; edit 's/= 600/&\\n[log]\\nlevel = 1/; /name: IP/a\        - {name: ARC_LOG_LEVEL, value: debug}'
END
try --from base.yaml --only pod-crash --role main=writer --cache 4GiB --volumes network --release 26.09.4 <<'END'
1@--role overrides@base :; edit 's/value: writer/value: reader/'
1@--cache overrides@base "limit 'memory: 4Gi'"; edit s/4Gi/3Gi/
1@--volumes overrides@base :; object v1 PersistentVolumeClaim data-main-0 'storageClassName: local-path, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}'
1@--release overrides@base 'edit s/26.09.4/26.09.2/'; edit s/26.09.2/26.09.4/
0@affects nothing@base "limit 'memory: 16Gi'; edit s/26.09.4/26.09.2/"; edit s/16Gi/14Gi/
END
try --from base.yaml --only pod-crash --to-release 26.09.4 --fail-fast <<'END'
1@--to-release overrides@base 'edit s/26.09.4/26.09.3/'; edit s/26.09.3/27.01.1/
END
# policy INGRESS [EGRESS [SELECTOR]]
policy()
{
    selector='matchLabels: {app: db}'
    object networking.k8s.io/v1 NetworkPolicy p "podSelector: {${3-$selector}}, ingress: [$1]${2:+, egress: [$2]}"
}
# shellcheck disable=SC2034 # The rows use these through eval.
{
    own='[{podSelector: {matchLabels: {app: db}}}]'
    peers="{from: $own, ports: [{port: 9100}, {port: 9200}]}"
    inbound="$peers, {ports: [{port: http}]}"
    dns='{ports: [{port: 53, protocol: UDP}]}'
    https='{to: [{ipBlock: {cidr: 0.0.0.0/0}}], ports: [{port: 443}]}'
}
try --from base.yaml --strict --only pod-crash <<'END'
0@^PASS@base :; policy "$inbound"
0@^PASS@base :; policy "$inbound" "{to: $own}, $dns, $https"
0@^PASS@base "policy '{}'"; edit '$d'; policy "$inbound"
1@blocks ingress on the Raft port@base :; policy "{ports: [{port: 8000}, {port: 9100}]}"
1@change/NetworkPolicy/p@base 'policy "$peers, {from: [], ports: [{port: http}]}"'; edit 's/from: ..,/from: [{namespaceSelector: {}}],/'
1@change/main/ARC_CLUSTER_FAILOVER_ENABLED@base 'variable CLUSTER_FAILOVER_ENABLED true'; edit /FAILOVER/d
1@change/main/ARC_AUTH_ENABLED@base :; variable AUTH_ENABLED false
1@change/main/ARC_AUTH_ENABLED@base 'variable AUTH_ENABLED false'; edit /AUTH_ENABLED/d
0@^PASS@base :; variable AUTH_ENABLED true
1@admits no clients@base :; policy "$peers"
1@change/NetworkPolicy/p@base :; policy "$peers, {from: [{namespaceSelector: {}}], ports: [{port: 8000}]}"
1@change/NetworkPolicy/p@base "edit 's/ports: .{containerPort/&: 9187}, {containerPort/'"; policy "$inbound"
1@change/NetworkPolicy/p@base 'sidecar mail'; policy "$inbound"
1@change/NetworkPolicy/p@base :; policy "$inbound" '' ''
1@change/NetworkPolicy/p@base "client; edit /NetworkPolicy/d"; policy "$inbound" '' 'matchExpressions: [{key: app, operator: Exists}]'
1@blocks egress to DNS@base :; policy "$inbound" "{to: $own}, $https"
1@network-policy/main/license@base :; policy "$inbound" "{to: $own}, $dns"
1@change/NetworkPolicy/p@base :; policy "$inbound" "{to: $own}, $dns, {to: [{ipBlock: {cidr: 10.0.0.0/8}}]}"
1@change/NetworkPolicy/p@base :; policy "$inbound" "{to: $own, ports: [{port: 9100}, {port: 9200}]}, $dns, $https"
1@change/NetworkPolicy/p@base 'variable STORAGE_S3_ENDPOINT minio:9000'; policy "$inbound" "{to: $own}, $dns, $https"
END
try --from base.yaml --strict --only pod-crash --fail-fast <<'END'
1@accept change/main# @base 'edit s/26.09.4/26.09.3/'; edit 's|basekick/arc:26.09.3|basekik/arc:26.09.4|'
1@accept change/main# @base 'edit s/26.09.4/26.09.3/'; edit 's|26.09.3|26.09.4-arm64|'
END
try --from base.yaml --no-strict --only pod-crash <<'END'
1@ConfigMap mail is removed@base mounted; edit '$s/name: mail/name: post/'
0@affects nothing@base mounted; edit 's/name: mail/name: post/g'
0@^PASS@base "mounted; edit 's/configMap: {/&optional: true, /'"; edit '$d'
1@ServiceAccount s is removed@base "pod 'serviceAccountName: s'; object v1 ServiceAccount s ''"; edit '$d'
1@Secret pull is removed, but ServiceAccount s@base "pod 'serviceAccountName: s'; object v1 ServiceAccount s ''; edit 's/spec: {}/imagePullSecrets: [{name: pull}]/'; object v1 Secret pull ''"; edit '$d'
1@Service api is removed, but Ingress i@base "object networking.k8s.io/v1 Ingress i 'defaultBackend: {service: {name: api}}'"; edit 3d
END
try --from old.yaml --strict --only pod-crash --accept change/Backup/b <<'END'
1@To accept the removal, name change/Backup/b/removed@edit /Backup/d
END
try --from old.yaml --only pod-crash --light --measurements 2 <<'END'
0@Apart from the rollout, the operations had at most 64.0 KiB, 1 measurement@pod 'terminationGracePeriodSeconds: 50'
END
mv out/check.json light.json
try --baseline light.json <<'END'
2@had less than the true load@:
END
try --light <<'END'
2@needs --from@:
END
try --from old.yaml --strict --only upgrade --accept upgrade/refused/main --fail-fast <<'END'
0@1 finding accepted.*What --accept accepts.*--cascade=orphan@edit 's/1Gi/2Gi/'
0@its harm are unknown@edit 's/1Gi/2Gi/'; pod 'terminationGracePeriodSeconds: 50'
1@Service api has no endpoint@edit 's/1Gi/2Gi/; s/chart: v1/chart: v2/'
END

# These checks are stopped before any run.
try --only node-loss --budget 1us --no-strict <<'END'
3@--cache 2048MiB@edit 's/^        ports:/        resources: {limits: {memory: 2Gi}}\n&/'
1@volumes of main hold 1.00 KiB@object v1 PersistentVolumeClaim data-main-1 'accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Ki}}'
3@autoscaled-voters@scaled; edit 's/replicas: 3/replicas: 5/; s/maxReplicas: 3/maxReplicas: 5/'
3@compaction is switched off@variable CLUSTER_FAILOVER_ENABLED true; variable COMPACTION_HOURLY_ENABLED false; variable COMPACTION_DAILY_ENABLED false
3@files, so they are deleted with the container@variable STORAGE_LOCAL_PATH /app/data-arc/files
3@suggests local volumes@edit 's/accessModes/storageClassName: gp3, &/'; object v1 PersistentVolumeClaim data-main-0 'storageClassName: local-path, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}'
1@ResourceQuota q@edit 's/^        ports:/        resources: {requests: {memory: 2Gi}}\n&/'; pod 'initContainers: [{name: s, image: s, restartPolicy: Always, resources: {requests: {memory: 1Gi}}}]'; object v1 ResourceQuota q 'hard: {requests.memory: 8Gi}'
1@cluster.role is not writer@sed 's/value: "*reader"*}/value: raeder}/' "$sources/tests/data/check/sound-writer-and-readers.yaml" >new.yaml
3@several-compactors@sed -n '6,$p' old.yaml | sed 's/name: main/name: merge/; s/value: writer/value: compactor/; s/, chart: v1//; /command/d' >>new.yaml
END
base "edit '/PodDisruptionBudget/d; s/replicas: 3/replicas: 1/'"
sed /PodDisruptionBudget/d old.yaml >new.yaml
run check new.yaml --from base.yaml --budget 1us --out out
! grep -q safeguard out.txt || fail "more replicas lose a safeguard: $(cat out.txt)"
base "object policy/v1 PodDisruptionBudget two 'minAvailable: 1, selector: {}'"
run check old.yaml --budget 1us --out out --to new.yaml
grep -q several-budgets out/check.json || fail "--to omits what the new manifests are certain to fail"
for volumes in local network; do
    run check old.yaml --data 64KiB --writes 1/s --seeds 1 --no-fixes --only node-loss --volumes $volumes --out $volumes
done
grep -q outlive out.txt || fail "the fate of the claims is not stated: $(cat out.txt)"
run check old.yaml --only node-loss --baseline local/check.json --out inherited
[ "$(grep -l 'pinned = true' local/*.lua network/*.lua inherited/*.lua | xargs dirname | xargs)" = 'local inherited' ] ||
    fail "--volumes does not decide which claims are local"

try --from old.yaml --to old.yaml <<'END'
2@cannot be combined@:
END
try --from old.yaml --only upgrade --at-most no_writer=1h --at-most incomplete=1h --at-most no_leader=1h <<'END'
0@one-way.*no way back\. Defects that it fixes: @edit 's/26.09.4/27.01.1/'
END
try --from old.yaml --only pod-crash <<'END'
1@in your manifests.*ELECTION.*Undo that change.*with the old manifests@variable CLUSTER_RAFT_ELECTION_TIMEOUT 30000; variable CLUSTER_RAFT_HEARTBEAT_TIMEOUT 30000
END

# Adding a pod fails if a setting would prevent the harm of its rollout.
cp "$sources/tests/data/check/arc-no-query-gate.yaml" base.yaml
sed 's/replicas: 2/replicas: 3/' base.yaml >new.yaml
run check new.yaml --from base.yaml --data 20GiB --file-size 200MiB --ingest 4MiB/s --writes 1/s --seeds 1 --only upgrade --fail-on manifests --jobs 1 --out out
expect 1 '' "a new reader without the query gate"
grep -q QUERY_GATE out.txt || fail "the setting is not named: $(cat out.txt)"
sed 's/"5000"/"1000"/' old.yaml >new.yaml
run check new.yaml --from old.yaml --data 300MiB --writes 5/s --seeds 1 --only partition --no-fixes --jobs 1 --out out
expect 0 '' "the same rows in more files"
{ cat base.yaml && awk -v RS='---\n' '/metadata: .name: arc-reader/ { printf "---\n%s", $0 }' base.yaml |
    sed 's/reader/compactor/g; s/replicas: 2/replicas: 1/'; } >new.yaml
run check new.yaml --from base.yaml --data 200MiB --writes 1/s --seeds 6 --only scale --no-fixes --jobs 1 --out out
expect 0 '' "the same harm on another pod"
grep -q scale/stuck/arc-compactor out/check.json || fail "the new pod does not show the harm: $(cat out.txt)"

sed -e 's/GracePeriodSeconds: 45/GracePeriodSeconds: 20/; s/MAX_STALENESS, value: "5m"/SHUTDOWN_TIMEOUT, value: 2m/' \
    -e 's/^\( *\)livenessProbe/\1lifecycle: {preStop: {sleep: {seconds: 19}}}\n&/' \
    "$sources/tests/data/check/sound-three-writers.yaml" >new.yaml
run check new.yaml --data 20MiB --only rolling-restart --seeds 1 --jobs 1 --out out
grep -q terminationGracePeriodSeconds out.txt || fail "a short grace period gets no advice: $(cat out.txt)"
! grep SHUTDOWN_TIMEOUT= out.txt || fail "a duration in minutes counts as unset"

try --only zone-loss --no-strict --at-most lost=9 --at-most unregistered=9 --at-most incomplete=1h <<'END'
0@zone loss ok@edit /Backup/d; spread 1 db
0@zone loss open.*shared-zone/main could overturn.*2 pods of main may run in one zone@edit /Backup/d; spread 2 db
0@shared-zone/main@spread 1 db; job
0@\(app=bd\) matches no pod@spread 1 bd
0@zone loss@spread 1 db; entry 'ARC_WAL_SYNC_MODE, valueFrom: {secretKeyRef: {name: db, key: secret}}'
END
try --only node-drain --no-strict <<'END'
1@cause 2 PodDisruptionBudgets select@object policy/v1 PodDisruptionBudget two 'minAvailable: 1, selector: {}'
END

run check old.yaml --data 64KiB --writes 1/s --seeds 1 --no-fixes --only rolling-restart --out known
try --baseline known/check.json --strict --only rolling-restart <<'END'
0@in the baseline@edit 's/name: main/name: next/'
1@accept object/Backup/b# @edit 's/mode: copy/mode: move/'
1@lost/main is new@variable RECONCILIATION_ENABLED true; variable RECONCILIATION_MANIFEST_ONLY_DRY_RUN false
END

# The scripts pass through what kustomize would refuse, and remove the quotes of a port.
command -v kubectl >/dev/null || { finish; echo "SKIPPED: no kubectl"; exit 77; }
sed 's/port: 8000}}/port: "8000"}}/; s/^apiVersion/# Source: db.yaml\n&/' old.yaml >new.yaml
object v1 ServiceAccount twice ''
object v1 ServiceAccount twice ''
echo '--- {apiVersion: v1, kind: Service, metadata: 1}' >>new.yaml
run check new.yaml --data 64KiB --ingest 1/min --seeds 1 --only partition --at-most unregistered=9 --jobs 1 --out out
for script in try-fixes post-renderer; do
    KUBECONFIG=/dev/null sh "out/$script.sh" <new.yaml >fixed.yaml || fail "$script.sh fails"
    [ "$(grep -c 'name: twice\| port: 8000$' fixed.yaml)" -eq 3 ] || fail "$script.sh: $(cat fixed.yaml)"
done
finish
