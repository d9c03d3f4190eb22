# Three pods of `replisim node`, with several mistakes.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
        - name: node
          image: registry.example.com/replisim:1
          args: [node, --data, /data]
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ARC_CLUSTER_ROLE, value: writer}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD_NAME).db.default.cluster.local:9100"}
          livenessProbe: {httpGet: {path: /live, port: 9300}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {resources: {requests: {storage: 30Gi}}}}]
