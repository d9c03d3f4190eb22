# Two pods of Arc without clustering, and with TLS that lacks its files.
apiVersion: apps/v1
kind: Deployment
metadata: {name: arc}
spec:
  replicas: 2
  selector: {matchLabels: {app: arc}}
  template:
    metadata: {labels: {app: arc}}
    spec:
      containers:
        - name: arc
          image: registry.example.com/arc:26.09.4
          env: [{name: ARC_CLUSTER_TLS_ENABLED, value: "true"}]
