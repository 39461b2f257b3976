// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

// fit gives a machine a boot disk with a serial number, and a data disk. Their sizes are in GiB.
func (d *demo) fit(t *testing.T, name, serial string, size, dataSize int64) {
	d.machine(t, name, fmt.Sprintf(`{"drives": [
		{"name": "/dev/sda", "model": "Boot", "size": %d, "serial": %q},
		{"name": "/dev/sdb", "model": "Data", "size": %d, "serial": "DATA-%s"}]}`, size<<30, serial, dataSize<<30, name))
}

// withDataDisk returns a folder whose instance runs on a machine with an inspected data disk, and its file with more arguments.
func withDataDisk(t *testing.T, d *demo, api, name string, arguments ...string) (*folder, func(...string) string) {
	d.fit(t, name, "BOOT-"+name, 10, 100)
	for _, verb := range []string{"manage", "inspect", "provide"} {
		d.ferrite(t, "node", "provision", verb, name, "--wait", "--yes")
	}

	file := func(more ...string) string {
		return with(append(append([]string{fmt.Sprintf("selector = %q", name)}, arguments...), more...)...)
	}
	f := newFolder(t, api, file())
	f.apply()
	return f, file
}

func (f *folder) shows() string { return f.run(0, "state", "show", "ferrite_instance.web") }

// oneLine undoes OpenTofu's line breaks.
func oneLine(output string) string { return strings.Join(strings.Fields(output), " ") }

// importedDisk rebuilds an adopted machine that was never inspected. Its smallest disk has data without a header.
func importedDisk(t *testing.T, d *demo) {
	const name = "r01n06"
	former := d.nodes(t, name)[0]
	ports, err := d.api.Ports(t.Context(), name)
	require.NoError(t, err)
	d.ferrite(t, "node", "delete", name, "--yes")

	former.DriverInfo["ipmi_password"] = "password"
	n, err := d.api.CreateNode(t.Context(), client.NewNode{Name: name, Driver: "ipmi", ResourceClass: "demo", DriverInfo: former.DriverInfo})
	require.NoError(t, err)
	_, err = d.api.CreatePort(t.Context(), client.Port{NodeUUID: n.UUID, Address: ports[0].Address})
	require.NoError(t, err)
	d.fit(t, name, "SYSTEM", 960, 240)
	d.ferrite(t, "node", "set", name, "instance_info.image_source="+d.image.URL, "instance_info.image_checksum="+d.image.Checksum)
	d.ferrite(t, "node", "provision", "manage", name, "--wait")
	d.ferrite(t, "node", "provision", "adopt", name, "--wait", "--yes")
	require.NoError(t, d.api.Do(t.Context(), "POST", "/v1/allocations", map[string]string{"name": "web", "node": name}, nil))

	f := newFolder(t, d.urls[0], with("rebuild = true", `root_disk = "SYSTEM"`))
	f.run(0, "import", "ferrite_instance.web", "web")
	f.apply()

	f.write(with("rebuild = true", `root_disk = "largest"`))
	assert.Contains(t, oneLine(f.run(1, "plan")), "name the root disk by its serial number")

	image := fmt.Sprintf("image = \"%s?2\"\nchecksum = %q", d.image.URL, d.image.Checksum)
	f.write(with("rebuild = true", `root_disk = "SYSTEM"`, image))
	assert.Regexp(t, "will overwrite .*serial SYSTEM", f.run(0, "apply", "-auto-approve"))
	drives := d.machine(t, name, "").Drives
	assert.Contains(t, drives[0].Changes, "write_image")
	assert.Empty(t, drives[1].Changes)
	f.plansNothing()
	f.destroy()
}

// replacedDisk gets a boot disk that is larger than the data disk, so "smallest" comes to mean that.
func replacedDisk(t *testing.T, d *demo) {
	const name = "r01n05"
	f, file := withDataDisk(t, d, d.urls[0], name, "rebuild = true", `root_disk = "smallest"`)
	d.fit(t, name, "NEW", 200, 100)

	f.write(file(`hostname = "two"`))
	assert.Equal(t, map[string]string{"ferrite_instance.web": "operation_failed"}, f.failures("apply"))

	f.write(file(`hostname = "two"`, `root_disk = "NEW"`))
	f.apply()
	f.plansNothing()
	assert.Regexp(t, "overwritten_disk .*serial NEW", f.shows())
	drives := d.machine(t, name, "").Drives
	assert.Contains(t, drives[0].Changes, "write_image")
	assert.Empty(t, drives[1].Changes)

	// Another name for that disk, or none, changes nothing.
	before := d.machine(t, name, "")
	for _, disk := range []string{`"largest"`, "null"} {
		f.write(file(`hostname = "two"`, "rebuild = false", "root_disk = "+disk))
		f.apply()
		f.plansNothing()
	}
	assert.Equal(t, before, d.machine(t, name, ""))
	f.destroy()
}

