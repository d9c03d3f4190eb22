# Three writers, without a known mistake.
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: db}
  ports: [{name: peers, port: 9100}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db}
spec:
  minAvailable: 2
  selector:
    matchLabels: {app: db}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      terminationGracePeriodSeconds: 45
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: db}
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
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD_NAME).db:9100"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD_NAME).db:9200"}
            - {name: ARC_CLUSTER_SEEDS, value: "db-0.db:9100,db-1.db:9100,db-2.db:9100"}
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
