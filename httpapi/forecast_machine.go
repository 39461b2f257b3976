// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"slices"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops/namedimages"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// machine returns what a node's plan says about its machine, as far as the caller may know it.
func (f forecast) machine(n *node.Node) loss.Machine {
	cfg := &f.r.s.cfg
	drivers := cfg.Hardware.Drivers()
	reach, boot := drivers.Of(n, "power").Reach, drivers.Of(n, "boot")
	m := loss.Machine{
		HasBMC: reach.Address != "", Netboots: !boot.BootMedia && !boot.Pretends,
		Mention: f.mention, ImageURLs: f.imageURLs, NoRamdisk: cfg.LacksRamdisk != nil && cfg.LacksRamdisk(),
		Fleet: flowplan.Fleet{Users: cfg.DiskUsers, Inventory: func(uuid string) []any { return persistence.DisksOf(cfg.Store, uuid) }},
	}
	if n.Machine.AskedBMC() {
		shown := f.distinctive(n, n.Machine.Identity)
		m.ByBMC = !shown.GUID.IsZero() || reach.ShowsSerial && shown.Serial != ""
	}
	if !m.ByBMC && !n.InspectionFinishedAt.IsZero() {
		m.ByAgent = f.distinctive(n, node.Identity{Serial: n.Summary().Serial}).Serial != ""
	}
	if m.Netboots {
		ports := slices.DeleteFunc(persistence.Of[inventory.Port](cfg.Store, n.UUID), func(p *inventory.Port) bool { return !p.Identifying() })
		m.NoPXEPort = len(ports) > 0 && !slices.ContainsFunc(ports, func(p *inventory.Port) bool { return p.PXEEnabled })
	}
	m.Disks = func(planned *node.Node) *flowplan.DiskForecast {
		if !getInventory.Allows(f.r.who, targetOf(n)) { // A2
			return flowplan.ForecastDisks(&node.Node{Properties: planned.Properties}, nil)
		}
		return forecastDisks(cfg.Store, planned)
	}
	return m
}

// noteFacts adds to a loss what the records show against the request, as far as the caller may know it (A2).
func (f forecast) noteFacts(n *node.Node, l *loss.Loss) {
	problems := f.r.s.cfg.Problems
	if problems != nil && l.NeedsSoundMachine() && getProblems.Allows(f.r.who, targetOf(n)) {
		l.NoteProblems(problems.OpenProblems(n))
	}
}

// distinctive returns an identity of n without the values that many machines have (I1).
func (f forecast) distinctive(n *node.Node, i node.Identity) node.Identity {
	cfg := &f.r.s.cfg
	if !n.Machine.AskedBMC() || cfg.Holders == nil {
		return i
	}
	return cfg.Hardware.Drivers().Distinctive(n, i, cfg.Holders(n, i))
}

// forecastDisks reads the record of a node's disks, or else its inventory.
func forecastDisks(store persistence.DiskReader, n *node.Node) *flowplan.DiskForecast {
	if n.KnownDisks() != "" {
		return flowplan.ForecastDisks(n, nil)
	}
	return flowplan.ForecastDisks(n, persistence.DisksOf(store, n.UUID))
}

// mention names the other node that has a disk only to a caller who could read that in its inventory (A2).
func (f forecast) mention(user *node.Node) string {
	if f.r.sees(user) && getInventory.Allows(f.r.who, targetOf(user)) {
		return "node " + cmp.Or(user.Name, user.UUID)
	}
	return "another node"
}

// imageURLs returns the addresses of the named images.
func imageURLs(store namedimages.Store) map[string]string {
	urls := map[string]string{}
	images, _ := namedimages.Catalog{Store: store}.List() // without them, a plan shows addresses
	for _, image := range images {
		urls[image.Name] = image.URL
	}
	return urls
}
