# What else Ironic's pod provides: DHCP, TFTP and the agent's ramdisk. Edit dnsmasq.conf, and run ../configure first.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - namespace.yaml
  # Remove this line if your site has a DHCP server, or needs none.
  - dhcp.yaml
  # Remove this line if you serve the ramdisk yourself.
  - ramdisk.yaml
images:
  # The image that you built with "--target network-boot" and pushed.
  - name: ferrite-network-boot
    newName: localhost/ferrite
    newTag: network-boot
configMapGenerator:
  - name: ferrite-dnsmasq
    namespace: ferrite-dhcp
    files: [dnsmasq.conf, site/boot.conf]
