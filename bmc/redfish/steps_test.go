// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func parse(text string) (o object) {
	err := json.Unmarshal([]byte(text), &o)
	return must(o, err)
}

// flow runs a step and its follow-ups as the rules would, and returns what the last one has learned.
func (r *rig) flow(name, args string) (l *node.Learned, _ error) {
	defer func() { r.n.Guard.Forget() }()
	for todo := []node.StepSpec{spec(name, parse(args))}; len(todo) > 0; {
		st := todo[0]
		if todo = todo[1:]; st.ShutsDownForUpdate() {
			r.host.SetPower(false)
			continue
		}
		if st.Step == node.RebootStep.Step || st.StartsForUpdate() {
			r.host.SetPower(false)
			r.host.SetPower(true)
			if task, ok := r.n.BMCTask(); ok {
				task.Booted = time.Now()
				r.learn(keep(task))
			}
			continue
		}
		st.Args = parse(string(must(json.Marshal(st.Args)))) // as from the log
		result, err := r.RunStep(r.t.Context(), bmc.StepCall{Node: r.n, Step: st, Permit: permit})
		r.n.Paused = &node.Intent{Phased: time.Now()}
		if path, _ := st.Args["task"].(string); path != "" {
			if task, _ := r.n.BMCTask(); task.Path != path {
				r.learn(keep(node.BMCTask{Step: st.Interface + "." + st.Step, Path: path}))
			}
		}
		testwait.Until(r.t, "the end of "+st.Step, func() bool {
			if result.Task != "" {
				result, err = r.FollowStep(r.t.Context(), r.n, st, result.Task)
			}
			r.learn(result.Learned)
			return result.Task == ""
		})
		if err != nil {
			return nil, err
		}
		if l = result.Learned; l != nil {
			todo = append(l.Then, todo...)
		}
	}
	return l, nil
}

// learn stores what a step has found out about its task.
func (r *rig) learn(l *node.Learned) {
	if l != nil && l.Task != nil {
		r.n.Guard.Record(*l.Task)
	}
}

func (r *rig) fails(name, args, want string) {
	r.t.Helper()
	_, err := r.flow(name, args)
	says(r.t, err, want)
}

func values(l *node.Learned) (out string) {
	for _, s := range l.BIOS {
		out += s.Value + ","
	}
	return out
}

func TestBIOS(t *testing.T) {
	const change = `{"settings":[{"name":"LogicalProc","value":"Disabled"},{"name":"PowerOnDelay","value":"30"},{"name":"QuietBoot","value":"False"}]}`
	eachVendor(t, func(t *testing.T, _ string, r *rig) {
		for range 2 {
			equal(t, "settings", values(must(r.flow("bios.apply_configuration", change))), ",Disabled,30,Enabled,false,Simulated Server,")
		}
		r.fails("bios.apply_configuration", `{"settings":[{"name":"LogicalProc","value":"x"},{"name":"PowerOnDelay","value":601},{"name":"SystemModelName","value":"x"}]}`,
			"LogicalProc must be one of Enabled, Disabled; PowerOnDelay must be at most 600; SystemModelName is read-only")
		r.fails("bios.apply_configuration", `{"settings":[1]}`, "a list of objects with name and value")
		r.fails("bios.factory_reset", `{"x":1}`, `has no argument "x"`)
		equal(t, "changes, boots", []int{r.bmc.Stats().Mutations, r.host.Condition().Boots}, []int{1, 1})
		equal(t, "defaults", values(must(r.flow("bios.factory_reset", `{}`))), ",Enabled,0,Enabled,true,Simulated Server,")
	})
	r := newRig(t, "dell", func(c *Config) { c.Pause = time.Microsecond })
	r.bmc.SetFault(simredfish.TaskFails)
	r.fails("bios.apply_configuration", change, "Attributes {'LogicalProc', 'PowerOnDelay', 'QuietBoot'} are not updated")
}

func TestBIOSRefusalHidesPasswords(t *testing.T) {
	err := &resource.Error{Status: http.StatusBadRequest, Message: "bad value xyzzy", Extended: "xyzzy"}
	plain, password := object{"Tag": "xyzzy"}, object{"AdminPassword": "xyzzy"}
	says(t, withoutPasswords(err, plain, plain), "xyzzy")
	for _, hidden := range []error{withoutPasswords(err, password, password), withoutPasswords(err, plain, nil)} {
		equal(t, "quoted", strings.Contains(hidden.Error(), "xyzzy"), false)
	}
}

