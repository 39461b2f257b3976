# Settings of all three conductors; docs/reference/config.md lists the others. Addresses come from site/site.env.
data_dir: /var/lib/ferrite
log_format: json

api_listen: 0.0.0.0:6385
api_tls_auto: true
auth_strategy: http_basic
htpasswd_file: /etc/ferrite/htpasswd
roles_file: /etc/ferrite/roles

join: [ferrite-0.ferrite-peers, ferrite-1.ferrite-peers, ferrite-2.ferrite-peers]
bootstrap_expect: 3
gossip_listen: 0.0.0.0:7946
nats_routes_listen: 0.0.0.0:7949
gossip_profile: mid
cluster_key_file: /etc/ferrite/cluster.key
tls_ca: /etc/ferrite/ca.pem
tls_ca_key: /etc/ferrite/ca.key

boot_listen: 0.0.0.0:6386
agent.api_ca_file: /etc/ferrite/ca.pem
# BMCs get their CDs from this port, with the API's certificate.
boot_tls_listen: 0.0.0.0:6387

# What the operator expects of Ironic. As in Metal3, cleaning erases only the partition tables.
# A change of the three lists rolls out like any other; see docs/guides/CLUSTER.md before you remove a name.
enabled_hardware_types: [ipmi, redfish, idrac, fake-hardware, manual-management]
enabled_boot_interfaces: [ipxe, pxe, http-ipxe, http, fake, redfish-virtual-media, idrac-redfish-virtual-media, redfish-https]
enabled_deploy_interfaces: [fake, direct, autodetect, ramdisk, custom-agent, bootc]
default_deploy_interface: autodetect
default_inspect_interface: agent
default_network_interface: noop
deploy.erase_devices_priority: 0
deploy.erase_devices_metadata_priority: 10
inspector.hooks: $default_hooks,parse-lldp
inspector.keep_ports: present
inspector.extra_kernel_params: ipa-inspection-collectors=default,logs ipa-enable-vlan-interfaces=all ipa-inspection-dhcp-all-interfaces=1 ipa-collect-lldp=1
kernel_append_params: nofb nomodeset vga=normal systemd.journald.forward_to_console=yes
deploy.fast_track: true
inspector.power_off: false
agent.deploy_logs_collect: always
power_state_change_timeout: 2m
deploy_callback_timeout: 80m
# A machine that boots while no conductor answers starts from its disk. It is booted again after this time, as in Metal3.
pxe.boot_retry_timeout: 20m

# The operator shows no refusal, and aborts no service while the node has a fault.
preflight_failure: fail
service_failure_sets_no_fault: true
