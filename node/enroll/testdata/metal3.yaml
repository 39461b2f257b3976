apiVersion: v1
kind: List
items:
  - apiVersion: metal3.io/v1alpha1
    kind: BareMetalHost
    metadata: {name: db1, namespace: east}
    spec:
      bmc: {address: "192.0.2.1:6230", credentialsName: login}
      bootMACAddress: 52:54:00:00:00:01
      bootMode: legacy
      automatedCleaningMode: disabled
      rootDeviceHints: {deviceName: /dev/disk/by-path/pci-1, minSizeGigabytes: 100, rotational: false}
    status:
      provisioning: {state: provisioned}
  - {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: east}, data: {username: cm9vdAo=, password: aHVudGVyMgo=}}
---
{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: west}, stringData: {username: west, password: 007}}
---
apiVersion: metal3.io/v1alpha1
kind: BareMetalHost
metadata: {name: db2, namespace: west}
spec:
  online: true
  bmc:
    address: redfish-virtualmedia+http://[2001:db8::2]:8000/redfish/v1/Systems/1
    credentialsName: login
    disableCertificateVerification: true
