// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

// invalid returns the reasons of validate by interface.
func (r flowRig) invalid(name string) map[string]string {
	var all map[string]struct {
		Result bool
		Reason string
	}
	require.NoError(r.t, json.Unmarshal([]byte(r.want(200, "GET", "nodes/"+name+"/validate", "")), &all))
	reasons := map[string]string{}
	for kind, v := range all {
		if !v.Result {
			reasons[kind] = v.Reason
		}
	}
	return reasons
}

func TestValuesThatCannotWorkAreRefusedBeforeTheFirstSwitch(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		const glance = `"8a81759a-f29b-454b-8ab3-161c6ca1882c"`
		r := newFlowRig(t, 2, func(c *Config) { c.Policy.AutomatedClean, c.Direct.InspectHooks = true, []string{"root-device"} })
		idle, running := installable(t, r.c, r.bmcs, 0), installable(t, r.c, r.bmcs, 1)
		for _, name := range []string{idle, running} {
			r.set(name, "/rescue_interface", `"agent"`)
			r.set(name, "/inspect_interface", `"agent"`)
			r.set(name, "/raid_interface", `"agent"`)
			r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
		}
		r.move(running, "adopt", "", "active")
		requests := map[string][2]string{
			"rebuild": {running, ""}, "rescue": {running, `,"rescue_password":"x"`}, "service": {running, stepsOf("service", "deploy.burnin_cpu")},
			"provide": {idle, ""}, "inspect": {idle, ""}, "clean": {idle, stepsOf("clean", "deploy.erase_devices")},
		}
		const all, instance = "rebuild rescue service provide inspect clean", "rebuild rescue service inspect clean"
		for _, c := range []struct{ path, value, says, verbs, kinds string }{
			{"/properties/root_device", `{"serail":"X"}`, "serail", "rebuild inspect", "deploy inspect"},
			{"/instance_info/root_device", `{"size":"400GB"}`, "instance_info.root_device", "rebuild", "deploy"},
			{"/properties/skip_block_devices", `[{"label":"/dev/sdb"}]`, "skip_block_devices", "rebuild service provide inspect clean", "deploy"},
			{"/properties/capabilities", `"boot_mode:efi"`, "boot_mode in properties.capabilities", all, "boot deploy inspect rescue"},
			{"/instance_info/capabilities", `{"boot_mode":"legacy"}`, "legacy", instance, "boot deploy"},
			{"/instance_info/capabilities", `{"secure_boot":"yes"}`, "secure_boot", instance, "boot deploy"},
			{"/instance_info/capabilities", `["boot_mode:bios"]`, "wanted an object", instance, "boot deploy"},
			{"/instance_info/deploy_boot_mode", `"efi"`, "deploy_boot_mode", instance, "boot deploy"},
			{"/instance_info/image_type", `"Partition"`, "Partition", "rebuild", "deploy"},
			{"/instance_info/image_disk_format", `"QCOW2"`, "image_disk_format", "rebuild", "deploy"},
			{"/driver_info/deploy_kernel", glance, "deploy_kernel", all, "boot deploy inspect rescue"},
			{"/driver_info/deploy_ramdisk", `"/srv/ipa.initramfs"`, "deploy_ramdisk", all, "boot deploy"},
		} {
			for _, name := range []string{idle, running} {
				r.set(name, c.path, c.value)
			}
			for verb := range strings.FieldsSeq(c.verbs) {
				r.want(400, "PUT", "nodes/"+requests[verb][0]+"/states/provision", fmt.Sprintf(`{"target":%q%s}`, verb, requests[verb][1]), c.says)
			}
			for kind := range strings.FieldsSeq(c.kinds) {
				require.Contains(t, r.invalid(running)[kind], c.says, kind)
			}
			for _, name := range []string{idle, running} {
				r.want(200, "PATCH", "nodes/"+name, fmt.Sprintf(`[{"op":"remove","path":%q}]`, c.path))
			}
		}
		r.want(400, "PUT", "nodes/"+running+"/states/provision", `{"target":"service"`+stepsOf("service", "raid.create_configuration")+"}", "needs a target RAID")
		r.set(running, "/properties", `{"capabilities":"boot_mode:bios","root_device":{"size":">= 400","model":"<in> PERC","name":"s== /dev/sda"}}`)
		require.Empty(t, r.invalid(running)["deploy"])
		r.set(running, "/instance_info/capabilities", `{"boot_mode":"uefi"}`)
		r.want(400, "PUT", "nodes/"+running+"/states/provision", `{"target":"rebuild"}`, "cannot change it")
		require.Zero(t, r.farm.Look(0).Boots+r.farm.Look(1).Boots)
		r.move(running, "deleted", "", "available") // the instance's values go with it
	})
}

