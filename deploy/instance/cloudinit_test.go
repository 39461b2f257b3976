// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

// render prints the files that one of cloud-init's renderers makes of the network_data on its standard input.
const render = `
import importlib, json, pathlib, sys
from cloudinit.net import network_state
from cloudinit.sources.helpers import openstack
config = openstack.convert_net_json(json.load(sys.stdin), known_macs={"52:54:00:00:00:0a": "eno2", "52:54:00:00:00:0b": "eno1"})
# Newer versions have an absolute netplan_path, with which they would write to this machine's /etc.
settings = {"features": [], "netplan_path": "netplan.yaml", "clean_default": False}
renderer = importlib.import_module("cloudinit.net." + sys.argv[1]).Renderer(settings)
renderer.render_network_state(network_state.parse_net_config_data(config), target=sys.argv[2])
for file in pathlib.Path(sys.argv[2]).rglob("*"):
    if file.is_file():
        print(file.read_text())
`

// The environment variable CLOUD_INIT may name the source folder of another version.
func TestCloudInitRendersTheWholeAddress(t *testing.T) {
	slow.Test(t, "it runs cloud-init's renderers, which make deps puts into bin/")
	for _, c := range []struct {
		q    Request
		want []string
	}{
		{Request{IP: "192.0.2.7/24", Gateway: "192.0.2.1", DNS: "192.0.2.53 192.0.2.54"}, []string{"192.0.2.7/24", "192.0.2.1", "192.0.2.53", "192.0.2.54"}},
		{
			Request{IP: "192.0.2.7/24 2001:db8::7/64", Gateway: "2001:db8::1", DNS: "2001:db8::53 192.0.2.53"},
			[]string{"192.0.2.7/24", "2001:db8::7/64", "2001:db8::1", "2001:db8::53", "192.0.2.53"},
		},
	} {
		c.q.MAC = "52:54:00:00:00:0b"
		for _, renderer := range []string{"netplan", "network_manager"} {
			files := rendered(t, c.q, renderer)
			for _, want := range c.want {
				assert.Contains(t, files, want, renderer)
			}
		}
	}
}

func rendered(t *testing.T, q Request, renderer string) string {
	t.Helper()
	p, err := q.Plan(Image{}, machine())
	require.NoError(t, err)
	data, err := json.Marshal(p.Drive.(map[string]any)["network_data"])
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), "/usr/bin/python3", "-B", "-c", render, renderer, t.TempDir())
	cmd.Dir, cmd.Stdin = cmp.Or(os.Getenv("CLOUD_INIT"), "../../bin"), bytes.NewReader(data) // Python imports from there
	files, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", files)
	return string(files)
}

func TestCloudInitRendersBondsAndVLANs(t *testing.T) {
	slow.Test(t, "it runs cloud-init's renderers, which make deps puts into bin/")
	tagged := Request{IP: "192.0.2.7/24", Gateway: "192.0.2.1", Bond: "all", BondMode: "lacp", VLAN: 100}
	for _, c := range []struct {
		q              Request
		renderer, want string
	}{
		{tagged, "netplan", `bond0:\s+interfaces:\s+- eno1\s+- eno2\s.*mii-monitor-interval: 100\s+mode: 802.3ad\s.*bond0.100:\s+addresses:\s+- 192.0.2.7/24\s+id: 100\s+link: bond0\s.*via: 192.0.2.1`},
		{tagged, "netplan", `eno1:\s+match:\s+macaddress: 52:54:00:00:00:0b\s.*eno2:\s+match:\s+macaddress: 52:54:00:00:00:0a`},
		{tagged, "eni", `iface eno1 inet manual\s+bond-master bond0\s.*iface bond0 inet manual\s.*bond.mode 802.3ad\s.*iface bond0.100 inet static\s+address 192.0.2.7/24\s.*vlan-raw-device bond0`},
		{tagged, "network_manager", `\[vlan\]\s+id=100\s+parent=\S+\s+\[ipv4\].*address1=192.0.2.7/24`},
		{Request{Bond: "all"}, "netplan", `bond0:\s+dhcp4: true\s.*mode: active-backup`},
		{Request{VLAN: 7, MAC: "52:54:00:00:00:0b"}, "netplan", `eno1.7:\s+dhcp4: true\s+id: 7\s+link: eno1`},
	} {
		assert.Regexp(t, "(?s)"+c.want, rendered(t, c.q, c.renderer), c.renderer)
	}
}
