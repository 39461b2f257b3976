// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestRealAgentOnDisksInAnotherOrder rebuilds a machine whose two equal disks have exchanged their names, rebuilds it
// onto a new root disk, and cleans it. By itself, the agent would write both images to the data disk, which comes first,
// and then erase it. At last, the machine's card moves into another machine.
func TestRealAgentOnDisksInAnotherOrder(t *testing.T) { // D1 to D3
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	r := newRealSite(t, true)
	r.enrollByIPMI()
	r.must(http.StatusOK, "PATCH", "/v1/nodes/m", []any{map[string]any{"op": "add", "path": "/automated_clean", "value": false}})
	r.client.cli("node", "inspect", "m")
	r.reaches("manageable")
	r.client.cli("node", "provide", "m", "--wait")

	install := func(verb, userData string) (device string) {
		r.client.cli("node", verb, "m", "--config-drive", fmt.Sprintf(`{"user_data": %q}`, userData))
		r.reaches("active")
		r.prints("user data: " + userData)
		return r.machine.writtenDevice()
	}
	r.image("disk.qcow2")
	require.Equal(t, "/dev/nvme0n1", install("deploy", "#first"))
	const (
		rootDisk = iota
		dataDisk
		usedDisk
		spareDisk
	)
	r.machine.fill(dataDisk)
	data := r.machine.digest(dataDisk)

	r.machine.change(func(h *emulatedParts) { h.order = []int{dataDisk, rootDisk} })
	require.Equal(t, "/dev/nvme1n1", install("rebuild", "#second"))
	require.Equal(t, data, r.machine.digest(dataDisk))

	// The root disk fails. Its slot gets a disk with data, so only the agent can show which of the new disks is empty.
	r.machine.createDisk(usedDisk)
	r.machine.createDisk(spareDisk)
	r.machine.fill(usedDisk)
	used := r.machine.digest(usedDisk)
	r.machine.change(func(h *emulatedParts) { h.order = []int{dataDisk, usedDisk, spareDisk} })
	require.Equal(t, "/dev/nvme2n1", install("rebuild", "#third"))
	require.Equal(t, data, r.machine.digest(dataDisk))

	// The inventory has the data disk under the name that the used disk has now, so that name stops the erasure.
	r.must(http.StatusOK, "PATCH", "/v1/nodes/m", []any{
		map[string]any{"op": "add", "path": "/properties/skip_block_devices", "value": []any{map[string]any{"name": "/dev/nvme1n1"}}},
		map[string]any{"op": "add", "path": "/automated_clean", "value": true},
	})
	require.True(t, r.machine.hasPartitions(spareDisk))
	r.client.cli("node", "undeploy", "m")
	require.Contains(t, r.reaches("clean failed")["last_error"], "has meant both")
	require.True(t, r.machine.hasPartitions(spareDisk))

	bySerial := []any{map[string]any{"serial": fmt.Sprint("disk", dataDisk)}, map[string]any{"serial": fmt.Sprint("disk", usedDisk)}}
	r.must(http.StatusOK, "PATCH", "/v1/nodes/m", []any{
		map[string]any{"op": "add", "path": "/properties/skip_block_devices", "value": bySerial},
		map[string]any{"op": "add", "path": "/maintenance", "value": false},
	})
	r.client.cli("node", "manage", "m", "--wait")
	r.client.cli("node", "provide", "m")
	r.reaches("available")
	require.False(t, r.machine.hasPartitions(spareDisk))
	require.Equal(t, data, r.machine.digest(dataDisk))
	require.Equal(t, used, r.machine.digest(usedDisk))

	r.machine.change(func(h *emulatedParts) { h.serial, h.diskSerial = "FOREIGN1", "foreign" })
	r.image("disk.qcow2")
	r.client.cli("node", "deploy", "m")
	require.Regexp(t, `seems to run on another machine.* serial number FOREIGN1,.*; the record has serial number EMULATED1,`, r.reaches("deploy failed")["last_error"])
	require.False(t, r.machine.hasPartitions(spareDisk))
	require.Equal(t, data, r.machine.digest(dataDisk))
}

// writtenDevice returns where the agent of the boot before this one has written an image.
func (m *emulated) writtenDevice() string {
	text, err := os.ReadFile(m.consoleFile(m.booted() - 1))
	require.NoError(m.t, err)
	found := regexp.MustCompile(`written to device (/dev/\w+)`).FindSubmatch(text)
	require.NotNil(m.t, found, "%s", text)
	return string(found[1])
}

// fill gives a disk a partition that begins with random data.
func (m *emulated) fill(i int) {
	partition := exec.Command("sfdisk", "--quiet", m.disk(i))
	partition.Stdin = strings.NewReader("label: gpt\nstart=1MiB\n")
	out, err := partition.CombinedOutput()
	require.NoError(m.t, err, "%s", out)
	f, err := os.OpenFile(m.disk(i), os.O_WRONLY, 0)
	require.NoError(m.t, err)
	defer f.Close()
	_, err = io.CopyN(io.NewOffsetWriter(f, 1<<20), rand.Reader, 16<<20)
	require.NoError(m.t, err)
}

func (m *emulated) hasPartitions(i int) bool {
	return exec.Command("sfdisk", "--dump", m.disk(i)).Run() == nil
}

// digest covers every byte of a disk.
func (m *emulated) digest(i int) string {
	f, err := os.Open(m.disk(i))
	require.NoError(m.t, err)
	defer f.Close()
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	require.NoError(m.t, err)
	return fmt.Sprintf("%x", sum.Sum(nil))
}