func TestNoStoredValueKeepsAnInstanceFromBeingRemoved(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		values := map[string][2]string{
			"boot_mode":          {"/properties/capabilities", `"boot_mode:efi"`},
			"skip_block_devices": {"/properties/skip_block_devices", `[{"label":"/dev/sdb"}]`},
			"deploy_kernel":      {"/driver_info/deploy_kernel", `"8a81759a-f29b-454b-8ab3-161c6ca1882c"`},
		}
		rig := newFlowRig(t, len(values), func(c *Config) { c.Policy.AutomatedClean = true })
		cases := map[string]func(flowRig){}
		for says, v := range values {
			i := len(cases)
			cases[says] = func(r flowRig) {
				r.bmcs.BMC(i).SetPower(true)
				name := installable(r.t, r.c, r.bmcs, i)
				r.move(name, "adopt", "", "active")
				r.set(name, "/properties/root_device", `{"serail":"X"}`) // no cleaning reads it
				r.set(name, v[0], v[1])
				boots := r.farm.Look(i).Boots
				r.move(name, "deleted", "", "clean failed", says, `"power_state":"power off"`, `"instance_info":{}`, `"maintenance":false`)
				require.Equal(r.t, boots, r.farm.Look(i).Boots)
				r.want(200, "PATCH", "nodes/"+name, fmt.Sprintf(`[{"op":"remove","path":%q}]`, v[0]))
				r.move(name, "manage", "", "manageable")
				r.move(name, "provide", "", "available")
				require.Greater(r.t, r.farm.Look(i).Boots, boots)
			}
		}
		rig.together(cases)
	})
}

func TestTheDefaultBootModeCountsForChecksAndTheAgent(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		rig := newFlowRig(t, 2, func(c *Config) {
			c.IPMI.DefaultBootMode, c.Policy.DefaultBootMode, c.Direct.DefaultBootMode, c.Boot.DefaultBootMode = "bios", "bios", "bios", "bios"
		})
		bmcs := simtest.Redfish(t, rig.bmcs, "hpe")
		rig.together(map[string]func(flowRig){
			"a node that names none": func(r flowRig) {
				name := r.available(0, "direct")
				r.set(name, "/raid_interface", `"agent"`)
				r.want(204, "PUT", "nodes/"+name+"/states/raid", `{"logical_disks":[{"size_gb":"MAX","raid_level":"1","controller":"software"}]}`)
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`, "enable_bios_bootloader_install")
				r.want(204, "PUT", "nodes/"+name+"/states/raid", `{}`)
				r.move(name, "active", "", "active", `"deploy_boot_mode":"bios"`)
				require.False(r.t, r.farm.Look(0).Disk.Bootloader, "a UEFI entry was written")
			},
			"the BMC's word goes first, and is read again": func(r flowRig) {
				name := r.redfishNode(bmcs, 1, "")
				r.move(name, "provide", "", "available", `"boot_mode":"uefi"`)
				q, err := http.NewRequest(http.MethodPatch, fmt.Sprint(bmcs.DriverInfo(1)["redfish_address"], bmcs.BMC(1).SystemPath()), strings.NewReader(`{"Boot":{"BootSourceOverrideMode":"Legacy"}}`))
				require.NoError(r.t, err)
				q.Header.Set("Content-Type", "application/json")
				q.SetBasicAuth(fmt.Sprint(bmcs.DriverInfo(1)["redfish_username"]), fmt.Sprint(bmcs.DriverInfo(1)["redfish_password"]))
				web := &http.Client{Transport: trustingTransport(t)}
				a, err := web.Do(q)
				require.NoError(r.t, err)
				require.NoError(r.t, a.Body.Close())
				r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
				r.move(name, "active", "", "active", `"boot_mode":"bios"`)
				require.False(r.t, r.farm.Look(1).Disk.Bootloader, "a UEFI entry was written")
			},
		})
	})
}

func TestAnImageIsRefusedOnceAndWithItsReason(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		files := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			if q.URL.Path == "/private.raw" {
				w.WriteHeader(http.StatusForbidden)
			}
			fmt.Fprint(w, "QFI\xfb")
		}))
		t.Cleanup(files.Close)
		r := newFlowRig(t, 1, func(c *Config) { c.Direct.Formats, c.Images.Formats = []string{"raw"}, []string{"raw"} })
		name := r.available(0, "direct")
		r.set(name, "/instance_info/image_source", strconv.Quote(files.URL+"/cloud.img"))
		for _, way := range []string{`"local"`, `"http"`} {
			r.set(name, "/instance_info/image_download_source", way)
			r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`, "qcow2", "permitted_image_formats")
		}
		r.set(name, "/instance_info/image_source", strconv.Quote(files.URL+"/private.raw"))
		r.move(name, "active", "", "deploy failed", "403")
		r.did(0, "write_image@1")
	})
}
