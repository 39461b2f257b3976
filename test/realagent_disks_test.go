// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	apiclient "ferrite/client"
	"ferrite/internal/diskimage"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/testwait"
)

// inventedDisks are a boot disk, a data disk, an SD card without a serial number, and two volumes with that of their controller.
var inventedDisks = []agents.Drive{
	{Name: "/dev/sda", Model: "Boot", Size: 447 << 30, Serial: "ROOT1", Transport: "sata", Partitions: 2},
	{Name: "/dev/sdb", Model: "MZ7LH3T8", Size: 3840755982336, Serial: "DATA1", WWN: "0x5001", Transport: "sata", Partitions: 1},
	{Name: "/dev/mmcblk0", Model: "Card", Size: 15 << 30, Transport: "usb", Partitions: 1},
	{Name: "/dev/sdc", Model: "VolumeA", Size: 100 << 30, Serial: "CTRL", Transport: "sas", Partitions: 11},
	{Name: "/dev/sdd", Model: "VolumeB", Size: 120 << 30, Serial: "CTRL", Transport: "sas", Partitions: 1},
}

// TestRealAgentKeepsToThePlan compares plans with the disks that the real agent selects. It needs no emulator: the agent runs in the
// ramdisk's folder, which has no block device, and testdata/agent/invented_disks.py stands in for its tools.
func TestRealAgentKeepsToThePlan(t *testing.T) {
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	m := newInventedMachine(t)
	m.protect(`[{"serial": "DATAl"}]`) // There is no inventory yet, so the running agent lists the disks.
	m.request("provide")
	assert.Empty(t, m.boot("clean failed"))
	assert.Contains(t, m.must(http.StatusOK, "GET", "/v1/nodes/m", nil)["last_error"], "DATA1")
	m.patch("/maintenance", false)
	m.request("manage")
	m.rests("manageable")
	m.protect(`[{"model": "MZ7LH3T8"}]`)
	m.request("provide")
	assert.ElementsMatch(t, []string{"/dev/sda", "/dev/mmcblk0", "/dev/sdc", "/dev/sdd"}, slices.Collect(maps.Keys(m.boot("available"))))
	m.request("manage")
	m.rests("manageable")

	m.request("inspect")
	m.boot("manageable")

	for list, spared := range map[string]string{
		`[{"serial": "DATA1"}]`: "/dev/sdb", `[{"name": "/dev/sdb"}]`: "/dev/sdb", `[{"model": "MZ7LH3T8"}]`: "/dev/sdb",
		`[{"model": "VolumeA"}]`: "/dev/sdc", `[{"size": 15}]`: "/dev/mmcblk0",
	} {
		m.protect(list)
		plan := m.plan("provide", nil)
		m.request("provide")
		changed := m.boot("available")
		assert.Equal(t, plan, changed, list)
		assert.Len(t, changed, len(inventedDisks)-1, list)
		assert.NotContains(t, changed, spared, list)
		m.request("manage")
		m.rests("manageable")
	}
	for _, list := range []string{`[{"size": 3577}]`, `[{"serial": "DATAl"}]`} {
		m.protect(list)
		m.must(http.StatusBadRequest, "PUT", "/v1/nodes/m/states/provision", map[string]any{"target": "provide"})
	}

	m.patch("/automated_clean", false)
	m.request("provide")
	m.rests("available")
	for _, c := range []struct{ list, choice, root string }{
		{`[]`, "", "/dev/sdc"},
		{`[{"model": "Card"}]`, "", "/dev/sdc"},
		{`[{"model": "Card"}, {"serial": "CTRL"}]`, "", "/dev/sda"},
		{`[{"size": "< 200"}, {"serial": "ROOT1"}]`, "", "/dev/sdb"},
		{`[]`, "smallest", "/dev/sdc"},
		{`[]`, "VolumeB", "/dev/sdd"},
		{`[]`, "DATA1", "/dev/sdb"},
		{`[{"name": "/dev/sdb"}]`, "largest", "/dev/sda"},
	} {
		m.protect(c.list)
		d := apiclient.Deployment{Image: m.image, Checksum: strings.Repeat("0", 64), RootDisk: c.choice}
		plan := m.plan("active", map[string]any{"deployment": d})
		m.must(http.StatusAccepted, "POST", "/v1/x/nodes/m/deploy", d)
		assert.Equal(t, map[string]string{c.root: apiclient.DiskWritten}, plan, c)
		assert.Equal(t, plan, m.boot("deploy failed"), c)
	}
}

