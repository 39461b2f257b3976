// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func inPlace(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], with("vlan = 7"))
	f.apply()
	id, first := d.allocations(t)[0].UUID, d.machine(t, "r01n02", "")
	change := func(arguments ...string) ledger {
		f.write(with(append(arguments, "rebuild = true")...))
		f.apply()
		f.plansNothing()
		return d.machine(t, "r01n02", "")
	}

	assert.Equal(t, first, change("vlan = 7", "user_data = null", `user_data_wo = "#cloud-config\nhostname: www\n"`, "user_data_wo_version = 1"))
	second := change("vlan = 7", "user_data = null", `user_data_wo = "#cloud-config\nhostname: w\n"`, "user_data_wo_version = 2")
	assert.NotEqual(t, first.Disk.ConfigDrive, second.Disk.ConfigDrive)

	f.write(with("rebuild = true", fmt.Sprintf("image = %q", d.image.URL), fmt.Sprintf(`checksum = "%064d"`, 0)))
	assert.Equal(t, map[string]string{"ferrite_instance.web": "operation_failed"}, f.failures("apply"))
	assert.Contains(t, f.changes(), "0 to add, 1 to change, 0 to destroy")

	assert.Empty(t, change("user_data = null", "hostname = null", "ip = null").Disk.ConfigDrive)
	assert.NotContains(t, d.nodes(t, "r01n02")[0].InstanceInfo, "network_data")

	own := change("user_data = null", "hostname = null", "ip = null", `configdrive = jsonencode({ meta_data = { a = "b" } })`)
	assert.NotEmpty(t, own.Disk.ConfigDrive)
	assert.Equal(t, id, d.allocations(t)[0].UUID)
	f.destroy()
}

// leftovers has a file that would be complete only with the card that a colleague's rebuild has chosen.
func leftovers(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], web)
	f.apply()

	const mac = "52:54:00:aa:bb:01"
	var port struct{ UUID string }
	card := map[string]string{"node_uuid": d.nodes(t, "r01n02")[0].UUID, "address": mac}
	require.NoError(t, d.api.Do(t.Context(), "POST", "/v1/ports", card, &port))
	d.ferrite(t, "node", "rebuild", "r01n02", "--hostname", "other", "--vlan", "9", "--mac", mac, "--yes", "--wait")

	f.write(with("rebuild = true"))
	assert.Contains(t, f.run(1, "plan"), "Error: invalid_request")

	f.write("")
	f.apply()
	require.NoError(t, d.api.Do(t.Context(), "DELETE", "/v1/ports/"+port.UUID, nil, nil))
}

// interruptedRebuild must end with one rebuild, because a second would cost what the new system has written.
func interruptedRebuild(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], web)
	f.apply()

	for i, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		before := d.machine(t, "r01n02", "")
		d.delay(t, "r01n02", "250ms")
		f.write(with("rebuild = true", fmt.Sprintf(`hostname = "www%d"`, i)))
		c, _ := f.start("apply", "-auto-approve")
		d.await(t, "r01n02 state!=active", 1)
		require.NoError(t, syscall.Kill(-c.Process.Pid, signal))
		require.Error(t, c.Wait())

		assert.Contains(t, f.changes(), "0 to add, 1 to change, 0 to destroy")
		d.delay(t, "r01n02", "0s")
		f.apply()
		f.plansNothing()
		assert.Equal(t, before.images()+1, d.machine(t, "r01n02", "").images())
	}
	f.destroy()
}
