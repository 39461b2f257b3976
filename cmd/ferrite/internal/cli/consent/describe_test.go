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
	"ferrite/internal/text/plantext"
)

// worded describes a plan that has got its sentences as from a conductor.
func worded(plan *client.Plan, q plantext.Request) string {
	var groups []plantext.Group
	for _, g := range plan.Groups {
		groups = append(groups, factsOf(g))
	}
	text := q.Text(groups)
	plan.Text = &client.PlanText{Summary: text.Summary, Rest: text.Rest, Spared: text.Spared, Refused: text.Refused}
	for _, l := range text.Losses {
		plan.Text.Losses = append(plan.Text.Losses, client.PlanLoss(l))
	}
	return describe(plan, q.DryRun)
}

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
	assert.Equal(t, `The request affects 4 machines. 2 of them are in use.
n[1-2] (2 nodes) are in use. Each will be switched off, and /dev/sda erased. Its instance will be removed.
    erased  /dev/sda  PM893 [2J  894 GiB  sata
    serial numbers of n1: S1
    serial numbers of n2: ?
On n4, disks will be erased or overwritten.
    Ferrite cannot name all disks that are erased or overwritten.
On n3, the firmware (bios) will be replaced.
    spared  /dev/nvme0n1  ?  ?  ?  serial N7  (skip_block_devices)
    The inventory is old.
Nothing is lost on n5.
n[6-7] (2 nodes) would refuse the request now.
warning: The term !r4* excludes no node.
`, worded(plan, plantext.Request{}))
}

func TestAQuestionAboutManyNodesFitsAScreen(t *testing.T) {
	plan := &client.Plan{}
	for rack := range 200 {
		plan.Groups = append(plan.Groups, client.PlanGroup{
			Nodes: fmt.Sprintf("r%03dn[01-50]", rack), Count: 50, InUse: true, Lost: true, DisksKnown: true, Disks: []client.PlanDisk{{Fate: client.DiskErased}},
		})
	}
	text := worded(plan, plantext.Request{})
	assert.Less(t, strings.Count(text, "\n"), 24)
	assert.Contains(t, text, "10000 of them are in use")
	assert.Contains(t, text, "r[006-199]n[01-50] (9700 nodes) are in use. On each, all disks will be erased or overwritten. Its instance will be removed.\n")
	assert.Equal(t, 200, strings.Count(worded(plan, plantext.Request{DryRun: true}), "would be removed"), "a dry run shows every group")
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
	assert.Regexp(t, `(?s)\nused .*\nOn unknown, .*\nOn whole, .*\nOn n0, .*
On n\[3-5\] \(3 nodes\), some disks will be erased or overwritten.
On small, all disks will be erased or overwritten.
A --dry-run for the same nodes`, worded(plan, plantext.Request{}))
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

func TestTheConductorsSentencesAreShownAsText(t *testing.T) {
	plan := &client.Plan{
		Groups: []client.PlanGroup{{Nodes: "n1", Count: 1, Lost: true, Warnings: []string{"It is old."}}},
		Text:   &client.PlanText{Losses: []client.PlanLoss{{Sentence: "n1 will\x1b[2J melt."}}},
	}
	assert.Equal(t, "n1 will [2J melt.\n    It is old.\n", describe(plan, false))
}

func TestANoticeThatAsksNeedsConsentForEachNode(t *testing.T) {
	held := func(nodes string, count int, asks bool) *client.Plan {
		return &client.Plan{Notices: []client.PlanNotice{{Kind: "held", Nodes: nodes, Count: count, Asks: asks}}}
	}
	assert.True(t, Order{}.needsConsent(held("n1", 1, true)))
	assert.False(t, Order{}.needsConsent(held("n1", 1, false)))
	assert.True(t, exceeds(held("n[1-2]", 2, true), held("n1", 1, true)))
	assert.False(t, exceeds(held("n1", 1, true), held("n[1-2]", 2, true)))
}
