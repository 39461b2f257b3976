// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// driveOf returns a config drive of 200 KB that does not compress, and the checksum that an agent reports for it.
func driveOf(seed int) (drive, sum string) {
	raw := make([]byte, 150<<10)
	_, _ = rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8)}).Read(raw)
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write(raw)
	_ = z.Close()
	return base64.StdEncoding.EncodeToString(packed.Bytes()), fmt.Sprintf("%x", sha256.Sum256(raw))
}

// writtenDrive returns the checksum of the config drive on a machine's disk, and the time of the last write.
func (y *yard) writtenDrive(machine int) (sum, at string) {
	r, err := http.Get(fmt.Sprintf("http://%s/bmcs/%d/agent", y.farm.control, machine))
	require.NoError(y.t, err)
	defer r.Body.Close()
	var l struct {
		Disk struct {
			Drive string `json:"config_drive"`
			Time  string
		}
	}
	require.NoError(y.t, json.NewDecoder(r.Body).Decode(&l))
	return l.Disk.Drive, l.Disk.Time
}

const yardSize = 100

// enrollInspected makes a Redfish machine available, with an inventory and BIOS settings. It takes the next one that is placed on a conductor.
func (x *expedition) enrollInspected(redfishPort string, at *site) *traveller {
	v := &traveller{}
	if len(x.group) > 0 {
		v.machine = x.group[len(x.group)-1].machine
	}
	for v.uuid == "" {
		v.machine++
		require.Less(x.t, v.machine, yardSize)
		id := x.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{
			"driver": "redfish", "boot_interface": "ipxe", "deploy_interface": "direct", "inspect_interface": "agent", "bios_interface": "redfish", "automated_clean": false,
			"driver_info": map[string]any{"redfish_address": "http://" + x.farm.address(v.machine) + redfishPort, "redfish_username": "admin", "redfish_password": "password"},
		})["uuid"].(string)
		testwait.Until(x.t, "all to agree on a node's owner", func() bool { return x.placed(id) != nil })
		if x.placed(id) == at {
			v.uuid = id
		} else {
			x.must(http.StatusNoContent, "DELETE", "/v1/nodes/"+id, nil)
		}
	}
	x.must(http.StatusCreated, "POST", "/v1/ports", map[string]any{"node_uuid": v.uuid, "address": x.farm.get(v.machine)["mac"]})
	for _, j := range [][2]string{{"manage", "manageable"}, {"inspect", "manageable"}, {"provide", "available"}} {
		x.begin(v, map[string]any{"target": j[0]})
		x.arrives(v, journey{to: j[1]})
	}
	require.NotEmpty(x.t, x.must(http.StatusOK, "GET", "/v1/nodes/"+v.uuid+"/bios", nil)["bios"])
	require.NotEmpty(x.t, x.must(http.StatusOK, "GET", "/v1/nodes/"+v.uuid+"/inventory", nil)["inventory"])
	x.prepare(v.uuid)
	return v
}

// inspectedOn starts three conductors of a release, with four available machines. Each conductor owns at least one.
func inspectedOn(t *testing.T, release string) *expedition {
	t.Helper()
	port := fmt.Sprintf(":%d", freePort(t, "tcp"))
	x := &expedition{yard: newYard(t, release, func(*site) []string { return nil }, yardSize, "--redfish", port, "--redfish-plain", "--redfish-vendor", "dell")}
	for _, at := range []int{1, 0, 0, 2} {
		x.group = append(x.group, x.enrollInspected(port, x.all[at]))
	}
	return x
}

// deploy begins a deployment with the machine's own config drive.
func (x *expedition) deploy(v *traveller, verb string) {
	drive, _ := driveOf(v.machine)
	x.begin(v, map[string]any{"target": verb, "configdrive": drive})
}

// deployed waits for the end of that, and returns when the disk was written.
func (x *expedition) deployed(v *traveller) (at string) {
	x.arrives(v, journey{to: "active"})
	_, want := driveOf(v.machine)
	got, at := x.writtenDrive(v.machine)
	require.Equal(x.t, want, got, "the drive of machine %d", v.machine)
	return at
}

