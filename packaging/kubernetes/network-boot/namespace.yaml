# DHCP needs the host's network, which the conductors' namespace forbids.
apiVersion: v1
kind: Namespace
metadata:
  name: ferrite-dhcp
  labels:
    pod-security.kubernetes.io/enforce: privileged
    pod-security.kubernetes.io/warn: privileged
