# Objects around a sample of Arc, as a repository with external secrets and another application has them.
--- {apiVersion: v1, kind: Namespace, metadata: {name: prod, labels: {team: data}}}
--- {apiVersion: external-secrets.io/v1, kind: SecretStore, metadata: {name: vault}, spec: {provider: {vault: {path: kv}}}}
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: credentials}
spec:
  refreshInterval: 1h
  secretStoreRef: {name: vault}
  target: {name: arc}
  data: [{secretKey: secret, remoteRef: {key: one}}, {secretKey: license, remoteRef: {key: two}}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: disks, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: ebs.csi.aws.com
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-arc-writer-0}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 30Gi}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: front}
spec:
  rules:
    - host: arc.example.com
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: arc-query, port: {number: 8000}}}}]}
--- {apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {selector: {app: shop}, ports: [{port: 80}]}}
--- {apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: shop}, spec: {secretStoreRef: {name: vault}}}