// inventedMachine is the node m, whose power is only recorded.
type inventedMachine struct {
	*ensemble
	root, image string
}

const inventedMAC = "52:54:00:00:00:38"

func newInventedMachine(t *testing.T) inventedMachine {
	root := filepath.Join(os.Getenv("AGENT_RAMDISK"), "debian")
	require.NoError(t, filepath.WalkDir(filepath.Join(root, "dev"), func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type() == fs.ModeDevice {
			return fmt.Errorf("the agent could reach the block device %s", path)
		}
		return err
	}))
	require.NoError(t, exec.Command("ip", "link", "set", "lo", "up").Run())
	files := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(diskimage.Sample(nil)) }))
	t.Cleanup(files.Close)
	m := inventedMachine{root: root, image: files.URL + "/disk.raw", ensemble: prepared(t, 1, "--agent-require-tls=false",
		"--boot-listen", fmt.Sprint("127.0.0.1:", freePort(t, "tcp")), "--deploy-kernel", files.URL, "--deploy-ramdisk", files.URL)}
	m.startAll()
	n := m.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{
		"name": "m", "driver": "fake-hardware", "boot_interface": "ipxe", "deploy_interface": "direct", "inspect_interface": "agent",
	})
	m.must(http.StatusCreated, "POST", "/v1/ports", map[string]any{"node_uuid": n["uuid"], "address": inventedMAC})
	m.request("manage")
	m.rests("manageable")
	return m
}

func (m inventedMachine) patch(path string, value any) {
	m.must(http.StatusOK, "PATCH", "/v1/nodes/m", []any{map[string]any{"op": "add", "path": path, "value": value}})
}

func (m inventedMachine) protect(list string) {
	m.patch("/properties/skip_block_devices", json.RawMessage(list))
}

func (m inventedMachine) request(target string) {
	m.must(http.StatusAccepted, "PUT", "/v1/nodes/m/states/provision", map[string]any{"target": target})
}

func (m inventedMachine) rests(state string) {
	m.t.Helper()
	var n map[string]any
	testwait.Poll(patience, func() bool {
		n = m.must(http.StatusOK, "GET", "/v1/nodes/m", nil)
		ended := n["provision_state"] == state || strings.HasSuffix(fmt.Sprint(n["provision_state"]), "failed")
		return ended && n["reservation"] == nil
	})
	require.Equal(m.t, state, n["provision_state"], n["last_error"])
}

// plan returns the fates of the disks that a request would change.
func (m inventedMachine) plan(target string, args map[string]any) map[string]string {
	api := apiclient.New(m.all[0].api)
	defer api.Close()
	plan, err := api.Plan(m.t.Context(), apiclient.JobRequest{Selector: "m", Verb: "provision", Target: target, Args: args})
	require.NoError(m.t, err)
	fates := map[string]string{}
	for _, d := range plan.Groups[0].Disks {
		if d.Fate != apiclient.DiskSpared {
			fates[d.Name] = d.Fate
		}
	}
	return fates
}

// boot runs the agent until the node is in a state, and returns the fates of the disks that it has changed, wholly or in part.
func (m inventedMachine) boot(state string) map[string]string {
	script, err := os.ReadFile("testdata/agent/invented_disks.py")
	require.NoError(m.t, err)
	machine, err := json.Marshal(map[string]any{"mac": inventedMAC, "disks": inventedDisks})
	require.NoError(m.t, err)
	api, port := m.all[0].api, fmt.Sprint(freePort(m.t, "tcp"))
	args := []string{
		m.root, "python3", "-Bc", string(script), string(machine), "--api_url", api, "--listen_host", "127.0.0.1", "--listen_port", port,
		"--advertise_host", "127.0.0.1", "--advertise_port", port, "--noenable_auto_tls", "--lookup_interval", "1",
	}
	if state == "manageable" {
		args = append(args, "--inspection_callback_url", api+"/v1/continue_inspection", "--inspection_collectors", "default")
	}
	agent := runAs(m.t, "chroot", nil, args...)
	defer agent.kill()
	m.rests(state)
	fates := map[string]string{}
	for _, line := range regexp.MustCompile(`(?m)^(erased|written) (\S+) as`).FindAllStringSubmatch(agent.out.String(), -1) {
		fates[line[2]] = line[1]
	}
	return fates
}
