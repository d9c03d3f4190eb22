# Joins the shards of sweep-job.yaml and judges them. The log is the summary of the whole sweep, the exit code its
# verdict; all.db and junit.xml lie beside the shards. kubernetes.sh starts it.
apiVersion: batch/v1
kind: Job
metadata:
  name: replisim-sweep-merge
  labels: {app: replisim}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 604800
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - {type: DisruptionTarget, status: "True"}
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
        - name: merge
          image: registry.example.com/replisim:0.6.0
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          command: ["sh", "-c"]
          # With a budget of 0, the sweep only summarizes the merged database. A missing shard fails it.
          args:
            - |
              scenarios=/usr/share/replisim/scenarios
              [ -z "$(ls /scenarios)" ] || scenarios=/scenarios
              cd "/results/$SWEEP" || exit 2
              rm -f all.db
              replisim merge all.db shard-*.db || exit
              exec replisim sweep "$scenarios" --seeds "$SEEDS" --resume --budget 0 \
                --db all.db --junit junit.xml
          env:
            - {name: SWEEP, value: replisim-sweep}
            - {name: SEEDS, value: 1..8000}
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: results, mountPath: /results}
            - {name: scenarios, mountPath: /scenarios}
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: replisim-results}
        - name: scenarios
          configMap: {name: replisim-scenarios, optional: true}
