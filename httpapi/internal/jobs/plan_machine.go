// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"cmp"
	"slices"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/namedimages"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

var (
	getInventory = policy.Must("node:inventory:get")
	getProblems  = policy.Must("node:problems:get")
)

// machine returns what a node's plan says about its machine, as far as the caller may know it.
func (w work) machine(n *node.Node) loss.Machine {
	drivers := w.c.Hardware.Drivers()
	reach, boot := drivers.Of(n, "power").Reach, drivers.Of(n, "boot")
	m := loss.Machine{
		HasBMC: reach.Address != "", Netboots: !boot.BootMedia && !boot.Pretends,
		Mention: w.mention, ImageURLs: w.imageURLs, NoRamdisk: w.s.LacksRamdisk != nil && w.s.LacksRamdisk(),
		Fleet: flowplan.Fleet{Users: w.s.DiskUsers, Inventory: func(uuid string) []any { return persistence.DisksOf(w.c.Store, uuid) }},
	}
	if n.Machine.AskedBMC() {
		shown := w.distinctive(n, n.Machine.Identity)
		m.ByBMC = !shown.GUID.IsZero() || reach.ShowsSerial && shown.Serial != ""
	}
	if !m.ByBMC && !n.InspectionFinishedAt.IsZero() {
		m.ByAgent = w.distinctive(n, node.Identity{Serial: n.Summary().Serial}).Serial != ""
	}
	if m.Netboots {
		ports := slices.DeleteFunc(persistence.Of[inventory.Port](w.c.Store, n.UUID), func(p *inventory.Port) bool { return !p.Identifying() })
		m.NoPXEPort = len(ports) > 0 && !slices.ContainsFunc(ports, func(p *inventory.Port) bool { return p.PXEEnabled })
	}
	m.Disks = func(planned *node.Node) *flowplan.DiskForecast {
		if !getInventory.Allows(w.c.Who, ops.TargetOf(n)) { // A2
			return flowplan.ForecastDisks(&node.Node{Properties: planned.Properties}, nil)
		}
		return ops.ForecastDisks(w.c.Store, planned)
	}
	return m
}

// noteFacts adds to a loss what the records show against the request, as far as the caller may know it (A2).
func (w work) noteFacts(n *node.Node, l *loss.Loss) {
	problems := w.s.Problems
	if problems != nil && l.NeedsSoundMachine() && getProblems.Allows(w.c.Who, ops.TargetOf(n)) {
		l.NoteProblems(problems.OpenProblems(n))
	}
}

// distinctive returns an identity of n without the values that many machines have (I1).
func (w work) distinctive(n *node.Node, i node.Identity) node.Identity {
	if !n.Machine.AskedBMC() || w.s.Holders == nil {
		return i
	}
	return w.c.Hardware.Drivers().Distinctive(n, i, w.s.Holders(n, i))
}

// mention names the other node that has a disk only to a caller who could read that in its inventory (A2).
func (w work) mention(user *node.Node) string {
	if w.c.Sees(user) && getInventory.Allows(w.c.Who, ops.TargetOf(user)) {
		return "node " + cmp.Or(user.Name, user.UUID)
	}
	return "another node"
}

// imageURLs returns the addresses of the named images.
func imageURLs(catalog namedimages.Catalog) map[string]string {
	urls := map[string]string{}
	images, _ := catalog.List() // without them, a plan shows addresses
	for _, image := range images {
		urls[image.Name] = image.URL
	}
	return urls
}
