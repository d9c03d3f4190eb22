# Mistake: the readers keep their files on an emptyDir, so each new pod has to copy all of them.
# Fix: volume-claim
apiVersion: v1
kind: Service
metadata: {name: arc-writer}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: arc-writer}
  ports: [{name: peers, port: 9100}]
---
apiVersion: v1
kind: Service
metadata: {name: arc-reader}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: arc-reader}
  ports: [{name: peers, port: 9100}]
---
apiVersion: v1
kind: Service
metadata: {name: arc-query}
spec:
  selector: {app: arc-reader}
  ports: [{name: http, port: 8000}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: arc-writer}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: arc-writer}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: arc-reader}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: arc-reader}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: arc-writer}
spec:
  serviceName: arc-writer
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: arc-writer}
  template:
    metadata:
      labels: {app: arc-writer}
    spec:
      terminationGracePeriodSeconds: 45
      containers:
        - name: arc
          image: registry.example.com/arc:26.09.4
          command: [sh, -c]
          args:
            - case $POD_NAME in *-0) export ARC_CLUSTER_RAFT_BOOTSTRAP=true ;; esac; exec ./arc
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: ARC_LICENSE_KEY
              valueFrom: {secretKeyRef: {name: arc, key: license}}
            - {name: ARC_CLUSTER_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_FAILOVER_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_NODE_ID, value: "$(POD_NAME)"}
            - {name: ARC_CLUSTER_ROLE, value: "writer"}
            - {name: ARC_WAL_ENABLED, value: "true"}
            - {name: ARC_INGEST_MAX_BUFFER_AGE_MS, value: "5000"}
            - name: ARC_CLUSTER_SHARED_SECRET
              valueFrom: {secretKeyRef: {name: arc, key: secret}}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD_NAME).arc-writer:9100"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD_NAME).arc-writer.$(POD_NAMESPACE).svc.cluster.local:9200"}
            - {name: ARC_CLUSTER_SEEDS, value: "arc-writer-0.arc-writer:9100,arc-writer-1.arc-writer:9100,arc-writer-2.arc-writer:9100"}
            - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_QUERY_GATE_ON_CATCHUP, value: "true"}
            - {name: ARC_CLUSTER_REPLICATION_RECONCILIATION_INTERVAL_SECONDS, value: "5"}
          livenessProbe:
            httpGet: {path: /health, port: 8000}
          readinessProbe:
            httpGet: {path: /ready, port: 8000}
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /app/data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 30Gi}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: arc-reader}
spec:
  serviceName: arc-reader
  minReadySeconds: 15
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: arc-reader}
  template:
    metadata:
      labels: {app: arc-reader}
    spec:
      terminationGracePeriodSeconds: 45
      containers:
        - name: arc
          image: registry.example.com/arc:26.09.4
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: ARC_LICENSE_KEY
              valueFrom: {secretKeyRef: {name: arc, key: license}}
            - {name: ARC_CLUSTER_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_FAILOVER_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_NODE_ID, value: "$(POD_NAME)"}
            - {name: ARC_CLUSTER_ROLE, value: "reader"}
            - name: ARC_CLUSTER_SHARED_SECRET
              valueFrom: {secretKeyRef: {name: arc, key: secret}}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD_NAME).arc-reader:9100"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD_NAME).arc-reader.$(POD_NAMESPACE).svc.cluster.local:9200"}
            - {name: ARC_CLUSTER_SEEDS, value: "arc-writer-0.arc-writer:9100,arc-writer-1.arc-writer:9100,arc-writer-2.arc-writer:9100"}
            - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_QUERY_GATE_ON_CATCHUP, value: "true"}
            - {name: ARC_CLUSTER_REPLICATION_RECONCILIATION_INTERVAL_SECONDS, value: "5"}
          livenessProbe:
            httpGet: {path: /health, port: 8000}
          readinessProbe:
            httpGet: {path: /ready, port: 8000}
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /app/data}
      volumes:
        - name: data
          emptyDir: {}
