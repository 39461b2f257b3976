// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/instance/answerfile"
	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
)

func kickstart(answers string) Request {
	return Request{Installer: &Installer{
		Kernel: "http://192.0.2.1/linux", Initrd: "file:///srv/initrd", Arguments: "inst.ks=__FERRITE_ANSWER_URL__", AnswerFile: []byte(answers + "__FERRITE_DONE_URL__"),
	}}
}

func TestAnInstallerThatCouldNotSucceedIsRefused(t *testing.T) {
	iso := func(q *Request, name string) {
		q.Installer = &Installer{ISO: "http://192.0.2.1/a.iso", AnswerFile: q.Installer.AnswerFile, AnswerName: name}
	}
	for want, change := range map[string]func(*Request){
		"replaces the image":          func(q *Request) { q.Image = "debian" },
		"from its answer file":        func(q *Request) { q.RootDisk = "sda" },
		"has its own kernel":          func(q *Request) { q.Installer.ISO = "http://192.0.2.1/a.iso" },
		"incomplete":                  func(q *Request) { q.Installer.Initrd = "" },
		`"linux" is invalid`:          func(q *Request) { q.Installer.Kernel = "linux" },
		"wanted at most 131072":       func(q *Request) { q.Installer.AnswerFile = make([]byte, answerfile.MaxSize+1) },
		"at most a week":              func(q *Request) { q.Installer.Timeout = -1 },
		"do not name the answer file": func(q *Request) { q.Installer.Arguments = "quiet" },
		"stands for nothing":          func(q *Request) { q.Installer.AnswerFile = nil },
		"nothing would end":           func(q *Request) { q.Installer.AnswerFile = []byte("reboot") },
		"__FERRITE_HOST__ is no":      func(q *Request) { *q = kickstart("__FERRITE_HOST__ ") },
		"__ferrite_ip__ is no":        func(q *Request) { *q = kickstart("__ferrite_ip__ ") },
		`name is "../ks.cfg"`:         func(q *Request) { iso(q, "../ks.cfg") },
	} {
		q := kickstart("")
		require.NoError(t, q.Check(true))
		change(&q)
		require.ErrorContains(t, q.Check(true), want)
	}
}

func TestAnInstallerGetsTheNodesValues(t *testing.T) {
	address, err := hostaddr.Parse(hostaddr.Text{IP: "192.0.2.7/25", Gateway: "192.0.2.1", DNS: "192.0.2.53,192.0.2.54"})
	require.NoError(t, err)
	m := Machine{Node: &node.Node{Name: "web_1", ProvisionState: node.DeployFailed, InstanceInfo: map[string]any{"image_source": "http://192.0.2.1/old.raw"}}}
	q := kickstart("__FERRITE_HOSTNAME__ __FERRITE_IP__ __FERRITE_PREFIX__ __FERRITE_NETMASK__ __FERRITE_GATEWAY__ __FERRITE_DNS__ __FERRITE_MAC__ ")
	_, err = q.Plan(Image{}, m)
	require.ErrorContains(t, err, "no value for __FERRITE_DNS__")

	m.NetworkData = address.NetworkData("52:54:00:00:00:01")
	q.Installer.Arguments += " hostname=__FERRITE_HOSTNAME__"
	p, err := q.Plan(Image{}, m)
	require.NoError(t, err)
	require.Equal(t, "web-1 192.0.2.7 25 255.255.255.128 192.0.2.1 192.0.2.53 52:54:00:00:00:01 __FERRITE_DONE_URL__", string(p.Installer.Answers))
	require.Equal(t, "inst.ks=__FERRITE_ANSWER_URL__ hostname=web-1", p.Installer.Arguments)
	require.Equal(t, []Op{{"remove", "/instance_info/image_source", nil}}, p.Patch)
	require.Empty(t, p.Warnings)

	q = kickstart(string(bytes.Repeat([]byte("__FERRITE_HOSTNAME__ "), 6000)))
	q.Hostname = "a-name-that-is-longer-than-its-placeholder"
	_, err = q.Plan(Image{}, m)
	require.ErrorContains(t, err, "with its values")
}

func TestAnInstallerOnACDIsWarnedOfWhatFerriteCannotPrevent(t *testing.T) {
	m := Machine{Node: &node.Node{ProvisionState: node.Available, Interfaces: map[string]string{"boot": "redfish-virtual-media"}}}
	for want, i := range map[string]*Installer{
		"the installer starts over": {Kernel: "http://k", Initrd: "http://i", UntilPowerOff: true},
		`answer file "web1.ks"`:     {ISO: "http://iso", AnswerName: "web1.ks", AnswerFile: []byte("__FERRITE_STARTED_URL__")},
	} {
		p, err := Request{Installer: i}.Plan(Image{}, m)
		require.NoError(t, err)
		require.Len(t, p.Warnings, 1)
		require.Contains(t, p.Warnings[0], want)
	}
}
