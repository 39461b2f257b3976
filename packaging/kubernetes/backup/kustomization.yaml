# A backup every night. ../configure writes the login into the folder site.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - cronjob.yaml
secretGenerator:
  - name: ferrite-backup-login
    namespace: ferrite
    envs: [site/login.env]
replacements:
  - source: {kind: StatefulSet, name: ferrite, fieldPath: spec.template.spec.containers.0.image}
    targets:
      - select: {kind: CronJob, name: ferrite-backup}
        fieldPaths: [spec.jobTemplate.spec.template.spec.containers.0.image]