func TestFirmware(t *testing.T) {
	slow.Costly(t)
	empty := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(empty.Close)
	eachVendor(t, func(t *testing.T, vendor string, r *rig) {
		r.fails("firmware.update", `{"settings":[{"component":"bmc","url":"nfs://h/bmc-9.bin"},{"component":"gpu","url":"nfs://h/g.bin"}]}`, `settings[1] has the component "gpu"`)
		r.fails("firmware.update", `{"settings":[{"component":"bios","url":"`+empty.URL+`"}]}`, empty.URL+". Error: The job could not be completed. (Exception, task ")
		r.fails("firmware.update", `{"settings":[{"component":"nic:NIC.1","url":"nfs://h/n.bin"},{"component":"nic:typo","url":"nfs://h/n.bin"}]}`,
			`"nic:typo", which the BMC does not list: wanted one of nic:NIC.1`)
		if vendor == "hpe" {
			r.bmc.SetFault(simredfish.TaskVanishes)
		}
		all := must(r.flow("firmware.update", `{"settings":[{"component":"bmc","url":"nfs://h/bmc-7.0.bin"},{"component":"bios","url":"nfs://h/bios-2.1.bin"}]}`)).Firmware
		equal(t, "versions", []any{all[0].Version, all[0].Flashed, all[1].Version, all[2].Component}, []any{"2.1", true, "7.0", "nic:NIC.1"})
		equal(t, "changes, boots", []int{r.bmc.Stats().Mutations, r.host.Condition().Boots}, []int{3, 1})
	})
	r := newRig(t, "hpe", func(c *Config) { c.TaskTimeout = 200 * time.Millisecond })
	r.bmc.SetFault(simredfish.TaskStalls)
	r.fails("firmware.update", `{"settings":[{"component":"bios","url":"nfs://h/b.bin"}]}`, `still pending in state "Running"`)
	equal(t, "boots while the flash is written", r.host.Condition().Boots, 0)
}

func TestRAID(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		for _, vendor := range []string{"dell", "hpe"} {
			r := newRig(t, vendor)
			r.n.TargetRaidConfig = parse(`{"logical_disks":[{"raid_level":"1","size_gb":100,"volume_name":"os"},
			{"raid_level":"5","size_gb":"MAX","controller":"RAID.1","physical_disks":["Disk.2","Disk.3","Disk.4"]}]}`)
			config := must(r.flow("raid.create_configuration", `{}`)).RaidConfig
			says(t, config, "name:os raid_level:1 size_gb:100]")
			says(t, config, "raid_level:5 size_gb:4000]")
			r.fails("raid.create_configuration", `{}`, "unused drives: [Disk.5 on RAID.1 (2000 GB sas hdd)]")
			r.fails("raid.apply_configuration", `{"delete_existing":true,"raid_config":{"logical_disks":[{"raid_level":"1","size_gb":9000}]}}`, "do not fit")
			equal(t, "changes", r.bmc.Stats().Mutations, 2)
			config = must(r.flow("raid.apply_configuration", `{"delete_existing":true,"raid_config":{"logical_disks":[{"raid_level":"1+0","size_gb":900}]}}`)).RaidConfig
			equal(t, "volumes", len(config["logical_disks"].([]any)), 1)
			says(t, must(r.flow("raid.delete_configuration", `{}`)).RaidConfig, "logical_disks:[]")
			r.bmc.SetFault(simredfish.TaskFails)
			r.fails("raid.create_configuration", `{}`, "has failed")
		}
	})
}

func TestInspection(t *testing.T) {
	eachVendor(t, func(t *testing.T, _ string, r *rig) {
		x := must(r.flow("inspect.inspect_hardware", `{}`)).Inspection
		equal(t, "findings", fmt.Sprint(x.Properties, x.Capabilities, x.NICs), "map[cpu_arch:x86_64 local_gb:479 memory_mb:65536] map[boot_mode:uefi] [{52:54:7f:01:00:01 true}]")
		says(t, x.Inventory, "count:32")
		says(t, x.Inventory, "vendor_id:0x15b3")
		says(t, x.PluginData, "switch_port_id:Ethernet1")
	})
}

func TestManagementSteps(t *testing.T) {
	r := newRig(t, "dell")
	must(r.flow("management.known_good_state", `{}`))
	must(r.flow("management.clear_secure_boot_keys", `{}`))
	must(r.flow("management.set_bmc_clock", `{"target_datetime":"2026-01-31T12:00:00Z"}`))
	for i, want := range []string{"Manager.Reset", "JID_CLEARALL", "DeleteAllKeys", "2026-01-31"} {
		says(t, r.bmc.Stats().Log[i], want)
	}
	r.skills = Skills["redfish"]
	r.fails("management.reset_idrac", `{}`, "does not support this step")
}

