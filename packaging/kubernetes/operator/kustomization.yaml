# Points the baremetal-operator at Ferrite, under the names that its components basic-auth and tls mount. Run ../configure first.
# This replaces the operator's settings: add those that you want to keep, such as PROVISIONING_LIMIT, to the literals.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: baremetal-operator-system
generatorOptions:
  disableNameSuffixHash: true
configMapGenerator:
  - name: ironic
    envs: [site/ironic.env]
    literals:
      - IRONIC_CACERT_FILE=/opt/metal3/certs/ca/tls.crt
secretGenerator:
  - name: ironic-credentials
    files: [site/username, site/password]
  - name: ironic-cacert
    files: [site/tls.crt]
