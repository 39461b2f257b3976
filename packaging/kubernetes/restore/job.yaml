apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-ferrite-0
  namespace: ferrite
---
apiVersion: batch/v1
kind: Job
metadata:
  name: ferrite-restore
  namespace: ferrite
spec:
  backoffLimit: 0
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
        - name: restore
          image: that-of-the-conductors
          command: [/usr/bin/ferrite]
          # Name your backup here. The log of each backup job begins with its file.
          args: [restore, /backups/FILE, --config, /etc/ferrite/ferrite.yaml, --data-dir, /var/lib/ferrite]
          env:
            - {name: FERRITE_NAME, value: ferrite-0}
            - name: FERRITE_ADVERTISE_ADDRESS
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          envFrom:
            - configMapRef: {name: ferrite-site}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: files, mountPath: /etc/ferrite, readOnly: true}
            - {name: data, mountPath: /var/lib/ferrite}
            - {name: backups, mountPath: /backups, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: files
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: ferrite-settings}
              - secret: {name: ferrite-secrets}
        - name: data
          persistentVolumeClaim: {claimName: data-ferrite-0}
        - name: backups
          persistentVolumeClaim: {claimName: ferrite-backups}
        - name: tmp
          emptyDir: {sizeLimit: 1Gi}
