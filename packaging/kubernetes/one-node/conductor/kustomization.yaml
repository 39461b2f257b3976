# This is a layer of its own so that components can override it, as ../../restore does.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../conductors
patches:
  - path: statefulset.yaml
