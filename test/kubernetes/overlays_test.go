// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package kubernetes

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// checkOverlays has the API server validate each overlay, as it is shipped and with all components. It changes no stored workload.
func checkOverlays(t *testing.T, server *apiServer, dir string) {
	t.Helper()
	server.kubectl("apply", "--server-side", "-f", filepath.Join(dir, "network-boot/namespace.yaml"))
	for _, name := range []string{"three-nodes", "one-node"} {
		overlay := filepath.Join(dir, name)
		validate := []string{"apply", "--server-side", "--validate=strict", "--dry-run=server", "-k", overlay}
		server.kubectl(validate...)
		run(t, "sed", "-i", "s/# - /- /", filepath.Join(overlay, "kustomization.yaml"))
		t.Log(server.kubectl(validate...))

		built := run(t, "kubectl", "kustomize", overlay)
		assert.Equal(t, 3, strings.Count(built, "image: localhost/ferrite:boot\n"), "conductors, backup and restore share an image")
		assert.Equal(t, 5, strings.Count(built, "key: node-role.kubernetes.io/control-plane\n"), "each workload tolerates the control plane")
		assert.Contains(t, built, "replicas: 0\n", "no conductor may run during a restore")
		assert.NotRegexp(t, `name: ferrite-(site|secrets|settings|dnsmasq|backup-login)\n`, built, "a reference lacks the hash of the generated name")
	}
}

// checkDnsmasq has dnsmasq read the files of the DHCP pod.
func checkDnsmasq(t *testing.T, dir string) {
	t.Helper()
	file := filepath.Join(dir, "network-boot/dnsmasq.conf")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	site, local := filepath.Join(dir, "network-boot/site"), filepath.Join(t.TempDir(), "dnsmasq.conf")
	require.NoError(t, os.WriteFile(local, []byte(strings.ReplaceAll(string(text), "/etc/ferrite", site)), 0o600))
	run(t, "dnsmasq", "--test", "--conf-file="+local)
	assert.Contains(t, run(t, "cat", site+"/boot.conf"), "http://"+outside+":6386/boot/ipxe\n")
}
