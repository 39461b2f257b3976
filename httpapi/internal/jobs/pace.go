// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/pace"
)

// setPace settles the window of a job whose options have been read. DefaultPace says that it has inherited no pace from a first job.
func setPace(spec *inventory.JobSpec, in map[string]any) {
	hasWindow, hasWaves := in["concurrency"] != nil, in["wave_size"] != nil
	isChosen := hasWindow || spec.WaveSize > 0 || spec.UpdatesFirmware()
	byWork := spec.DefaultPace && !isChosen && spec.Wait && !spec.DryRun

	switch {
	case hasWindow:
	case byWork:
		spec.Concurrency = pace.For(spec.Verb, spec.Target).Window
	case spec.DefaultPace:
		spec.Concurrency = pace.Chosen(0, spec.WaveSize, pace.Usual).Window
	case hasWaves && spec.Concurrency >= pace.Usual: // a smaller one was chosen as a limit
		spec.Concurrency = pace.Chosen(0, spec.WaveSize, spec.Concurrency).Window
	}
	spec.DefaultPace = byWork
}

// arrange puts the targets of a job with the default pace into their order, unless they are few.
func arrange(c ops.Caller, spec *inventory.JobSpec, targets []inventory.JobTarget) []inventory.JobTarget {
	needsBMC := spec.Verb == inventory.JobPower || spec.Verb == inventory.JobProvision
	if !spec.DefaultPace || !needsBMC || len(targets) <= pace.Usual {
		return targets
	}

	p, drivers := pace.For(spec.Verb, spec.Target), c.Hardware.Drivers()
	var nodes []*node.Node
	for i, t := range targets {
		n, found := c.Store.Node(t.UUID)
		if !found {
			continue
		}
		nodes = append(nodes, n)
		if p.Wide {
			host, _ := drivers.WhereIs(n)
			power := n.Interfaces["power"]
			targets[i].Subnet = cmp.Or(pace.SubnetOf(power, host), pace.SubnetOf(power, n.Resolved))
		}
	}

	silent := silentAmong(c, nodes)
	targets, spec.Concurrency = pace.Arrange(p, targets, func(t inventory.JobTarget) pace.Machine {
		return pace.Machine{Subnet: t.Subnet, Silent: silent[t.UUID]}
	})
	return targets
}

// silentAmong returns the UUIDs of the nodes whose BMCs are known not to answer. It asks their owners, because no record shows a
// failure during the outage of a subnet.
func silentAmong(c ops.Caller, nodes []*node.Node) map[string]bool {
	silent := map[string]bool{}
	byOwner := map[string][]string{}
	for _, n := range nodes {
		if n.Fault == node.FaultPower {
			silent[n.UUID] = true
		} else if owner := c.Members.OwnerOf(n); owner != "" {
			byOwner[owner] = append(byOwner[owner], n.UUID)
		}
	}

	var mu sync.Mutex // guards silent
	meta := node.Meta{RequestID: c.From.GlobalID, Minor: c.Meta.Minor, Rank: c.Meta.Rank}
	ops.AskOwners(c.Commands, meta, byOwner, node.GetConfirmed{Silent: true}, func(_ []string, reply node.Confirmed) {
		mu.Lock()
		defer mu.Unlock()
		for _, uuid := range reply.Silent {
			silent[uuid] = true
		}
	})
	return silent
}

// wavesOverlap reports whether a job would restart machines in waves that do not wait for each other's systems.
func wavesOverlap(spec inventory.JobSpec, nodes int) bool {
	reboots := spec.Verb == inventory.JobPower && node.PowerState(spec.Target).IsReboot()
	takesDown := spec.Verb == inventory.JobProvision && slices.Contains([]string{node.VerbRebuild, "service"}, spec.Target)
	restarts := reboots || takesDown || spec.UpdatesFirmware()
	if spec.WaveSize == 0 { // a narrow window is meant to keep machines up too, and has no pause
		return restarts && cmp.Or(spec.Concurrency, pace.Usual) < min(nodes, pace.Usual)
	}
	waitsForSystems := spec.Interval > 0 || spec.WaveCheck == inventory.CheckAfter
	return restarts && nodes > spec.WaveSize && !waitsForSystems
}

// checkWaves refuses overlapping waves that restart several machines in use. in is the request for the job. plan is called only if
// it matters, and knows which requests leave a system running.
func checkWaves(spec inventory.JobSpec, in map[string]any, nodes int, plan func() (*loss.Plan, error)) error {
	var confirmed bool
	_ = param.Bool(in, "confirm_active", &confirmed) // admitUpdate reports a wrong one
	sparesUse := spec.UpdatesFirmware() && !confirmed
	if sparesUse || !wavesOverlap(spec, nodes) {
		return nil
	}

	p, err := plan()
	if err != nil {
		return err
	}
	restarted := 0
	for _, g := range p.Groups {
		if g.InUse && g.StopsSystem {
			restarted += g.Count
		}
	}
	if restarted < 2 {
		return nil
	}
	advice := "like --interval 10m, or the pause in the dashboard"
	if spec.WaveSize == 0 {
		advice = fmt.Sprintf("like --wave-size %d --interval 10m in place of --fanout", spec.Concurrency)
	}
	return errcode.Mark(errcode.NoInterval, invalid("Nothing was started: the waves restart %d machines in use, and need an interval. "+
		"A wave ends before its systems have booted, so all could be down together. "+
		"Give the time that a machine needs to be back in service, %s. Or give --after a command that waits until they are back.", restarted, advice))
}
