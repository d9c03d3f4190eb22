# One writer and two readers, without a known mistake. A check needs --accept single-writer.
apiVersion: v1
kind: Service
metadata: {name: db-writer}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: db-writer}
  ports: [{name: peers, port: 9100}]
---
apiVersion: v1
kind: Service
metadata: {name: db-reader}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: db-reader}
  ports: [{name: peers, port: 9100}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db-writer}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: db-writer}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db-reader}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: db-reader}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db-writer}
spec:
  serviceName: db-writer
  replicas: 1
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: db-writer}
  template:
    metadata:
      labels: {app: db-writer}
    spec:
      terminationGracePeriodSeconds: 45
      containers:
        - name: node
          image: registry.example.com/replisim:1
          args: [node, --data, /data]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: ARC_CLUSTER_NODE_ID, value: "$(POD_NAME)"}
            - {name: ARC_CLUSTER_ROLE, value: "writer"}
            - name: ARC_CLUSTER_SHARED_SECRET
              valueFrom: {secretKeyRef: {name: db, key: secret}}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD_NAME).db-writer:9100"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD_NAME).db-writer:9200"}
            - {name: ARC_CLUSTER_SEEDS, value: "db-writer-0.db-writer:9100,db-reader-0.db-reader:9100,db-reader-1.db-reader:9100"}
            - {name: ARC_CLUSTER_CONTROL_ADDR, value: ":9300"}
            - {name: ARC_CLUSTER_MAX_STALENESS, value: "5m"}
          livenessProbe:
            httpGet: {path: /healthz, port: 9300}
          readinessProbe:
            httpGet: {path: /readyz, port: 9300}
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 30Gi}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db-reader}
spec:
  serviceName: db-reader
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: db-reader}
  template:
    metadata:
      labels: {app: db-reader}
    spec:
      terminationGracePeriodSeconds: 45
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: db-reader}
      containers:
        - name: node
          image: registry.example.com/replisim:1
          args: [node, --data, /data]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: ARC_CLUSTER_NODE_ID, value: "$(POD_NAME)"}
            - {name: ARC_CLUSTER_ROLE, value: "reader"}
            - name: ARC_CLUSTER_SHARED_SECRET
              valueFrom: {secretKeyRef: {name: db, key: secret}}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD_NAME).db-reader:9100"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD_NAME).db-reader:9200"}
            - {name: ARC_CLUSTER_SEEDS, value: "db-writer-0.db-writer:9100,db-reader-0.db-reader:9100,db-reader-1.db-reader:9100"}
            - {name: ARC_CLUSTER_CONTROL_ADDR, value: ":9300"}
            - {name: ARC_CLUSTER_MAX_STALENESS, value: "5m"}
          livenessProbe:
            httpGet: {path: /healthz, port: 9300}
          readinessProbe:
            httpGet: {path: /readyz, port: 9300}
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 30Gi}
