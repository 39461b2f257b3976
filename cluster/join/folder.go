// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"syscall"

	"go.yaml.in/yaml/v3"

	"ferrite/persistence/datadir"
)

const settingsName = "ferrite.yaml"

// fileNames lists the settings whose files travel to a new host, and their names there.
var fileNames = map[string]string{
	"cluster_key_file":                "cluster.key",
	"tls_ca":                          "ca.pem",
	"tls_ca_key":                      "ca.key",
	"htpasswd_file":                   "htpasswd",
	"roles_file":                      "roles",
	"oidc.roles_file":                 "oidc-roles.yaml",
	policyFile:                        "policy.json",
	"oidc.cafile":                     "oidc-ca.pem",
	"nats_htpasswd_file":              "nats-htpasswd",
	"keystone_authtoken.cafile":       "keystone-ca.pem",
	"agent.api_ca_file":               "agent-ca.pem",
	"webserver_verify_ca":             "webserver-ca.pem",
	"redfish.ssh_shells_file":         "ssh-shells.yaml",
	"oci.verify_ca":                   "registry-ca.pem",
	"oci.authentication_config":       "registry-logins.json",
	"nova.cafile":                     "nova-ca.pem",
	"service_catalog.cafile":          "catalog-ca.pem",
	"glance.cafile":                   "glance-ca.pem",
	"neutron.cafile":                  "neutron-ca.pem",
	"cinder.cafile":                   "cinder-ca.pem",
	"inspector.known_accelerators":    "accelerators.yaml",
	"inspection_rules.built_in_rules": "inspection-rules.yaml",

	"trait_based_networking_config_file": "network-traits.yaml",

	"oslo_messaging_rabbit.ssl_ca_file":   "rabbitmq-ca.pem",
	"oslo_messaging_rabbit.ssl_cert_file": "rabbitmq.pem",
	"oslo_messaging_rabbit.ssl_key_file":  "rabbitmq.key",
}

func keyText(keys [][]byte) (text []byte) {
	for _, key := range keys {
		text = append(base64.StdEncoding.AppendEncode(text, key), '\n')
	}
	return text
}

// writeHost writes one host's files into dir. The settings refer to them in home, where the conductor will find them.
func writeHost(dir, home, comment string, settings map[string]string, files map[string][]byte) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	settings = maps.Clone(settings)
	for key, text := range files {
		name, ok := fileNames[key]
		if !ok {
			return fmt.Errorf("the cluster uses the file setting %q, which this version does not know: upgrade this host", key)
		}
		if err := datadir.WriteFile(filepath.Join(dir, name), text); err != nil {
			return err
		}
		settings[key] = filepath.Join(home, name)
	}
	text, err := yaml.Marshal(settings)
	if err != nil {
		return err
	}
	return datadir.WriteFile(filepath.Join(dir, settingsName), append([]byte("# "+comment+"\n"), text...))
}

// createFolder fills a private temporary folder and renames it to dir, which must be missing or empty.
func createFolder(dir string, fill func(tmp string) error) error {
	if entries, err := os.ReadDir(dir); len(entries) > 0 {
		return fmt.Errorf("%s is not empty and may hold a cluster's keys: move it away, or choose another folder", dir)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	parent := filepath.Dir(dir)
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return err
	}
	tmp, err := os.MkdirTemp(parent, "."+filepath.Base(dir)+"-")
	if err != nil {
		return err
	}
	if err := fill(tmp); err != nil {
		return errors.Join(err, os.RemoveAll(tmp))
	}
	if err := syscall.Rename(tmp, dir); err != nil { // os.Rename refuses an empty folder as the target
		return errors.Join(fmt.Errorf("creating %s: %w", dir, err), os.RemoveAll(tmp))
	}
	return datadir.SyncDir(parent)
}