// crashWhileDeploying kills all conductors while the last agent is at work, and lets another binary finish the deployments. It waits until each
// agent has got a command: an agent gets its token only once, so one whose lookup is cut off is lost to its flow.
func (x *expedition) crashWhileDeploying(verb, bin string) {
	for _, v := range x.group {
		v.told = len(x.ledger(v.machine).Commands)
		x.deploy(v, verb)
	}
	for _, v := range x.group {
		testwait.Until(x.t, "the first command to an agent", func() bool { return len(x.ledger(v.machine).Commands) > v.told })
	}
	x.crashAndStartAs(bin)
	for _, v := range x.group {
		x.deployed(v)
	}
}

func TestUpgradeByACrashInTheMiddleOfDeployments(t *testing.T) { // L1
	for _, release := range []string{"0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"} {
		t.Run(release, func(t *testing.T) {
			x := inspectedOn(t, releaseBinary(t, release))
			x.crashWhileDeploying("active", "")
		})
	}
}

// A cluster of 0.2.0, the last version without large values, is upgraded by a full stop, and killed while it moves its records.
func TestUpgradeMovesLargeValues(t *testing.T) { // L1, L7
	const ballast = 200 // nodes with drives, so that the move lasts long enough to be interrupted
	previous := releaseBinary(t, "0.2.0")
	x := inspectedOn(t, previous)
	c1, c3 := x.all[0], x.all[2]
	for i := range ballast {
		drive, _ := driveOf(100 + i)
		x.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"driver": "fake-hardware", "instance_info": map[string]any{"configdrive": drive}})
	}
	get := func(path string) map[string]any { _, doc, _ := x.ask("GET", path, nil); return doc }
	answers := func() map[string]any {
		all := largeAnswers(func(path string) map[string]any {
			_, doc, _, err := x.do(c1, "GET", path, nil, nil)
			require.NoError(t, err)
			return doc
		})
		for _, v := range x.group {
			_, _, header, err := x.do(c1, "GET", "/v1/nodes/"+v.uuid, nil, nil)
			require.NoError(t, err)
			require.NotEmpty(t, header.Get("ETag"))
			all[v.uuid] = header.Get("ETag")
		}
		return all
	}
	for _, v := range x.group {
		x.deploy(v, "active")
		x.deployed(v)
	}

	// 0.5.0 is the last release that serves without the move, and so gives the answers to compare with.
	c3.args = append(c3.args, "--keep-old-formats")
	x.crashAndStartAs(releaseBinary(t, "0.5.0"))
	require.EqualValues(t, 1, clusterVersion(c1)["current"])
	before := answers()

	for _, s := range x.all {
		s.p.kill()
		s.bin = ""
	}
	for _, s := range x.all {
		s.launch()
	}
	testwait.Until(t, "a part of the records to be moved", func() bool {
		switched, left := formatsOf(get("/v1/x/cluster"))
		return switched && left > 0 && left < ballast
	})
	for _, s := range x.all {
		s.p.kill()
	}
	logged := func(line string) bool {
		return slices.ContainsFunc(x.all, func(s *site) bool { return strings.Contains(s.p.out.String(), line) })
	}
	require.False(t, logged("have been moved out of their records"), "the kill came too late")
	x.startAll()
	testwait.Until(t, "the move to end", func() bool { return logged("have been moved out of their records") })
	testwait.Until(t, "all to have applied it", func() bool { _, left := formatsOf(get("/v1/x/cluster")); return left == 0 })
	require.Empty(t, lost("", before, answers()))

	for _, v := range x.group {
		_, was := x.writtenDrive(v.machine)
		x.begin(v, map[string]any{"target": "rebuild"})
		require.NotEqual(t, was, x.deployed(v))
	}

	c3.ends()
	c3.args = c3.args[:len(c3.args)-1] // 0.2.0 does not know keep_old_formats
	c3.refusesToStart(previous, "written by a newer ferrite")
	c3.bin = ""
	x.startAll()
}
