# Restores a backup into the first conductor's new volume. It needs ../backup. Follow docs/guides/METAL3.md, and then remove it again.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - job.yaml
replacements:
  - source: {kind: StatefulSet, name: ferrite, fieldPath: spec.template.spec.containers.0.image}
    targets:
      - select: {kind: Job, name: ferrite-restore}
        fieldPaths: [spec.template.spec.containers.0.image]
  - source: {kind: StatefulSet, name: ferrite, fieldPath: spec.volumeClaimTemplates.0.spec}
    targets:
      - select: {kind: PersistentVolumeClaim, name: data-ferrite-0}
        fieldPaths: [spec]
        options: {create: true}
patches:
  # Conductors that start before the restore has ended would begin an empty cluster.
  - patch: |
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: ferrite, namespace: ferrite}, spec: {replicas: 0}}
