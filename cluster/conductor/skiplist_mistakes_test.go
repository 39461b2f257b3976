// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"testing"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
)

func TestAProtectionIsNotLostByMistake(t *testing.T) { // D2, D4
	slow.Costly(t)
	const list = `[{"serial":"DATA"}]`
	os := []string{"OS"}
	drives := func() []agents.Drive {
		return []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800)}
	}
	remove := func(r flowRig, status int, name, path string) {
		r.want(status, "PATCH", "nodes/"+name, fmt.Sprintf(`[{"op":"remove","path":%q}]`, path))
	}

	onDisks(t, map[string]func(flowRig, int){
		"a patch of all properties": func(r flowRig, i int) {
			name := r.deployed(i, drives()...)
			r.set(name, "/properties/skip_block_devices", list)
			r.want(409, "PATCH", "nodes/"+name, `[{"op":"add","path":"/properties","value":{"cpus":4}}]`, "Include that list")
			for _, blank := range []string{"null", `""`, "{}", "false", "0"} {
				r.want(409, "PATCH", "nodes/"+name, `[{"op":"add","path":"/properties","value":{"skip_block_devices":`+blank+`}}]`)
				r.want(409, "PATCH", "nodes/"+name, `[{"op":"replace","path":"/properties/skip_block_devices","value":`+blank+`}]`)
			}
			remove(r, 409, name, "/properties")
			r.set(name, "/properties", `{"skip_block_devices":[]}`)
			r.set(name, "/properties", `{"cpus":4,"skip_block_devices":`+list+`}`)
			r.moveChanges(i, "deleted", "available", os)

			remove(r, 409, name, "/properties")
			remove(r, 200, name, "/properties/skip_block_devices")
			remove(r, 200, name, "/properties")
		},
		"a misspelled key": func(r flowRig, i int) {
			name := r.deployed(i, drives()...)
			r.set(name, "/properties/skip_block_device", list)
			r.moveChanges(i, "deleted", "clean failed", nil, "properties.skip_block_device protects no disk")
			r.move(name, "manage", "", "manageable")
			r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"provide"}`, "Move it to properties.skip_block_devices")
			remove(r, 200, name, "/properties/skip_block_device")
			r.set(name, "/properties/skip_block_devices", list)
			r.moveChanges(i, "provide", "available", os)
		},
		"a list in instance_info, which a tear down would remove": func(r flowRig, i int) {
			name := r.deployed(i, drives()...)
			r.set(name, "/instance_info/skip_block_devices", list)
			r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"deleted"}`, "instance_info.skip_block_devices protects no disk")
			remove(r, 200, name, "/instance_info/skip_block_devices")
			r.moveChanges(i, "deleted", "available", []string{"DATA", "OS"})
		},
		"a device name, before any agent has listed the disks": func(r flowRig, i int) {
			r.farm.SetDrives(i, drives())
			name := installable(r.t, r.c, r.bmcs, i)
			r.set(name, "/properties/skip_block_devices", `[{"name":"/dev/sdb"}]`)
			r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"provide"}`, "may mean any disk")
			r.set(name, "/properties/skip_block_devices", list)
			r.moveChanges(i, "provide", "available", os)
		},
		"one of two mirrors, and an agent that ignores its name": func(r flowRig, i int) {
			disks := []agents.Drive{localDrive("sda", "A", 480), localDrive("sdb", "B", 480), localDrive("sdc", "C", 800), localDrive("sdd", "D", 800)}
			name := r.inspected(i, disks)
			const mirror = `{"size_gb":"MAX","raid_level":"1","controller":"software","volume_name":%q,"physical_disks":[{"serial":%q},{"serial":%q}]}`
			r.set(name, "/raid_interface", `"agent"`)
			r.want(204, "PUT", "nodes/"+name+"/states/raid", fmt.Sprintf(`{"logical_disks":[`+mirror+`,`+mirror+`]}`, "root", "A", "B", "data", "C", "D"))
			r.move(name, "clean", stepsOf("clean", "raid.create_configuration"), "manageable")
			r.farm.SetDrives(i, append(disks,
				agents.Drive{Name: "/dev/md0", Size: 479 << 30, Members: []string{"A", "B"}},
				agents.Drive{Name: "/dev/md1", Size: 799 << 30, Members: []string{"C", "D"}}))

			const entries = `{"serial":"C"},{"serial":"D"},{"volume_name":"data"}`
			r.set(name, "/properties/skip_block_devices", "["+entries+"]")
			r.moveChanges(i, "provide", "clean failed", nil, "agent 11.3")
			r.afterFailedCleaning(name)
			r.set(name, "/properties/skip_block_devices", "["+entries+`,{"name":"/dev/md1"}]`)
			r.moveChanges(i, "provide", "available", []string{"", "A", "B"})
		},
	})
}
