# Only conductors fetch the ramdisk from here. They cache it, and serve it to machines while this pod is away.
apiVersion: v1
kind: Service
metadata:
  name: ferrite-ramdisk
  namespace: ferrite
spec:
  selector: {app.kubernetes.io/name: ferrite-ramdisk}
  ports:
    - {name: http, port: 6180, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ferrite-ramdisk
  namespace: ferrite
spec:
  # Two pods could have different versions of kernel and ramdisk.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: ferrite-ramdisk}
  template:
    metadata:
      labels: {app.kubernetes.io/name: ferrite-ramdisk}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # Metal3's own downloader. Each new pod gets the newest build, unless IPA_BASEURI names your mirror.
        - name: download
          image: quay.io/metal3-io/ironic-ipa-downloader:latest
          env:
            - {name: IPA_BRANCH, value: master}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: shared, mountPath: /shared}
      containers:
        - name: web
          image: ferrite-network-boot
          command: [/usr/bin/busybox]
          args: [httpd, -f, -p, "6180", -h, /shared/html]
          ports:
            - {name: http, containerPort: 6180}
          readinessProbe:
            tcpSocket: {port: http}
          resources:
            requests: {cpu: 10m, memory: 32Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: shared, mountPath: /shared, readOnly: true}
      # As process 1, the web server ignores SIGTERM.
      terminationGracePeriodSeconds: 1
      volumes:
        - name: shared
          emptyDir: {sizeLimit: 4Gi}