// redirectedDisk points the hints at the data disk: first after a plan was saved, and then after the apply's own plan.
func redirectedDisk(t *testing.T, d *demo) {
	const name = "r01n04"
	hint := func(serial string) {
		d.ferrite(t, "node", "set", name, fmt.Sprintf(`instance_info.root_device={"serial": %q}`, serial), "--yes")
	}
	var plansLeft atomic.Int64
	api := d.proxy(t, func(r *http.Request) bool {
		if r.URL.Path == "/v1/x/plan" && plansLeft.Add(-1) == 0 {
			hint("DATA-" + name)
		}
		return false
	})
	f, file := withDataDisk(t, d, api, name, "rebuild = true")
	before := d.machine(t, name, "")

	f.write(file(`hostname = "two"`))
	assert.Contains(t, f.run(0, "plan", "-out=plan"), "will overwrite /dev/sda")
	hint("DATA-" + name)
	assert.Contains(t, oneLine(f.run(1, "apply", "plan")), "invalid new value for .overwritten_disk")

	hint("BOOT-" + name)
	f.run(0, "plan", "-out=plan")
	plansLeft.Store(2)
	assert.Contains(t, oneLine(f.run(1, "apply", "plan")), "would overwrite /dev/sdb")
	assert.Equal(t, before, d.machine(t, name, ""))

	// The file's disk wins over the hints.
	f.write(file(`hostname = "two"`, `root_disk = "sda"`))
	f.apply()
	after := d.machine(t, name, "")
	assert.Equal(t, before.images()+1, after.images())
	assert.Equal(t, before.Drives[1], after.Drives[1])
	f.destroy()
}

// repairedDisk has its boot disk replaced by a larger one behind OpenTofu's back.
func repairedDisk(t *testing.T, d *demo) {
	const name = "r01n07"
	f, file := withDataDisk(t, d, d.urls[0], name, "rebuild = true", `root_disk = "smallest"`)
	d.fit(t, name, "NEW", 200, 100)
	d.ferrite(t, "node", "rebuild", name, "--yes")
	d.await(t, name+` state="deploy failed"`, 1)
	d.ferrite(t, "node", "rebuild", name, "--root-disk", "NEW", "--yes", "--wait")

	f.write(file(`hostname = "two"`))
	assert.Regexp(t, "will overwrite .*serial NEW", f.run(0, "apply", "-auto-approve"))
	assert.Empty(t, d.machine(t, name, "").Drives[1].Changes)
	f.destroy()
}

// abortedRebuild names the data disk by mistake, and is stopped before it writes.
func abortedRebuild(t *testing.T, d *demo) {
	const name = "r01n09"
	f, _ := withDataDisk(t, d, d.urls[0], name, "rebuild = true")
	before := d.machine(t, name, "")
	ports, err := d.api.Ports(t.Context(), name)
	require.NoError(t, err)

	d.machine(t, name, `{"mac": "52:54:00:aa:bb:09"}`) // so no agent is recognized
	d.ferrite(t, "node", "rebuild", name, "--root-disk", "DATA-"+name, "--yes")
	d.await(t, name+` state="wait call-back"`, 1)
	d.ferrite(t, "node", "provision", "abort", name, "--yes")
	d.machine(t, name, fmt.Sprintf(`{"mac": %q}`, ports[0].Address))
	d.await(t, name+` state="deploy failed"`, 1)

	assert.Regexp(t, "will overwrite .*serial BOOT", f.run(0, "apply", "-auto-approve"))
	assert.Equal(t, before.Drives[1], d.machine(t, name, "").Drives[1])
	f.destroy()
}

// twinDisks has two volumes with their controller's serial number. The hints pass to the second after a plan was saved.
func twinDisks(t *testing.T, d *demo) {
	const name = "r01n08"
	d.machine(t, name, `{"drives": [
		{"name": "/dev/sda", "size": 10737418240, "serial": "RAID1", "wwn": "0x600a"},
		{"name": "/dev/sdb", "size": 10737418240, "serial": "RAID1", "wwn": "0x600b"}]}`)
	for _, verb := range []string{"manage", "inspect", "provide"} {
		d.ferrite(t, "node", "provision", verb, name, "--wait", "--yes")
	}
	arguments := []string{`selector = "` + name + `"`, "rebuild = true", `root_disk = "0x600a"`}
	f := newFolder(t, d.urls[0], with(arguments...))
	f.apply()
	before := d.machine(t, name, "")

	f.write(with(append(arguments, `hostname = "two"`)...))
	f.run(0, "plan", "-out=plan")
	d.ferrite(t, "node", "set", name, `instance_info.root_device={"wwn": "0x600b"}`, "--yes")
	f.run(0, "apply", "plan")
	after := d.machine(t, name, "")
	assert.Equal(t, before.images()+1, after.images())
	assert.Equal(t, before.Drives[1], after.Drives[1])
	f.destroy()
}
