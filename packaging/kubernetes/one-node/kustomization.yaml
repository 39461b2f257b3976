# One conductor, for a bootstrap cluster. Uncomment the parts that you want; docs/guides/METAL3.md describes them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - conductor
components:
  # - ../network-boot
  # - ../backup
  # - ../restore
  # - ../network-policy
  - ../control-plane
