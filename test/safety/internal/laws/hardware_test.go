// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"testing"

	"ferrite/sim"
	tl "ferrite/test/safety/internal/timeline"
)

var (
	inOrder   = tl.InOrder{}
	installer = tl.Saw{Kind: sim.RamdiskStarts, Detail: "installer"}
)

// inspected is a look at a node whose inventory was made at the time of a story's event, counted from 1.
func inspected(event int) tl.Seen {
	return tl.Seen{Record: tl.Record{State: "active", Inspected: tl.Time(event) * step}}
}

func TestOnlyAChangedMachineIsStopped(t *testing.T) { // I1
	stop, foreign := tl.Stopped{}, tl.Stopped{Agent: true}
	check(t, []example{
		{"no change", events{stop}, "I1"},
		{"an upgrade is no excuse", events{tl.Mixed(true), stop}, "I1"},
		{"exchanged addresses", events{tl.Addresses, stop, foreign}, ""},
		{"that were corrected", events{tl.Addresses, inOrder, stop}, "I1"},
		{"after the backup", events{backup, tl.Addresses, inOrder, restore, stop}, ""},
		{"before the backup", events{tl.Addresses, inOrder, backup, restore, stop}, "I1"},
		{"a new board and its BMC", events{tl.Board, stop}, ""},
		{"a new board and its agent", events{tl.Board, foreign}, "I1"},
		{"a moved card and its agent", events{tl.BootCards, foreign}, ""},
		{"a moved card and its BMC", events{tl.BootCards, stop}, "I1"},
		{"a new disk", events{tl.Replaced{Disk: tl.RootDisk}, foreign}, "I1"},
		{"a stop that stays", events{tl.Board, tl.End{Record: tl.Record{State: "clean hold"}, Stopped: true}}, "H6"},
	})
}

func TestAnExchangeExcusesOnlyWhatFerriteCannotKnow(t *testing.T) { // H1, H2, H6
	noSystem := tl.End{Record: tl.Record{State: "active", Power: "power off"}}
	check(t, []example{
		{"known machines", events{tl.Unread, inOrder, tl.Addresses, boots, runs, writes, cut}, "H2"},
		{"without GUIDs", events{tl.BlindAddresses, boots, runs, writes, cut}, "H2: no identity"},
		{"and corrected", events{tl.BlindAddresses, inOrder, boots, runs, writes, cut}, "H2"},
		{"an agent is compared all the same", events{tl.BlindAddresses, writes, erased}, "H1"},
		{"a flow must end all the same", events{tl.BlindAddresses, tl.End{Record: tl.Record{State: "clean wait"}}}, "H6"},
		{"an unread machine", events{tl.Unread, tl.Addresses, boots, runs, writes, cut}, "H2: first sight"},
		{"and no exchange", events{tl.Unread, boots, runs, writes, cut}, "H2"},
		{"an agent on a moved card", events{tl.BootCards, writes, boots, erased}, "H1"},
		{"of an unread node", events{tl.OtherUnread, tl.BootCards, writes, boots, erased}, "H1"},
		{"after an upgrade", events{tl.Mixed(true), tl.Mixed(false), tl.Addresses, boots, runs, writes, cut}, "H2"},
		{"an installer on a moved card", events{tl.BootCards, writes, boots, installer, erased}, "H1: installer on a moved card"},
		{"an installer on its own card", events{writes, boots, installer, erased}, "H1"},
		{"an installer that went elsewhere", events{tl.BootCards, asks(tl.Installs), noSystem}, "H6: installer on a moved card"},
		{"a replaced root disk", events{tl.Replaced{Disk: tl.RootDisk}, noSystem}, ""},
		{"that was deployed since", events{tl.Replaced{Disk: tl.RootDisk}, erased, noSystem}, "H6"},
	})
}

func TestDisksAreJudgedWhateverTheirNames(t *testing.T) { // H1
	rebuild, data, spared, volume := asks(tl.GivesUpData|tl.KeepsData), changes(tl.DataDisk), changes(tl.SparedDisk), changes(tl.Volume)
	swap := tl.Renamed{Disks: [2]string{tl.DataDisk, tl.SparedDisk}, Swapped: true}
	byName := tl.Request{Sets: map[string]string{tl.SparedBy: "name"}, Outcome: tl.Accepted}
	check(t, []example{
		{"a rebuild of the root disk", events{writes, rebuild, erased}, ""},
		{"a rebuild of the data disk", events{erased, writes, swap, rebuild, data}, "H1"},
		{"after an adoption", events{erased, asks(tl.Adopts), writes, swap, rebuild, data}, "H1"},
		{"and without other names", events{erased, asks(tl.Adopts), writes, rebuild, data}, "H1"},
		{"a system that has moved leaves its data behind", events{writes, undeploy, data, tl.SystemMoved{}, shown("available"), erased, writes}, "H4"},
		{"a new data disk", events{writes, tl.Replaced{Disk: tl.DataDisk}, data}, ""},
		{"spared by its serial number", events{swap, spared}, "H1"},
		{"by a name", events{byName, swap, spared}, "H1: disk known only by name"},
		{"by a name of the inventory", events{inspected(1), byName, swap, spared}, "H1"},
		{"by a name of an earlier inventory", events{byName, swap, inspected(3), spared}, "H1: disk known only by name"},
		{"one new disk", events{inspected(1), byName, tl.Replaced{Disk: tl.SparedDisk}, swap, spared}, "H1"},
		{"two new disks", events{inspected(1), byName, tl.Replaced{Disk: tl.SparedDisk}, tl.Replaced{Disk: tl.DataDisk}, swap, spared}, "H1: disk known only by name"},
		{"a volume of the inventory", events{inspected(1), writes, volume}, "H1"},
		{"a name that an agent has seen", events{byName, erased, swap, inspected(4), spared}, "H1"},
		{"a volume that an agent has listed", events{erased, writes, volume}, "H1"},
		{"a volume without either", events{writes, volume}, "H1: unlisted volume"},
	})
}

func TestAClientGetsItsWorkDoneAfterARepair(t *testing.T) { // H7
	rebuilt, refused := tl.Worked{Order: tl.Rebuild}, tl.Worked{Order: tl.Rebuild, Failure: "409"}
	doubted := tl.Worked{Order: tl.Rebuild, Failure: "409", Doubted: true}
	check(t, []example{
		{"a rebuild", events{tl.NewRootDisk, erased, rebuilt}, ""},
		{"a refusal", events{tl.NewBoard, refused}, "H7"},
		{"a stop that the upgrade has not ended", events{tl.Mixed(true), tl.NewBoard, tl.Mixed(false), refused}, "H7"},
		{"doubt without a cause", events{tl.NewBoard, doubted}, "H7"},
		{"after a cold start", events{tl.ColdStart{}, tl.NewBoard, doubted}, "H7: doubt after a cold start"},
		{"long after it", events{tl.ColdStart{}, boots, tl.NewBoard, doubted}, "H7"},
		{"another refusal after it", events{tl.ColdStart{}, tl.NewBoard, refused}, "H7"},
		{"a success that no disk has seen", events{erased, tl.NewRootDisk, rebuilt}, "H7"},
		{"a pulled disk keeps no data", events{tl.Pulled{}, writes, undeploy, shown("available"), erased, writes}, ""},
		{"its successor does", events{tl.Pulled{}, tl.Replaced{Disk: tl.DataDisk}, writes, changes(tl.DataDisk)}, "H1"},
	})
}
