---
db1:
  driver: agent_ipmitool
  driver_info:
    power: {ipmi_address: 192.0.2.1, ipmi_username: root, ipmi_password: 0123, ipmi_target_channel: null}
  nics:
    - mac: 52:54:00:00:00:01
    - mac: 52:54:00:00:01:01
  ipv4_address: 198.51.100.1
  ipv4_interface_mac: 52:54:00:00:01:01
  ipv4_nameserver: [198.51.100.53]
  properties: {ram: "4096", disk_size: "100", cpus: null}
second:
  name: db2
  driver: redfish
  driver_info: {redfish_address: "https://192.0.2.2", deploy_ramdisk: "http://192.0.2.9/own.initramfs"}
  ipa_kernel_url: http://192.0.2.9/ipa.kernel
  ipa_ramdisk_url: http://192.0.2.9/ipa.initramfs
  nics: [{address: "52:54:00:00:00:02"}]
  ipv4_address: 198.51.100.2
  vlan_id: 7
