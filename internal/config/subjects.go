// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import "strings"

// Subject is a group of options under one heading.
type Subject struct {
	Title   string
	Options []Option // in the order of the table
}

// subjects assigns options to headings by the beginning of their keys. The longest match wins.
var subjects = []struct{ title, prefixes string }{
	{"General", "name data_dir disk_ keep_old_formats accept_ log_ pprof_ graceful_"},
	{"API and dashboard", "api_ api. public_endpoint oslo_middleware. healthcheck. ui_ max_waiting_ bulk_"},
	{"Users and access", "auth_ htpasswd_ roles_ insecure rbac_ oslo_policy. api.project_ api.disallow_ api.public_ project_ automatic_lessee"},
	{"Company sign-in", "oidc."},
	{"Cluster", "cluster_ gossip_ raft_ remote_ nats_routes_ advertise_ join allow_join bootstrap_ tls_ conductor_"},
	{"Nodes and power", "node_ erasure_ sync_ power_ force_power_ soft_power_ allow_deleting_ default_resource_class"},
	{"Health", "enable_health_ health_ allocation_keep_"},
	{"IPMI", "ipmi. bmc_"},
	{"Redfish and virtual media", "redfish. nfs. cifs. bootloader grub_ deploy.external_"},
	{"Network boot and ramdisks", "boot_ tftp_ proxy_dhcp_ pxe. kernel_ deploy_kernel deploy_ramdisk rescue_kernel rescue_ramdisk agent ramdisk_"},
	{"Images", "image deploy.image_ oci. webserver_ permitted_image_"},
	{"Deployment, service and rescue", "deploy preflight_ allow_provisioning_ autodetect_ repeatable_ harmless_ service_ rescue_ poweroff_ max_concurrent_ max_teardowns_"},
	{"Cleaning", "automated_clean clean_ poweroff_in_clean max_concurrent_clean deploy.erase_ deploy.enable_ deploy.continue_ deploy.shred_ deploy.disk_"},
	{"Inspection and discovery", "inspect auto_discovery."},
	{"Consoles", "console vnc."},
	{"Notifications and sensors", "nats_ outbox_ notification_ versioned_ sensor_ oslo_ transport_url control_exchange"},
	{"Hardware types and interfaces", "enabled_ default_ prefer_"},
	{"OpenStack: Keystone", "keystone_ service_catalog."},
	{"OpenStack: Nova", "nova."},
	{"OpenStack: Glance", "glance. ignore_project_ allow_image_"},
	{"OpenStack: Neutron", "neutron. dhcp. trait_based_ pxe.tftp_"},
	{"OpenStack: Cinder", "cinder."},
	{"Fake hardware, for tests", "fake."},
}

// BySubject groups the options that have an effect. One that matches no subject is listed under the first.
func BySubject() []Subject {
	groups := make([]Subject, len(subjects))
	for i, s := range subjects {
		groups[i].Title = s.title
	}
	for _, o := range Options {
		if o.Note == "" {
			g := &groups[subjectOf(o.Key)]
			g.Options = append(g.Options, o)
		}
	}
	return groups
}

func subjectOf(key string) (index int) {
	longest := 0
	for i, s := range subjects {
		for prefix := range strings.FieldsSeq(s.prefixes) {
			if len(prefix) > longest && strings.HasPrefix(key, prefix) {
				index, longest = i, len(prefix)
			}
		}
	}
	return index
}
