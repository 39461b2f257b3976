// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
)

// moveCard replaces the card of one machine by that of another, which gets a new one.
func (r flowRig) moveCard(from, to int) {
	r.farm.SetCard(to, r.bmcs.MAC(from))
	r.farm.SetCard(from, fmt.Sprintf("52:54:00:ff:ff:%02x", from))
}

// restartsFromNetwork starts a machine that tries the network first, once a node waits for its agent.
func (r flowRig) restartsFromNetwork(i int, name, target, waits string) {
	r.want(202, "PUT", "nodes/"+name+"/states/provision", fmt.Sprintf(`{"target":%q}`, target))
	r.settles(name, waits)
	r.bmcs.BMC(i).SetBootDevice("pxe", true)
	r.bmcs.BMC(i).SetPower(true)
	r.bmcs.BMC(i).Restart()
}

// wasOnlyAsked checks that the agent of a machine has got no command but the question for its hardware.
func (r flowRig) wasOnlyAsked(i int) {
	commands := r.farm.Look(i).Commands
	require.NotEmpty(r.t, commands)
	for _, c := range commands {
		require.Contains(r.t, []string{"poll.get_hardware_info", "log.collect_system_logs"}, c.Name)
	}
}

// crossed enrolls machines i and i+1 with each other's BMC.
func (r flowRig) crossed(i int) []string {
	names := []string{fmt.Sprint("m", i), fmt.Sprint("m", i+1)}
	for k, name := range names {
		created := r.want(201, "POST", "nodes", simulatedNode(r.bmcs, i+1-k, name, `,"deploy_interface":"direct","inspect_interface":"agent","automated_clean":false`))
		r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, field(created, "uuid"), r.bmcs.MAC(i+k)))
		r.move(name, "manage", "", "manageable")
	}
	return names
}

func ownDisk(i int) []agents.Drive {
	return []agents.Drive{localDrive("sda", fmt.Sprint("DISK", i), 480)}
}

