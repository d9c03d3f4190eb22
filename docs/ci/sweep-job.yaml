# A sweep in eight shards, as an Indexed Job (Kubernetes 1.29 or later: backoffLimitPerIndex).
#
#   sh docs/ci/kubernetes.sh      starts it, waits, joins the shards, prints the summary
#
# A shard learns which one it is from JOB_COMPLETION_INDEX, which Kubernetes sets, and how many there are from
# REPLISIM_SHARDS. To change their number change completions, parallelism and REPLISIM_SHARDS.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: replisim-results
spec:
  # The shards may run on several nodes.
  accessModes: ["ReadWriteMany"]
  resources:
    requests:
      storage: 10Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: replisim-sweep
  labels: {app: replisim}
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 2
  activeDeadlineSeconds: 14400
  ttlSecondsAfterFinished: 604800
  podFailurePolicy:
    rules:
      # A pod that had to leave its node resumes elsewhere, as often as it takes.
      - action: Ignore
        onPodConditions:
          - {type: DisruptionTarget, status: "True"}
      # The command is wrong, or no scenario can be read: it would be so again.
      - action: FailJob
        onExitCodes:
          operator: In
          values: [2]
  template:
    metadata:
      labels: {app: replisim}
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: shard
          image: registry.example.com/replisim:0.6.0
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          command: ["sh", "-c"]
          # What the runs found is judged when all shards are joined (--no-verdict).
          args:
            - |
              scenarios=/usr/share/replisim/scenarios
              [ -z "$(ls /scenarios)" ] || scenarios=/scenarios
              mkdir -p "/results/$SWEEP"
              exec replisim sweep "$scenarios" --seeds "$SEEDS" --timeout 2m --budget 1h --jobs 2 \
                --no-verdict --resume --db "/results/$SWEEP/shard-$JOB_COMPLETION_INDEX.db"
          env:
            - {name: SWEEP, value: replisim-sweep}
            - {name: SEEDS, value: 1..8000}
            - {name: REPLISIM_SHARDS, value: "8"}
          resources:
            requests: {cpu: "2", memory: 1Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: results, mountPath: /results}
            - {name: scenarios, mountPath: /scenarios}
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: replisim-results}
        # Your own scenarios; without this ConfigMap those of the image run.
        - name: scenarios
          configMap: {name: replisim-scenarios, optional: true}
