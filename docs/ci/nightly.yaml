# A sweep every night, in one pod with many workers (Kubernetes 1.27 or later: the label job-name below).
#
#   kubectl apply -f docs/ci/nightly.yaml
#   kubectl create job --from=cronjob/replisim-nightly replisim-nightly-now      does not wait for the night
#   kubectl get jobs -l app=replisim                                             a failed one found something
#   kubectl logs job/replisim-nightly-now                                        the summary
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: replisim-nightly
spec:
  accessModes: ["ReadWriteOnce"]
  resources:
    requests:
      storage: 10Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: replisim-nightly
  labels: {app: replisim}
spec:
  schedule: "17 2 * * *"
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 7
  failedJobsHistoryLimit: 7
  jobTemplate:
    metadata:
      labels: {app: replisim}
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 7200
      podFailurePolicy:
        rules:
          # A pod that had to leave its node resumes elsewhere.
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
            - name: sweep
              image: registry.example.com/replisim:0.6.0
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              command: ["sh", "-c"]
              # Each night has a folder of its own, and a hundred seeds that no other night has. A pod that
              # resumes finds them there. Folders are kept for thirty days.
              args:
                - |
                  scenarios=/usr/share/replisim/scenarios
                  [ -z "$(ls /scenarios)" ] || scenarios=/scenarios
                  find /results -mindepth 1 -maxdepth 1 -name 'replisim-nightly-*' -mtime +30 -exec rm -r {} +
                  mkdir -p "/results/$NIGHT" && cd "/results/$NIGHT" || exit 2
                  day=$(($(date +%s) / 86400))
                  [ -s seeds ] || echo "$((day * 100))..$((day * 100 + 99))" >seeds
                  exec replisim sweep "$scenarios" --seeds "$(cat seeds)" --timeout 2m --budget 1h --jobs 8 \
                    --resume --db night.db --junit junit.xml
              env:
                - name: NIGHT
                  valueFrom:
                    fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/job-name']"}
              resources:
                requests: {cpu: "8", memory: 4Gi}
                limits: {memory: 8Gi}
              volumeMounts:
                - {name: results, mountPath: /results}
                - {name: scenarios, mountPath: /scenarios}
          volumes:
            - name: results
              persistentVolumeClaim: {claimName: replisim-nightly}
            # Your own scenarios; without this ConfigMap those of the image run.
            - name: scenarios
              configMap: {name: replisim-scenarios, optional: true}
