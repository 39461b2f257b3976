// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/hostaddr"
	"ferrite/internal/slow"
)

func TestReservationsLeaveOutWhatIsContested(t *testing.T) {
	const mac = "52:54:00:00:00:0"
	var nodes []*client.Node
	var ports []*client.Port
	for _, n := range []struct{ name, ip, port string }{
		{"a", "192.0.2.9/24", "b"}, {"b", "2001:db8::7/64 192.0.2.7/24 192.0.2.8/24", "b"}, {"c", "192.0.2.5/24", "c"}, {"d", "192.0.2.5/24", "d"},
	} {
		c, err := hostaddr.Parse(hostaddr.Text{IP: n.ip})
		require.NoError(t, err)
		nodes = append(nodes, &client.Node{UUID: n.name, NetworkData: c.NetworkData(mac + n.port)})
		ports = append(ports, &client.Port{NodeUUID: n.name, Address: mac + n.name})
	}
	lines, warnings := reservations(nodes, ports)
	assert.Equal(t, "dhcp-host=52:54:00:00:00:0b,id:*,192.0.2.7 # b\n", lines)
	assert.Equal(t, []string{"192.0.2.9 is not reserved: a has no port 52:54:00:00:00:0b", "192.0.2.5 is not reserved: both c and d have it"}, warnings)

	t.Run("dnsmasq reads them", func(t *testing.T) {
		slow.Test(t, "it needs dnsmasq")
		check := exec.Command("/usr/sbin/dnsmasq", "--test", "--conf-file=-")
		check.Stdin = strings.NewReader(lines)
		out, err := check.CombinedOutput()
		require.NoError(t, err, "%s", out)
	})
}
