// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"testing"

	"ferrite/internal/sim"
	tl "ferrite/test/safety/internal/timeline"
)

var (
	inOrder   = tl.InOrder{}
	installer = tl.Saw{Kind: sim.RamdiskStarts, Detail: "installer"}
)

func TestOnlyAChangedMachineIsStopped(t *testing.T) { // I1
	stop, foreign := tl.Stopped{}, tl.Stopped{Agent: true}
	check(t, []example{
		{"no change", events{stop}, "I1"},
		{"by an older member", events{tl.Mixed(true), stop}, "I1: older member"},
		{"after the upgrade", events{tl.Mixed(true), tl.Mixed(false), stop}, "I1"},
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

func TestOnlyAWrongRecordMisleads(t *testing.T) { // H1, H2, H4, H5, H6
	noSystem := tl.End{Record: tl.Record{State: "active", Power: "power off"}}
	check(t, []example{
		{"known machines", events{tl.Alike, inOrder, tl.Addresses, boots, runs, writes, cut}, "H2"},
		{"without GUIDs", events{tl.Alike, tl.Addresses, boots, runs, writes, cut}, "H2: misled"},
		{"and corrected", events{tl.Alike, tl.Addresses, inOrder, boots, runs, writes, cut}, "H2"},
		{"a flow must end all the same", events{tl.Alike, tl.Addresses, tl.End{Record: tl.Record{State: "clean wait"}}}, "H6"},
		{"and no exchange", events{tl.Alike, boots, runs, writes, cut}, "H2"},
		{"an agent on a moved card", events{tl.BootCards, writes, boots, erased}, "H1"},
		{"of an unread node", events{tl.Alike, tl.BootCards, writes, boots, erased}, "H1: misled"},
		{"a power-off that went elsewhere", events{tl.Addresses, boots, runs, inOurs}, "H4: misled"},
		{"a stray act", events{boots, runs, writes, tl.Astray(""), cut}, "H2: misled"},
		{"long before the tenant", events{tl.Astray(""), boots, runs, writes, cut}, "H2"},
		{"a lost write", events{sets("a", tl.Accepted), tl.Astray(""), reads("")}, "H5"},
		{"after an upgrade", events{tl.Mixed(true), tl.Mixed(false), tl.Addresses, boots, runs, writes, cut}, "H2"},
		{"an installer on a moved card", events{tl.BootCards, writes, boots, installer, erased}, "H1"},
		{"an installer of an unread node", events{tl.Alike, tl.BootCards, writes, boots, installer, erased}, "H1: misled"},
		{"an installer on its own card", events{writes, boots, installer, erased}, "H1"},
		{"an installer that went elsewhere", events{tl.BootCards, asks(tl.Installs), noSystem}, "H6: misled"},
		{"a replaced root disk", events{tl.Replaced{Disk: tl.RootDisk}, noSystem}, ""},
		{"that was deployed since", events{tl.Replaced{Disk: tl.RootDisk}, erased, noSystem}, "H6"},
	})
}

func TestDisksAreJudgedWhateverTheirNames(t *testing.T) { // H1
	rebuild, data, spared, volume := asks(tl.GivesUpData|tl.KeepsData), changes(tl.DataDisk), changes(tl.SparedDisk), changes(tl.Volume)
	swap := tl.Renamed{Disks: [2]string{tl.DataDisk, tl.SparedDisk}, Swapped: true}
	swapBack := tl.Renamed{Disks: swap.Disks}
	dataFirst := tl.Renamed{Disks: [2]string{tl.RootDisk, tl.DataDisk}, Swapped: true}
	shared := tl.WrongDisk{Disk: tl.Volume, AsIronic: true}
	nextTenant := events{writes, undeploy, erased, shown("available"), erased, writes}
	byName := tl.Request{Sets: map[string]string{tl.SparedBy: "name"}, Outcome: tl.Accepted}
	check(t, []example{
		{"a rebuild of the root disk", events{writes, rebuild, erased}, ""},
		{"a rebuild of the data disk", events{erased, writes, swap, rebuild, data}, "H1"},
		{"after an adoption", events{erased, asks(tl.Adopts), writes, swap, rebuild, data}, "H1"},
		{"and without other names", events{erased, asks(tl.Adopts), writes, rebuild, data}, "H1"},
		{"a system that has moved leaves its data behind", events{writes, undeploy, data, tl.SystemMoved{}, shown("available"), erased, writes}, "H4"},
		{"a new data disk", events{writes, tl.Replaced{Disk: tl.DataDisk}, data}, ""},
		{"spared by its serial number", events{swap, spared}, "H1"},
		{"by a name", events{byName, spared}, "H1"},
		{"that is another disk's", events{byName, swap, spared}, "H1: misled"},
		{"that was another disk's", events{byName, swap, swapBack, spared}, "H1: name of two disks"},
		{"that protects both disks", append(events{swap, swapBack, byName}, nextTenant...), "H4: name of two disks"},
		{"kept data without a name", append(events{swap, swapBack}, nextTenant...), "H4"},
		{"kept data without an exchange", append(events{byName}, nextTenant...), "H4"},
		{"the first disk after an installer", events{installer, erased, boots, writes, dataFirst, rebuild, data}, "H1: misled"},
		{"the second disk after an installer", events{installer, erased, boots, writes, rebuild, data}, "H1"},
		{"the first disk after an image", events{erased, writes, dataFirst, rebuild, data}, "H1"},
		{"a volume", events{writes, volume}, "H1"},
		{"that is shared", events{writes, shared, volume}, "H1: misled"},
		{"that was shared", events{shared, volume, writes, volume}, "H1"},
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