func TestAForeignAgentGetsNoStep(t *testing.T) { // D1
	slow.Costly(t)
	movedCard := func(r flowRig, i int, spare string, parts ...string) {
		r.moveCard(i, i+1)
		r.restartsFromNetwork(i+1, spare, "provide", "clean wait")
		r.settles(spare, "clean failed", parts...)
		require.NotContains(r.t, r.want(200, "GET", "nodes/"+spare, ""), "agent_secret_token")
		require.Empty(r.t, r.farm.Look(i + 1).Drives[0].Changes)
	}
	onDisks(t, map[string]func(flowRig, int){
		"a card has moved into a machine in use": func(r flowRig, i int) {
			prod := r.adopted(i+1, ownDisk(i+1)...)
			movedCard(r, i, r.inspected(i, ownDisk(i)), "the machine of node "+prod, fmt.Sprint("serial DISK", i+1), fmt.Sprint("serial DISK", i))
		},
		"into a machine without a node": func(r flowRig, i int) {
			movedCard(r, i, r.inspected(i, ownDisk(i)), "seems to run on another machine")
			r.wasOnlyAsked(i + 1)
		},
		"into another project's machine": func(r flowRig, i int) { // A2
			r.set(r.adopted(i+1, ownDisk(i+1)...), "/owner", `"red"`)
			spare := r.inspected(i, ownDisk(i))
			r.set(spare, "/owner", `"blue"`)
			movedCard(r, i, spare, "the machine of another node")
		},
		"nobody was inspected": func(r flowRig, i int) {
			prod := installable(r.t, r.c, r.bmcs, i+1)
			r.move(prod, "adopt", "", "active")
			movedCard(r, i, installable(r.t, r.c, r.bmcs, i), "the machine of node "+prod)
		},
		"only the serial number shows it": func(r flowRig, i int) {
			require.NoError(r.t, r.farm.SetFault(i+1, agents.NoBMCAddress))
			prod := r.adopted(i+1, ownDisk(i+1)...)
			spare := installable(r.t, r.c, r.bmcs, i)
			movedCard(r, i, spare, "the machine of node "+prod)
			r.want(400, "PATCH", "nodes/"+spare, `[{"op":"add","path":"/driver_info/accept_machine","value":true}]`, "a node in use")
		},
		"an operator accepts what only the agent shows": func(r flowRig, i int) {
			name := r.inspected(i, ownDisk(i))
			require.NoError(r.t, r.farm.SetFault(i, agents.NoBMCAddress))
			r.farm.SetSerial(i, "RECREATED")
			r.farm.SetDrives(i, ownDisk(i+1))
			r.move(name, "inspect", "", "inspect failed", "ferrite node accept")
			r.want(200, "GET", "nodes/"+name+"/inventory", "", fmt.Sprintf(`"DISK%d"`, i))
			r.want(400, "PATCH", "nodes/"+name, `[{"op":"add","path":"/driver_info/accept_machine","value":"OTHER"}]`, "does not name")
			r.set(name, "/driver_info/accept_machine", `"RECREATED"`)
			r.move(name, "inspect", "", "manageable")
		},
		"the next attempt asks the BMC for a serial number that no reading shows": func(r flowRig, i int) {
			require.NoError(r.t, r.farm.SetFault(i, agents.NoBMCAddress))
			name := r.inspected(i, ownDisk(i))
			r.bmcs.BMC(i).SetSerial("RESPELLED")
			r.farm.SetDrives(i, ownDisk(i+1))
			r.move(name, "inspect", "", "inspect failed", "RESPELLED")
			r.move(name, "inspect", "", "manageable")
		},
		"both have one serial number": func(r flowRig, i int) {
			r.farm.SetSerial(i, "To be filled by O.E.M.")
			r.farm.SetSerial(i+1, "To be filled by O.E.M.")
			movedCard(r, i, r.inspected(i, ownDisk(i)), "seems to run on another machine")
		},
		"two nodes with each other's BMC are deployed together": func(r flowRig, i int) {
			names := r.crossed(i)
			var both sync.WaitGroup
			for _, name := range names {
				r.withImage(name)
			}
			for _, name := range names {
				both.Go(func() { r.move(name, "active", "", "deploy failed", "seems to run on the machine of node") })
			}
			both.Wait()
			require.Nil(r.t, r.farm.Look(i).Disk)
			require.Nil(r.t, r.farm.Look(i+1).Disk)
		},
		"they are inspected together": func(r flowRig, i int) {
			var both sync.WaitGroup
			for _, name := range r.crossed(i) {
				both.Go(func() {
					r.move(name, "inspect", "", "inspect failed")
					r.want(404, "GET", "nodes/"+name+"/inventory", "")
				})
			}
			both.Wait()
		},
		"a BMC address leads an inspection to another machine, and an operator accepts it": func(r flowRig, i int) {
			name := r.inspected(i, ownDisk(i))
			r.farm.SetDrives(i+1, ownDisk(i+1))
			r.set(name, "/driver_info/ipmi_address", fmt.Sprintf("%q", r.bmcs.Addr(i+1).Addr()))
			time.Sleep(2 * time.Minute) // the power sync finds the other machine
			r.set(name, "/driver_info/accept_machine", "true")
			r.move(name, "inspect", "", "manageable")
			r.want(200, "GET", "nodes/"+name+"/inventory", "", fmt.Sprintf(`"DISK%d"`, i+1))
		},
		"a rescue password": func(r flowRig, i int) {
			name := r.deployed(i, ownDisk(i)...)
			r.set(name, "/maintenance", "true")
			r.set(name, "/rescue_interface", `"agent"`)
			r.set(name, "/maintenance", "false")
			r.moveCard(i, i+1)
			r.move(name, "rescue", `,"rescue_password":"hush"`, "rescue wait")
			r.bmcs.BMC(i + 1).SetPower(true)
			r.settles(name, "rescue failed", "seems to run on another machine")
			r.wasOnlyAsked(i + 1)
		},
	})
}

