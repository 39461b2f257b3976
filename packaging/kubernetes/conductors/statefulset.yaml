apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ferrite
spec:
  replicas: 3
  serviceName: ferrite-peers
  # No conductor is ready without a majority, so all must start together. Updates still go one by one.
  podManagementPolicy: Parallel
  # A conductor with a new volume gets its vote ten seconds after it has caught up.
  minReadySeconds: 20
  template:
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The pause before SIGTERM, graceful_shutdown_timeout, and a margin.
      terminationGracePeriodSeconds: 90
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: ferrite}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: conductor
          image: ferrite
          command: [/usr/bin/ferrite]
          args: [serve]
          env:
            # Unlike --config, the variable also serves "kubectl exec ... -- ferrite doctor".
            - {name: FERRITE_CONFIG, value: /etc/ferrite/ferrite.yaml}
            - name: FERRITE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: FERRITE_ADVERTISE_ADDRESS
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          envFrom:
            - configMapRef: {name: ferrite-site}
          ports:
            - {name: api, containerPort: 6385}
            - {name: boot, containerPort: 6386}
            - {name: boot-tls, containerPort: 6387}
            - {name: gossip, containerPort: 7946}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
            - {name: raft, containerPort: 7947}
            - {name: remote, containerPort: 7948}
            - {name: nats-routes, containerPort: 7949}
          # /healthz answers without a quorum too: a restart cannot bring the others back.
          startupProbe:
            httpGet: {path: /healthz, port: api, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /healthz, port: api, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: api, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          lifecycle:
            # The load balancer needs a moment to stop sending requests here.
            preStop: {sleep: {seconds: 5}}
          resources:
            # No CPU limit: a throttled conductor is taken for dead. docs/guides/INSTALL.md has the sizes of larger fleets.
            requests: {cpu: 500m, memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: files, mountPath: /etc/ferrite, readOnly: true}
            - {name: data, mountPath: /var/lib/ferrite}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: files
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: ferrite-settings}
              - secret: {name: ferrite-secrets}
        - name: tmp
          emptyDir: {sizeLimit: 1Gi}
  volumeClaimTemplates:
    # Each conductor has a full copy, so local disks will do. They must not be NFS.
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          # The image cache takes up to 20 GB of it.
          requests: {storage: 40Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ferrite
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: ferrite}
