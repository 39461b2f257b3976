apiVersion: apps/v1
kind: Deployment
metadata:
  name: ferrite-dhcp
  namespace: ferrite-dhcp
spec:
  # Two servers would hand out the same addresses.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: ferrite-dhcp}
  template:
    metadata:
      labels: {app.kubernetes.io/name: ferrite-dhcp}
    spec:
      # Add a nodeSelector if only some nodes are on the provisioning network.
      hostNetwork: true
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        # dnsmasq opens its ports as root, and then becomes nobody.
        runAsUser: 0
        runAsGroup: 0
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: dnsmasq
          image: ferrite-network-boot
          command: [/usr/sbin/dnsmasq]
          args: [--keep-in-foreground, --conf-file=/etc/ferrite/dnsmasq.conf]
          resources:
            requests: {cpu: 10m, memory: 32Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [NET_ADMIN, NET_BIND_SERVICE, NET_RAW, SETGID, SETUID]
          volumeMounts:
            - {name: settings, mountPath: /etc/ferrite, readOnly: true}
            - {name: leases, mountPath: /var/lib/misc}
      volumes:
        - name: settings
          projected:
            sources:
              - configMap: {name: ferrite-dnsmasq}
        # A new pod has no leases. dnsmasq pings an address before it offers it.
        - name: leases
          emptyDir: {sizeLimit: 16Mi}