func TestSubscriptions(t *testing.T) {
	eachVendor(t, func(t *testing.T, _ string, r *rig) {
		call := func(method, args string) string {
			return fmt.Sprint(r.Passthru(t.Context(), r.n, method, parse(args), permit))
		}
		says(t, call("create_subscription", `{"Destination":"x"}`), "Destination x is not a valid URI")
		says(t, call("create_subscription", `{"Destination":"snmp://h","EventTypes":"Alert"}`), "is not a valid value")
		says(t, call("create_subscription", `{"Destination":"snmp://h","Context":"c"}`), "Id:2 Protocol:Redfish")
		says(t, call("get_subscription", `{"id":2}`), "Context:c Destination:snmp://h")
		says(t, call("delete_subscription", `{"id":"../2"}`), "has no subscription")
		equal(t, "delete", call("delete_subscription", `{"id":"2"}`), "map[] <nil>")
		says(t, call("get_all_subscriptions", `{}`), "Members:[]")
		r.host.SetCD("nfs://h/a.iso")
		call("eject_vmedia", `{"boot_device":"cd"}`)
		equal(t, "CD", r.host.CD(), "")
	})
}

func TestUpdateFirmwareImages(t *testing.T) {
	slow.Costly(t)
	const name = "management.update_firmware"
	eachVendor(t, func(t *testing.T, _ string, r *rig) {
		r.fails(name, `{"firmware_images":[{"url":"nfs://h/a.bin"},{"url":"nfs://h/b.bin","source":"swift"}]}`, `firmware_images[1] has source "swift"`)
		all := must(r.flow(name, `{"firmware_images":[{"url":"nfs://h/bios-2.1.bin"},{"url":"nfs://h/nic-9.bin"}]}`)).Firmware
		equal(t, "versions, boots", []any{all[0].Version, all[2].Version, r.host.Condition().Boots}, []any{"2.1", "9", 2})
		r.bmc.SetFault(simredfish.TaskFails)
		r.fails(name, `{"firmware_images":[{"url":"nfs://h/a.bin?sig=1"}]}`, "Firmware update failed for node U, firmware nfs://h/a.bin?******")
	})
}

func TestUnresponsiveBMCIsLeftAlone(t *testing.T) {
	r := newRig(t, "hpe")
	r.n.DriverInfo[keyQuiet] = "soon"
	says(t, r.validate(r.n), "0 to 3600 seconds")
	r.n.DriverInfo[keyQuiet] = 600.0
	update := spec("firmware.update", parse(`{"settings":[{"component":"bios","url":"nfs://h/b.bin"}]}`))
	wait := must(r.RunStep(t.Context(), bmc.StepCall{Node: r.n, Step: update, Permit: permit})).Learned.Then[0]
	for _, waited := range []time.Duration{0, time.Hour} {
		before := r.bmc.Stats().Requests
		r.n.Paused = &node.Intent{Phased: time.Now().Add(-waited)}
		must(r.FollowStep(t.Context(), r.n, wait, "task"))
		equal(t, "asked", r.bmc.Stats().Requests > before, waited > 0)
	}
}

func TestVerifyClock(t *testing.T) {
	r := newRig(t, "hpe")
	must(r.flow("management.verify_bmc_clock", `{}`))
	equal(t, "changes of a right clock", r.bmc.Stats().Mutations, 0)
	must(r.flow("management.set_bmc_clock", `{"target_datetime":"1990-01-31T12:00:00Z"}`))
	must(r.flow("management.verify_bmc_clock", `{}`))
	says(t, r.bmc.Stats().Log[1:], "+00:00")
}

func TestHTTPBoot(t *testing.T) {
	eachVendor(t, func(t *testing.T, vendor string, r *rig) {
		drive := r.HTTPBoot()
		if vendor == "lenovo" {
			says(t, drive.CheckBoot(t.Context(), r.n), "does not allow BootSourceOverrideTarget UefiHttp")
			return
		}
		ok(t, drive.CheckBoot(t.Context(), r.n))
		ok(t, drive.AttachMedia(t.Context(), r.n, node.MediaCD, "https://h/a.iso", permit))
		must(r.SetBootDevice(t.Context(), r.n, "uefihttp", false, permit))
		equal(t, "URL", r.host.HTTPBoot(), "https://h/a.iso")
		ok(t, drive.DetachMedia(t.Context(), r.n, nil, permit))
		equal(t, "URL", r.host.HTTPBoot(), "")
	})
}

func TestPowerErrorTexts(t *testing.T) {
	refused := &resource.Error{Method: http.MethodPost, Status: http.StatusConflict}
	var at target
	equal(t, "text", fail("U", at.Endpoint, "power on", refused).Error(), refused.Error())
	says(t, fail("U", at.Endpoint, "soft power off", errIncomplete), "Error: Setting power state to soft power off failed for node U. Error:")
	says(t, fail("U", at.Endpoint, "reboot", refused), "Error: Reboot failed for node U when setting power state to")
}
