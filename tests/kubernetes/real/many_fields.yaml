# Valid manifests with many optional fields and policies, so that mutations reach their rules.
apiVersion: v1
kind: Namespace
metadata:
  name: db
  labels: {pod-security.kubernetes.io/enforce: baseline}
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec:
  limits:
    - type: Container
      default: {cpu: 500m, memory: 256Mi}
      defaultRequest: {cpu: 100m, memory: 64Mi}
      max: {cpu: 4, memory: 8Gi}
    - type: PersistentVolumeClaim
      max: {storage: 1Ti}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota}
spec:
  hard: {pods: 7, requests.cpu: 8, limits.memory: 24Gi, requests.storage: 200Gi}
---
apiVersion: v1
kind: Secret
metadata: {name: db}
stringData: {secret: placeholder-placeholder-placeholder}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: db}
data: {motd: hello}
---
apiVersion: v1
kind: Service
metadata: {name: writer}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: db, role: writer}
  ports:
    - {name: peers, port: 9100, protocol: TCP}
    - {name: raft, port: 9200, targetPort: 9200}
---
apiVersion: v1
kind: Service
metadata:
  name: queries
  annotations: {example.com/owner: data}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  sessionAffinity: None
  selector: {app: db, role: reader}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: db}
spec:
  podSelector: {matchLabels: {app: db}}
  policyTypes: [Ingress]
  ingress:
    - from: [{podSelector: {matchLabels: {app: db}}}]
      ports: [{port: 9100, endPort: 9200, protocol: TCP}]
    - from: [{ipBlock: {cidr: 10.0.0.0/8}}, {namespaceSelector: {}}]
      ports: [{port: http}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchExpressions: [{key: role, operator: In, values: [writer, reader]}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: reader}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: reader}
  minReplicas: 2
  maxReplicas: 4
  metrics:
    - type: Resource
      resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: writer
  labels: {app.kubernetes.io/version: v1.0.0}
spec:
  serviceName: writer
  replicas: 3
  podManagementPolicy: Parallel
  minReadySeconds: 5
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Delete}
  selector: {matchLabels: {app: db, role: writer}}
  template:
    metadata:
      labels: {app: db, role: writer}
    spec:
      terminationGracePeriodSeconds: 45
      restartPolicy: Always
      dnsPolicy: ClusterFirst
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: dedicated, operator: Equal, value: db, effect: NoSchedule}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{key: pool, operator: In, values: [db]}]
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: {matchLabels: {role: writer}}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 50
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app: db}}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector: {matchLabels: {role: writer}}
      initContainers:
        - name: wait
          image: busybox:1.37
          command: [sleep, "1"]
          resources: {requests: {cpu: 50m}}
      containers:
        - name: node
          image: registry.example.com/replisim:1
          imagePullPolicy: IfNotPresent
          args: [node, --data, /data]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: ARC_CLUSTER_SHARED_SECRET
              valueFrom: {secretKeyRef: {name: db, key: secret}}
            - {name: ARC_CLUSTER_ROLE, value: writer}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD_NAME).writer:9100"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD_NAME).writer:9200"}
            - {name: ARC_CLUSTER_CONTROL_ADDR, value: ":9300"}
          ports:
            - {name: http, containerPort: 9300, protocol: TCP}
            - {name: peers, containerPort: 9100}
          resources:
            requests: {cpu: 1, memory: 2Gi}
            limits: {cpu: 2, memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          startupProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTP}
            failureThreshold: 30
            successThreshold: 1
          readinessProbe:
            httpGet: {path: /readyz, port: 9300}
            initialDelaySeconds: 2
            periodSeconds: 5
            timeoutSeconds: 2
          lifecycle: {preStop: {sleep: {seconds: 5}}}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: motd, mountPath: /etc/motd, subPath: motd}
      volumes:
        - name: motd
          configMap: {name: db, defaultMode: 292, items: [{key: motd, path: motd}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOncePod]
        storageClassName: fast
        volumeMode: Filesystem
        resources: {requests: {storage: 30Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: reader}
spec:
  replicas: 2
  minReadySeconds: 10
  progressDeadlineSeconds: 900
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}
  selector: {matchLabels: {app: db, role: reader}}
  template:
    metadata:
      labels: {app: db, role: reader}
    spec:
      containers:
        - name: node
          image: registry.example.com/replisim:1
          args: [node, --data, /data]
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: ARC_CLUSTER_SHARED_SECRET
              valueFrom: {secretKeyRef: {name: db, key: secret}}
            - {name: ARC_CLUSTER_ROLE, value: reader}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD_IP):9100"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD_IP):9200"}
            - {name: ARC_CLUSTER_CONTROL_ADDR, value: ":9300"}
          ports: [{name: http, containerPort: 9300}]
          readinessProbe:
            httpGet: {path: /readyz, port: http}
          volumeMounts: [{name: data, mountPath: /data}]
        - name: exporter
          image: registry.example.com/exporter:1
          envFrom: [{configMapRef: {name: db}}]
          ports: [{name: metrics, containerPort: 9090}]
          livenessProbe: {tcpSocket: {port: metrics}}
      volumes:
        - name: data
          emptyDir: {sizeLimit: 30Gi}
