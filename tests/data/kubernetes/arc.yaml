# Two workloads of Arc that take their configuration from every kind of source.
kind: ConfigMap
metadata: {name: settings}
data:
  ENABLED: "true"
  SEEDS: store-0.store:9100,store-1.store:9100
  arc.toml: |
    [cluster]
    replication_enabled = true
    replication_fetch_timeout_ms = "10m"
    shared_secret = "hunter2"
---
kind: Secret
metadata: {name: keys}
data: {license: aHVudGVyMg==}
---
kind: StatefulSet
metadata: {name: store}
spec:
  serviceName: store
  replicas: 2
  volumeClaimTemplates: [{metadata: {name: data}}]
  template:
    metadata: {labels: {app: store, role: writer}}
    spec:
      containers:
        - name: arc
          image: mirror.example:5000/basekicklabs/arc:v26.06.3-fips
          args: ["export ARC_CLUSTER_RAFT_BOOTSTRAP=$FIRST; exec ./arc"]
          envFrom: [{prefix: ARC_CLUSTER_, configMapRef: {name: settings}}]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ARC_CLUSTER_ROLE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['role']"}}}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD).store:9100"}
            - {name: ARC_LICENSE_KEY, valueFrom: {secretKeyRef: {name: keys, key: license}}}
          readinessProbe: {exec: {command: [curl, -f, "http://localhost:8000/ready"]}}
          volumeMounts:
            - {name: data, mountPath: /app/../app/data/}
            - {name: files, mountPath: /app/arc.toml, subPath: main.toml}
      volumes:
        - name: files
          projected: {sources: [{configMap: {name: settings, items: [{key: arc.toml, path: main.toml}]}}]}
---
kind: Deployment
metadata: {name: spare}
spec: {template: {spec: {containers: [{name: arc, image: arc, envFrom: [{secretRef: {name: absent}}]}]}}}
