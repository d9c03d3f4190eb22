# Arc with many mistakes. Each workload has other ones.
apiVersion: v1
kind: Service
metadata: {name: arc-writer, namespace: db}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: arc-writer}
---
apiVersion: v1
kind: Service
metadata: {name: arc-probes, namespace: db}
spec:
  clusterIP: None
  selector: {app: arc-probe}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: arc-common, namespace: db}
data:
  ARC_LICENSE_KEY: placeholder
  ARC_CLUSTER_ENABLED: "true"
  ARC_CLUSTER_ROLE: reader
  ARC_CLUSTER_SHARED_SECRET: placeholder
  ARC_CLUSTER_REPLICATION_ENABLED: "true"
---
apiVersion: v1
kind: ConfigMap
metadata: {name: tuning.v2, namespace: db}
data:
  Pull_Workers: 8
  arc.toml: |
    [cluster
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: only-http-from-the-ingress-controller, namespace: db}
spec:
  podSelector: {matchLabels: {app: arc-network}}
  ingress: [{ports: [{port: 8000}]}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: no-raft, namespace: db}
spec:
  podSelector: {matchLabels: {app: arc-volumes}}
  policyTypes: [Egress]
  egress: [{ports: [{port: 9100}]}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: arc-writer, namespace: db}
spec:
  serviceName: arc-writer
  replicas: 2
  selector: {matchLabels: {app: arc-writer}}
  template:
    metadata: {labels: {app: arc-writer}}
    spec:
      containers:
        - name: arc
          image: registry.example.com/arc:26.09.4
          env:
            - {name: ARC_CLUSTER_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_ROLE, value: Writer}
            - {name: ARC_CLUSTER_NODE_ID, value: writer}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "arc-writer.db.svc:9100"}
            - {name: ARC_CLUSTER_SEEDS, value: "arc-writer-0.arc-writer:9101 arc-writer-1.arc-writer:9100,arc-writer-1.arc-writer.svc:9100"}
            - {name: ARC_DATABASE_MEMORY_LIMIT, value: 4Gi}
            - {name: ARC_CLUSTER_RAFT_HEARTBEAT_TIMEOUT, value: "100"}
          volumeMounts: [{name: data, mountPath: /app/data}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {resources: {requests: {storage: 30Gi}}}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: arc-settings, namespace: db}
spec:
  selector: {matchLabels: {app: arc-settings}}
  template:
    metadata: {labels: {app: arc-settings}}
    spec:
      containers:
        - name: arc
          image: registry.example.com/arc:26.09.4
          envFrom: [{configMapRef: {name: arc-common}}]
          env:
            - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "false"}
            - {name: ARC_CLUSTER_RAFT_BOOTSTRAP, value: "true"}
            - {name: ARC_STORAGE_LOCAL_PATH, value: /etc/arc-data}
            - {name: ARC_SERVER_TLS_ENABLED, value: "true"}
            - {name: ARC_EDGE_SYNC_ENABLED, value: "true"}
            - {name: GOMAXPROCS, value: 4}
            - name: ARC_CLUSTER_REPLICATION_PULL_WORKERS
              valueFrom: {configMapKeyRef: {name: tuning.v2, key: Pull_Workers}}
            - name: ARC_LOG_LEVEL
              valueFrom: {configMapKeyRef: {name: tuning.v2, key: log.level}}
          readinessProbe: {httpGet: {path: /ready, port: 8000}}
          volumeMounts: [{name: tuning, mountPath: /app/arc.toml, subPath: arc.toml}]
      volumes: [{name: tuning, configMap: {name: tuning.v2}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: arc-probes, namespace: db}
spec:
  serviceName: arc-probes
  selector: {matchLabels: {app: arc-probes}}
  template:
    metadata: {labels: {app: arc-probes}}
    spec:
      containers:
        - name: arc
          image: registry.example.com/arc:26.09.4
          envFrom: [{configMapRef: {name: arc-common}}]
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD_NAME).arc-writer:9100"}
          startupProbe: {httpGet: {path: /health, port: "8000"}}
          livenessProbe: {httpGet: {path: /livez, port: 8080}}
          readinessProbe: {httpGet: {path: /ready, port: web}}
          volumeMounts: [{name: data, mountPath: /app/data, readOnly: true}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {resources: {requests: {storage: 30Gi}}}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: arc-network, namespace: db}
spec:
  serviceName: arc-writer
  selector: {matchLabels: {app: arc-network}}
  template:
    metadata: {labels: {app: arc-network}}
    spec:
      containers:
        - name: arc
          image: registry.example.com/arc:26.09.4
          envFrom: [{configMapRef: {name: arc-common}}]
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ARC_SERVER_HOST, value: 127.0.0.1}
            - {name: ARC_CLUSTER_COORDINATOR_ADDR, value: "localhost:9100"}
            - {name: ARC_CLUSTER_RAFT_BIND_ADDR, value: "127.0.0.1:9200"}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD_NAME).arc-writer:9000"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD_NAME).arc-writer.staging.svc:9200"}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: arc-volumes, namespace: db}
spec:
  selector: {matchLabels: {app: arc-volume}}
  template:
    metadata: {labels: {app: arc-volumes}}
    spec:
      containers:
        - name: arc
          image: registry.example.com/arc:26.09.4
          envFrom: [{configMapRef: {name: arc-common}}]
          env: [{name: ARC_CLUSTER_ADVERTISE_ADDR, value: "${HOSTNAME}.arc-volumes:9100"}]
          volumeMounts:
            - {name: parquet-files, mountPath: /var/lib/arc}
            - {name: scratch-space, mountPath: /scratch}
  volumeClaimTemplates: [{metadata: {name: parquet-files}, spec: {resources: {requests: {storage: 30Gi}}}}]
