// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/errcode"
	"ferrite/node"
)

var tiny = Image{URL: "file:///tiny.raw"}

// after returns a machine that is active from some requests.
func after(requests ...Request) Machine {
	m := machine()
	m.Node = tiny.On(m.Node)
	m.ProvisionState = node.Active
	for _, q := range requests {
		m.DriverInternalInfo = map[string]any{node.RequestDigestsKey: q.Digests(m.Node)}
	}
	return m
}

func requireUnchanged(t *testing.T, q Request, m Machine) (warnings []string) {
	t.Helper()
	p, err := q.Plan(tiny, m)
	require.NoError(t, err)
	require.True(t, p.Unchanged)
	return p.Warnings
}

func TestOnlyTheSameDeploymentIsUnchanged(t *testing.T) {
	first := Request{SSHKeys: key, IP: "192.0.2.7/24"}
	m := after(first)
	assert.Empty(t, requireUnchanged(t, Request{SSHKeys: "# ann\n" + key + "\n", IP: first.IP, DryRun: true}, m))
	requireUnchanged(t, Request{Abridged: true}, m)
	assert.NotEmpty(t, requireUnchanged(t, first, after()), "an earlier release has stored no digests")

	for fields, q := range map[string]Request{
		"ip, ssh_keys":               {},
		"hostname, ip":               {SSHKeys: key, IP: "192.0.2.8/24", Hostname: "web"},
		"root_disk, user_data, vlan": {SSHKeys: key, IP: first.IP, RootDisk: "sdb", UserData: "#!", VLAN: 7},
	} {
		_, err := q.Plan(tiny, m)
		require.ErrorContains(t, err, "differs in "+fields+";")
		assert.Equal(t, errcode.DeploymentDiffers, errcode.Marked(err))
	}
	_, err := first.Plan(Image{URL: "file:///other.raw"}, m)
	require.ErrorContains(t, err, "differs in image;")
}

func TestTheCommentOfAKeyMakesNoDifference(t *testing.T) {
	bare := strings.Join(strings.Fields(key)[:2], " ")
	first := Request{SSHKeys: bare + " ann@desk"}
	requireUnchanged(t, Request{SSHKeys: bare + " ann@laptop"}, after(first))
	requireUnchanged(t, Request{SSHKeys: bare}, after(first))

	_, err := Request{SSHKeys: "restrict " + first.SSHKeys}.Plan(tiny, after(first))
	require.ErrorContains(t, err, "differs in ssh_keys;")

	const of070 = "hostname=c48a3625962c8661&ssh_keys=33163e607cf02f7a"
	m := after()
	m.DriverInternalInfo = map[string]any{node.RequestDigestsKey: of070}
	requireUnchanged(t, first, m)
	assert.Contains(t, first.Digests(m.Node), of070+"&", "0.7.0 reads the first value of each name")
}

func TestARebuildReplacesOnlyTheDigestsOfWhatItChanges(t *testing.T) {
	first := Request{SSHKeys: key, RootDisk: "sdb"}
	requireUnchanged(t, first, after(first, Request{Rebuild: true}))
	requireUnchanged(t, Request{UserData: "#!", RootDisk: "sdb"}, after(first, Request{Rebuild: true, UserData: "#!"}))
}

func TestStoredDigestsKeepTheirFormAndAreSecret(t *testing.T) { // L3
	assert.Equal(t, "hostname=c48a3625962c8661", Request{}.Digests(machine().Node))
	assert.True(t, node.SecretKey(node.RequestDigestsKey) && node.WriteOnlyKey(node.RequestDigestsKey))
}

func TestAPackedDriveGetsAWarningInPlaceOfAComparison(t *testing.T) {
	image, parts := Request{Configdrive: "H4sIone"}, Request{Configdrive: map[string]any{"user_data": "#!"}}
	assert.NotEmpty(t, requireUnchanged(t, Request{Configdrive: "H4sItwo"}, after(image)))
	assert.NotEmpty(t, requireUnchanged(t, parts, after(image)))
	assert.NotEmpty(t, requireUnchanged(t, image, after(parts)))

	_, err := image.Plan(tiny, after(Request{}))
	require.ErrorContains(t, err, "differs in configdrive;")
}

func TestAFreshRebuildKeepsOnlyTheDigestOfTheRootDisk(t *testing.T) {
	m := after(Request{RootDisk: "sda", Hostname: "www", VLAN: 7}, Request{Rebuild: true, Fresh: true})
	require.Empty(t, requireUnchanged(t, Request{RootDisk: "sda"}, m))
}
