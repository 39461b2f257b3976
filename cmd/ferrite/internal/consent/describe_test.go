// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
)

func TestADescriptionNamesEachDisk(t *testing.T) {
	erased := client.PlanDisk{Fate: client.DiskErased, Name: "/dev/sda", Model: "PM893\x1b[2J", SizeBytes: 960e9, Transport: "sata"}
	spared := client.PlanDisk{Fate: client.DiskSpared, Name: "/dev/nvme0n1", Serial: "N7", Protected: true}
	plan := &client.Plan{Warnings: []string{"The term !r4* excludes no node."}, Groups: []client.PlanGroup{
		{
			Nodes: "n[1-2]", Count: 2, InUse: true, Lost: true, StopsSystem: true, DisksKnown: true, Disks: []client.PlanDisk{erased},
			Members: []client.PlanMember{{Node: "n1", Serials: []string{"S1"}}, {Node: "n2", Serials: []string{""}}},
		},
		{Nodes: "n3", Count: 1, DisksKnown: true, Disks: []client.PlanDisk{spared}, Firmware: []string{"bios"}, Warnings: []string{"The inventory is old."}},
		{Nodes: "n4", Count: 1, ErasesUnknownDisks: true},
		{Nodes: "n5", Count: 1},
		{Nodes: "n6", Count: 1, Refusal: "It is protected."},
		{Nodes: "n7", Count: 1, Refusal: "It is in maintenance."},
	}}
	assert.Equal(t, `clean would destroy what runs on 2 machines in use, erase or overwrite disks of 3 machines, flash firmware on 1 machine and stop 2 running systems:
  n[1-2] (2 nodes, in use): each loses its instance, data on disks and power while it runs
    erased  /dev/sda  PM893 [2J  894 GiB  sata
    serial numbers of n1: S1
    serial numbers of n2: ?
  n4: loses data on disks
    which disks are erased or written is not known
  n3: loses its present firmware (bios)
    spared  /dev/nvme0n1  ?  ?  ?  serial N7  (skip_block_devices)
    The inventory is old.
  n5: nothing is lost
  n[6-7] (2 nodes): would refuse the request now
warning: The term !r4* excludes no node.
`, describe("clean", plan, brief))
}

func TestAQuestionAboutManyNodesFitsAScreen(t *testing.T) {
	plan := &client.Plan{}
	for rack := range 200 {
		plan.Groups = append(plan.Groups, client.PlanGroup{
			Nodes: fmt.Sprintf("r%03dn[01-50]", rack), Count: 50, InUse: true, Lost: true, DisksKnown: true, Disks: []client.PlanDisk{{Fate: client.DiskErased}},
		})
	}
	text := describe("undeploy", plan, brief)
	assert.Less(t, strings.Count(text, "\n"), 24)
	assert.Contains(t, text, "10000 machines in use")
	assert.Contains(t, text, "r[006-199]n[01-50] (9700 nodes, in use): each loses its instance and data on all of its disks\n")
	assert.Equal(t, 200, strings.Count(describe("undeploy", plan, full), "each loses"), "a dry run shows every group")
}

func TestTheHeaviestLossesComeFirstAndTheRestHasItsKind(t *testing.T) {
	plan := &client.Plan{}
	add := func(name string, erased, spared int) {
		disks := slices.Concat(slices.Repeat([]client.PlanDisk{{Fate: client.DiskErased}}, erased), slices.Repeat([]client.PlanDisk{{Fate: client.DiskSpared}}, spared))
		plan.Groups = append(plan.Groups, client.PlanGroup{Nodes: name, Count: 1, Disks: disks, ErasesUnknownDisks: disks == nil})
	}
	add("small", 1, 0)
	for k := range 6 {
		add(fmt.Sprint("n", k), 2, 1)
	}
	add("whole", 3, 0)
	add("unknown", 0, 0)
	plan.Groups = append(plan.Groups, client.PlanGroup{Nodes: "used", Count: 1, InUse: true, StopsSystem: true})
	assert.Regexp(t, `(?s):\n  used .*\n  unknown: .*\n  whole: .*\n  n0: .*
  n\[3-5\] \(3 nodes\): each loses data on some of its disks
  small: loses data on all of its disks
    a --dry-run for the same nodes`, describe("provide", plan, brief))
}

func TestOnlyANewLossNeedsNewConsent(t *testing.T) {
	lost := func(nodes string, count int, fate string) *client.Plan {
		return &client.Plan{Lost: count, Groups: []client.PlanGroup{{Nodes: nodes, Count: count, Lost: true, Disks: []client.PlanDisk{{Fate: client.DiskErased}, {Name: "/dev/sdb", Fate: fate}}}}}
	}
	agreed := lost("n[1-2]", 2, client.DiskSpared)
	assert.False(t, exceeds(agreed, agreed))
	assert.False(t, exceeds(lost("n2", 1, client.DiskSpared), agreed))
	assert.True(t, exceeds(lost("n[2-3]", 2, client.DiskSpared), agreed))
	assert.True(t, exceeds(lost("n[1-2]", 2, client.DiskErased), agreed))
}