func TestARepairStopsNoFlow(t *testing.T) { // D1
	slow.Costly(t)
	onDisks(t, map[string]func(flowRig, int){
		"a new board under an instance": func(r flowRig, i int) {
			name := r.deployed(i, ownDisk(i)...)
			require.NoError(r.t, r.farm.SetFault(i, agents.NoBMCAddress))
			r.farm.SetSerial(i, "NEW-BOARD")
			r.move(name, "rebuild", "", "active")
			r.want(200, "GET", "nodes/"+name+"/history", "", "is taken to have a new board", "NEW-BOARD")
		},
		"a board that the BMC shows, and a recreated volume": func(r flowRig, i int) {
			require.NoError(r.t, r.farm.SetFault(i, agents.NoBMCAddress))
			r.inspected(i, ownDisk(i))
			r.bmcs.BMC(i).ReplaceBoard()
			r.farm.ReplaceDrive(i, 0, localDrive("sda", "VOLUME", 480))
			r.moveChanges(i, "provide", "available", []string{"VOLUME"})
		},
		"a new board and new disks": func(r flowRig, i int) {
			name := r.inspected(i, ownDisk(i))
			r.farm.SetSerial(i, "ALL-NEW")
			r.farm.ReplaceDrive(i, 0, localDrive("sda", "SPARE", 480))
			r.moveChanges(i, "provide", "available", []string{"SPARE"})
			r.move(name, "manage", "", "manageable")
			r.move(name, "inspect", "", "manageable")
		},
		"the only disk of a machine without serial number and BMC address": func(r flowRig, i int) {
			r.farm.SetSerial(i, "")
			require.NoError(r.t, r.farm.SetFault(i, agents.NoBMCAddress))
			r.inspected(i, ownDisk(i))
			r.farm.ReplaceDrive(i, 0, localDrive("sda", "SPARE", 480))
			r.moveChanges(i, "provide", "available", []string{"SPARE"})
		},
	})
}

func TestACardWithoutPXEGoesOnToItsDisk(t *testing.T) {
	slow.Costly(t)
	disable := func(r flowRig, i int) {
		port := regexp.MustCompile(`[0-9a-f-]{36}`).FindString(r.want(200, "GET", "ports?address="+r.bmcs.MAC(i), ""))
		r.want(200, "PATCH", "ports/"+port, `[{"op":"add","path":"/pxe_enabled","value":false}]`)
	}
	onDisks(t, map[string]func(flowRig, int){
		"beside an enabled one": func(r flowRig, i int) {
			name := installable(r.t, r.c, r.bmcs, i)
			disable(r, i)
			r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":"52:54:00:ee:ee:01"}`, field(r.want(200, "GET", "nodes/"+name, ""), "uuid")))
			r.moveCard(i, i+1)
			r.farm.Preinstall(i + 1)
			r.restartsFromNetwork(i+1, name, "provide", "clean wait")
			r.runs(i+1, agents.System)
			status, _ := get(r.t, r.c.bootURL+"/boot/mac/"+r.bmcs.MAC(i))
			require.Equal(r.t, 404, status, "only then does iPXE ask for the machine's next card")
		},
		"and its node says why": func(r flowRig, i int) {
			name := installable(r.t, r.c, r.bmcs, i)
			disable(r, i)
			r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":"52:54:00:ee:ee:02"}`, field(r.want(200, "GET", "nodes/"+name, ""), "uuid")))
			r.move(name, "provide", "", "clean wait")
			for range 10 {
				get(r.t, r.c.bootURL+"/boot/mac/"+r.bmcs.MAC(i))
				time.Sleep(time.Minute)
			}
			shown := r.want(200, "GET", "nodes/"+name, "", "clean wait", r.bmcs.MAC(i), "--pxe-enabled")
			command := regexp.MustCompile(`baremetal port set (\S+) --pxe-enabled`)
			require.Len(r.t, command.FindAllString(r.want(200, "GET", "x/nodes/"+name+"/timeline", ""), -1), 1)

			time.Sleep(time.Hour)
			r.settles(name, "clean failed", "Timeout reached", command.FindString(shown))

			r.want(202, "PUT", "nodes/"+name+"/maintenance", "{}")
			r.want(200, "PATCH", "ports/"+command.FindStringSubmatch(shown)[1], `[{"op":"add","path":"/pxe_enabled","value":true}]`)
			r.afterFailedCleaning(name)
			r.move(name, "provide", "", "available")
		},
		"before an enabled one, which is no error": func(r flowRig, i int) {
			const second = "52:54:00:ee:ee:04"
			name := installable(r.t, r.c, r.bmcs, i)
			id := field(r.want(200, "GET", "nodes/"+name, ""), "uuid")
			r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, id, second))
			disable(r, i)
			r.move(name, "provide", "", "clean wait")
			for _, mac := range []string{r.bmcs.MAC(i), second} {
				get(r.t, r.c.bootURL+"/boot/mac/"+mac)
			}
			time.Sleep(time.Minute)
			require.NotContains(r.t, r.want(200, "GET", "x/nodes/"+name+"/timeline", ""), "pxe_enabled")
		},
		"as the only one": func(r flowRig, i int) {
			name := installable(r.t, r.c, r.bmcs, i)
			disable(r, i)
			r.move(name, "provide", "", "available")
		},
	})
}
