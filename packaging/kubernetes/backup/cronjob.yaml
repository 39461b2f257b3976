apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ferrite-backups
  namespace: ferrite
spec:
  # Name a storageClassName whose volumes outlive a node, if the default one has local disks.
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 10Gi}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: ferrite-backup
  namespace: ferrite
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: backup
              image: that-of-the-conductors
              command: [/usr/bin/ferrite]
              args: [backup, --keep, "14", /backups]
              env:
                # The conductors' certificates name the load balancer, not the Service.
                - name: FERRITE_API
                  valueFrom: {configMapKeyRef: {name: ferrite-site, key: FERRITE_AGENT_API_URL}}
                - {name: FERRITE_API_CA, value: /etc/ferrite/ca.pem}
              envFrom:
                - secretRef: {name: ferrite-backup-login}
              resources:
                requests: {cpu: 100m, memory: 256Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: authority, mountPath: /etc/ferrite, readOnly: true}
                - {name: backups, mountPath: /backups}
          volumes:
            # Only the certificate: the cluster key must stay apart from the backups.
            - name: authority
              projected:
                defaultMode: 0440
                sources:
                  - secret: {name: ferrite-secrets, items: [{key: ca.pem, path: ca.pem}]}
            - name: backups
              persistentVolumeClaim: {claimName: ferrite-backups}
