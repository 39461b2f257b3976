// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

func TestImageLayouts(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		const reboot = `,"deploy_steps":[{"interface":"power","step":"reboot","args":{},"priority":70}]`
		newFlowRig(t, 6, func(c *Config) { c.Direct.BIOSBootLoader = true }).together(map[string]func(flowRig){
			"partition image": func(r flowRig) {
				name := r.available(0, "direct")
				r.set(name, "/instance_info/image_type", `"partition"`)
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`, "no root_gb")
				r.set(name, "/instance_info/root_gb", `"10"`)
				r.set(name, "/instance_info/ephemeral_gb", "1")
				r.move(name, "active", `,"configdrive":{"meta_data":{"hostname":"x"}}`, "active")
				d := r.farm.Look(0).Disk
				require.True(r.t, d.Type == "partition" && d.Bootloader && d.ConfigDrive != "", "%+v", d)
				r.set(name, "/instance_info/root_gb", "20")
				r.set(name, "/instance_info/preserve_ephemeral", "true")
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"rebuild"}`, "wanted the deployed 10")
				r.set(name, "/instance_info/image_type", `"whole-disk"`)
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"rebuild"}`, "overwrites the whole disk")
			},
			"partition image and a reboot": func(r flowRig) {
				name := r.available(1, "direct")
				r.set(name, "/instance_info/image_type", `"partition"`)
				r.set(name, "/instance_info/root_gb", "10")
				r.move(name, "active", reboot, "deploy failed", "does not know the root partition")
			},
			"qcow2 with a checksum file and a reboot": func(r flowRig) {
				name := r.available(2, "direct")
				r.set(name, "/instance_info/image_disk_format", `"qcow2"`)
				forMachines := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
					if q.URL.Path == "/SHA256SUMS" {
						w.WriteHeader(http.StatusForbidden)
					}
					_, _ = w.Write([]byte{'Q', 'F', 'I', 0xfb, 7: 3, 23: 16, 29: 16, 39: 1, 45: 3, 511: 0}) // the header of a disk of 1 MiB
				}))
				defer forMachines.Close()
				r.set(name, "/instance_info/image_source", strconv.Quote(forMachines.URL+"/disk.qcow2"))
				r.set(name, "/instance_info/image_checksum", strconv.Quote(forMachines.URL+"/SHA256SUMS")) // so the agent gets the URL, not the sum
				r.move(name, "active", reboot, "active")
			},
			"checksum in capitals, beside a stray algorithm": func(r flowRig) {
				name := r.available(4, "direct")
				r.set(name, "/instance_info/image_checksum", strconv.Quote(strings.ToUpper(r.sum)))
				r.set(name, "/instance_info/image_os_hash_algo", `"sha256"`)
				r.move(name, "active", "", "active")
				require.True(r.t, r.farm.Look(4).Disk.Checked)
			},
			"RAID root volume only": func(r flowRig) {
				name := installable(r.t, r.c, r.bmcs, 5)
				r.set(name, "/raid_interface", `"agent"`)
				r.want(204, "PUT", "nodes/"+name+"/states/raid", `{"logical_disks":[{"size_gb":8,"raid_level":"1","is_root_volume":true},{"size_gb":9,"raid_level":"0"}]}`)
				r.move(name, "clean", stepsOf("clean", `raid.create_configuration,"args":{"create_nonroot_volumes":false}`), "manageable", `"local_gb":8`)
				require.Len(r.t, r.farm.Look(5).Disk.RAID.(map[string]any)["logical_disks"], 1)
			},
			"software RAID under legacy BIOS": func(r flowRig) {
				name := r.available(3, "direct")
				r.set(name, "/instance_info/deploy_boot_mode", `"bios"`)
				r.set(name, "/raid_interface", `"agent"`)
				r.want(204, "PUT", "nodes/"+name+"/states/raid", `{"logical_disks":[{"size_gb":"MAX","raid_level":"1","controller":"software"}]}`)
				r.move(name, "active", "", "deploy failed", "set image_rootfs_uuid")
				r.set(name, "/instance_info/image_rootfs_uuid", `"0fe221fe-0000-4000-8000-000000000001"`)
				r.move(name, "active", "", "active")
				require.True(r.t, r.farm.Look(3).Disk.Bootloader)
			},
		})
	})
}

func TestAnImagesGRUBRunsOnlyIfAllowed(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		const advice = "set agent.enable_bios_bootloader_install"
		newFlowRig(t, 2, nil).together(map[string]func(flowRig){
			"partition image": func(r flowRig) {
				name := r.available(0, "direct")
				r.set(name, "/instance_info/image_type", `"partition"`)
				r.set(name, "/instance_info/root_gb", "10")
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`, advice)
				r.set(name, "/instance_info/image_type", `"whole-disk"`)
				r.move(name, "active", "", "active")
			},
			"an array made by a deploy step": func(r flowRig) {
				name := r.available(1, "direct")
				r.set(name, "/instance_info/deploy_boot_mode", `"bios"`)
				r.set(name, "/raid_interface", `"agent"`)
				r.move(name, "active", `,"deploy_steps":[{"interface":"raid","step":"apply_configuration","priority":90,
				"args":{"raid_config":{"logical_disks":[{"size_gb":"MAX","raid_level":"1","controller":"software"}]}}}]`, "deploy failed", advice)
				require.False(r.t, r.farm.Look(1).Disk.Bootloader)
			},
		})
	})
}
