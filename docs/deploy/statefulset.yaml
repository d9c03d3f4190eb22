# Three pods on three Nodes: replisim-0 writes, the others read. The image is that of docs/ci/Dockerfile.
#
#   kubectl create secret generic replisim --from-literal=secret="$(openssl rand -hex 32)"
#   kubectl create configmap replisim-form --from-literal=node=replisim-0
#   kubectl apply -f statefulset.yaml
#   kubectl rollout status statefulset/replisim
#   kubectl delete configmap replisim-form
#
# The ConfigMap lets replisim-0 form the cluster, once. Without it a node that has lost its volume joins the others
# again; with it replisim-0 would form a second cluster if the others did not answer.
#
# `replisim check` cannot judge the start script, the optional references and the single writer. Review them, and give
# the --accept option that it prints.
apiVersion: v1
kind: Service
metadata:
  name: replisim
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes need one another to become ready; give clients a Service without this
  selector: {app: replisim}
  ports:
    - {name: peers, port: 9100}
    - {name: consensus, port: 9200}
    - {name: control, port: 9300}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: replisim
spec:
  maxUnavailable: 1 # two of three are a majority
  selector:
    matchLabels: {app: replisim}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: replisim
spec:
  serviceName: replisim
  replicas: 3
  podManagementPolicy: Parallel # after a full stop no node is ready before a second one runs
  selector:
    matchLabels: {app: replisim}
  template:
    metadata:
      labels: {app: replisim}
    spec:
      terminationGracePeriodSeconds: 45 # above shutdown_timeout (25 s) and the 9 s that the rest of a stop may take
      affinity: # the loss of one Node must not cost the majority
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: replisim}
      securityContext: # with that of the container, this meets the Pod Security Standard "restricted"
        runAsNonRoot: true
        runAsUser: 10001 # the user of the image
        runAsGroup: 10001
        fsGroup: 10001 # makes the volume writable for that user
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: node
          image: registry.example.com/replisim:0.6.0 # docs/ci/Dockerfile
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          command:
            - sh
            - -c
            - |
              role=reader
              [ "$POD_NAME" != replisim-0 ] || role=writer
              form=false
              [ "$POD_NAME" != "$FORMS_CLUSTER" ] || form=true
              exec replisim node --data /data --role "$role" --config "node_id=$POD_NAME" \
                --config "raft_bootstrap=$form" \
                --config "advertise_addr=$POD_NAME.replisim:9100" \
                --config "raft_advertise_addr=$POD_NAME.replisim:9200"
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: FORMS_CLUSTER
              valueFrom: {configMapKeyRef: {name: replisim-form, key: node, optional: true}}
            - name: ARC_CLUSTER_SHARED_SECRET
              valueFrom: {secretKeyRef: {name: replisim, key: secret}}
            - name: ARC_CLUSTER_SECOND_SHARED_SECRET # only while the secret is changed
              valueFrom: {secretKeyRef: {name: replisim, key: second, optional: true}}
            - name: ARC_CLUSTER_SEEDS
              value: replisim-0.replisim:9100,replisim-1.replisim:9100,replisim-2.replisim:9100
            - name: ARC_CLUSTER_CONTROL_ADDR
              value: ":9300" # for the probes; all but /flush and /delete answer anybody who can connect
            - name: ARC_CLUSTER_MAX_STALENESS # a node that is behind, or has no leader, for longer is not ready
              value: 5m # a bulk import that takes longer to copy can take all readers out of the Service
          ports:
            - {name: peers, containerPort: 9100}
            - {name: consensus, containerPort: 9200}
            - {name: control, containerPort: 9300}
          livenessProbe:
            httpGet: {path: /healthz, port: control}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: control}
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
