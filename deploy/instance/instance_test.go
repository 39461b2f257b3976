// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hostaddr"
)

const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICyNAkc6MRvE8hooxOa539e93NWmw5Qfb8O/45sZP/2y ann@desk"

func TestKeysAsPeopleSaveThem(t *testing.T) {
	keys, err := ParseKeys("\uFEFF# team\r\n " + key + "\r\n\r\nfrom=\"192.0.2.0/24\",no-pty " + key)
	require.NoError(t, err)
	assert.Equal(t, []string{key, `from="192.0.2.0/24",no-pty ` + key}, keys)
	for text, want := range map[string]string{
		"-----BEGIN OPENSSH PRIVATE KEY-----": "private key", "---- BEGIN SSH2 PUBLIC KEY ----": "ssh-keygen -i", "# none\n": "no key",
		key + "\n" + key[:40]: "line 2", key[1:]: "line 1", "- " + key: "line 1", "web1 " + key: "line 1", key + key: "line 1", key + "\r" + key: "line 1",
	} {
		_, err := ParseKeys(text)
		assert.ErrorContains(t, err, want, text)
	}
}

func TestRequestsThatSuitNoNode(t *testing.T) {
	for want, q := range map[string]Request{
		"its own checksum": {Checksum: "ab"}, "need an ip": {DNS: "192.0.2.1"}, "one ip": {IP: "192.0.2.7/24"}, "one host name": {Hostname: "web"},
		"from 1 to 4094": {VLAN: 5000}, "leave one of them out": {Bond: "all", MAC: "x"},
		"wanted letters": {Hostname: "{name}\n"}, "would ignore": {UserData: "users: []\n"}, "whole config drive": {UserData: `{"user_data": "#!"}`},
	} {
		q.Image = "debian"
		require.ErrorContains(t, q.Check(true), want)
	}
	require.NoError(t, Request{Image: "debian", UserData: `{"ignition": {}}`, Hostname: "{name}.example"}.Check(true))
	require.NoError(t, Request{Image: "talos", UserData: "version: v1alpha1\n"}.Check(true))
	require.NoError(t, Request{Image: "bottlerocket", UserData: "[settings]\n", OtherReader: true}.Check(true))
}

func machine() Machine {
	return Machine{
		Node: &node.Node{Name: "web_1", ProvisionState: node.Available}, WritesDisks: true, Holder: func(netip.Addr) string { return "" },
		Ports: []*inventory.Port{{Address: "52:54:00:00:00:0a"}, {Address: "52:54:00:00:00:0b"}},
	}
}

func TestAnAddressGoesToOnePortAndIsKept(t *testing.T) {
	m, q := machine(), Request{IP: "192.0.2.7/24", Gateway: "192.0.2.1"}
	_, err := q.Plan(Image{}, m)
	require.ErrorContains(t, err, "several ports")
	q.MAC = "52-54-00-00-00-0B"
	m.NetworkData, _, err = q.network(m)
	require.NoError(t, err)

	p, err := Request{SSHKeys: key}.Plan(Image{User: "debian"}, m)
	require.NoError(t, err)
	assert.Equal(t, "ssh debian@192.0.2.7", p.Connect)
	assert.Equal(t, map[string]any{
		"network_data": m.NetworkData, "meta_data": map[string]any{"hostname": "web-1", "public_keys": map[string]any{"key0": key}},
	}, p.Drive)

	moved, _, err := Request{IP: "192.0.2.8/24"}.network(m)
	require.NoError(t, err)
	c, mac, _ := hostaddr.Read(moved)
	assert.Equal(t, hostaddr.Text{IP: "192.0.2.8/24", Gateway: "192.0.2.1"}, c.Text())
	assert.Equal(t, "52:54:00:00:00:0b", mac)

	m.NetworkData = map[string]any{"links": []any{map[string]any{"type": "bond"}}}
	_, err = q.Plan(Image{}, m)
	require.ErrorContains(t, err, "custom network_data")
}

func TestABondOrAVLANCarriesTheNodesOwnAddress(t *testing.T) {
	m := machine()
	m.NICs = []any{map[string]any{"name": "eno1", "mac_address": "52:54:00:00:00:0A"}, map[string]any{"name": "eno2", "mac_address": "52:54:00:00:00:0c", "has_carrier": false}}
	m.NetworkData, _, _ = Request{IP: "192.0.2.7/24", MAC: "52:54:00:00:00:0b"}.network(m)
	p, err := Request{Bond: "eno1,eno2", VLAN: 100}.Plan(Image{}, m)
	require.NoError(t, err)
	c, _, _ := hostaddr.Read(p.Patch[len(p.Patch)-1].Value.(map[string]any))
	assert.Equal(t, hostaddr.Text{IP: "192.0.2.7/24", Bond: "52:54:00:00:00:0a 52:54:00:00:00:0c", BondMode: "active-backup", VLAN: "100"}, c.Text())
	assert.Contains(t, strings.Join(p.Warnings, " "), `("eno2") had no link`)

	m.NetworkData = c.NetworkData("")
	p, err = Request{}.Plan(Image{}, m)
	require.NoError(t, err)
	assert.Contains(t, strings.Join(p.Warnings, " "), "without a config drive the machine does not learn of its network (a bond of 2 cards")

	m.Ports[0].PortgroupUUID, m.Ports[1].PortgroupUUID = "g", "g"
	m.Groups = []*inventory.Portgroup{{UUID: "g", Name: "uplink", Mode: "802.3ad"}}
	_, err = Request{Bond: "eno1,eno2"}.Plan(Image{}, m)
	require.ErrorContains(t, err, `is in the port group "uplink"`)
}

func TestNothingOfAnEarlierImageStays(t *testing.T) {
	m := machine()
	m.InstanceInfo = map[string]any{"image_name": "old", "image_os_hash_value": strings.Repeat("a", 64), "traits": []any{}}
	m.InstanceInfo["ironic_ramdisk_deploy"] = true
	p, err := Request{}.Plan(Image{URL: "http://a/b", Checksum: "http://a/SUMS"}, m)
	require.NoError(t, err)
	assert.Nil(t, p.Drive)
	assert.Equal(t, []Op{
		{"add", "/instance_info/image_checksum", "http://a/SUMS"},
		{"remove", "/instance_info/image_name", nil},
		{"remove", "/instance_info/image_os_hash_value", nil},
		{"add", "/instance_info/image_source", "http://a/b"},
		{"remove", "/instance_info/ironic_ramdisk_deploy", nil},
	}, p.Patch)
}

func TestARootDiskLeftByAnEarlierAttemptIsReported(t *testing.T) {
	m := machine()
	m.Properties = map[string]any{"root_device": map[string]any{"serial": "new"}}
	m.InstanceInfo = map[string]any{"root_device": map[string]any{"serial": "old"}}
	p, err := Request{}.Plan(Image{}, m)
	require.NoError(t, err)
	assert.Contains(t, p.Warnings[0], "overrides properties.root_device")
}
