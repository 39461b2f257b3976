// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
)

// Capacity is how many nodes one conductor on this host can read in each interval. It is computed from a paced sweep.
type Capacity struct {
	Of         string  `json:"of"`       // the row of that sweep
	Computed   bool    `json:"computed"` // always true: no fleet of this size was run
	Interval   float64 `json:"interval_s"`
	Nodes      int     `json:"nodes"`
	Limits     []Bound `json:"limits"`                // the one that comes first is first
	PerSubnet  int     `json:"per_subnet,omitempty"`  // nodes that the rate of one subnet allows; 0 = any number
	EnoughBMCs int     `json:"enough_bmcs,omitempty"` // a size that would tell, if this run is too small; Nodes is then a lower bound
	Kept       bool    `json:"run_kept_interval"`
}

// Bound is the size of a fleet at which one resource is used up.
type Bound struct {
	Resource string `json:"resource"`
	Nodes    int    `json:"nodes"`
	AtLeast  bool   `json:"at_least,omitempty"` // the run is too small to measure it
	Why      string `json:"why"`
}

const (
	limitCPU, limitMemory = "CPU", "memory"

	// enoughBMCs is a fleet in which the fixed costs of a conductor are only about a quarter of its CPU and memory.
	enoughBMCs = 15_000

	fullSubnet = 256 // BMCs of a simulated fleet in one /24
)

// sweepCosts are what a paced sweep has taken.
type sweepCosts struct {
	reading float64 // us of CPU, with all else that the conductor does
	node    float64 // bytes; 0 = this system does not tell
	real    bool    // the nodes are not bare
}

// capacity extrapolates a sweep. Its costs include those of an idle conductor, so a small fleet puts the limits of CPU and memory too low.
// That matters only if one of them comes first.
func capacity(s setup, costs sweepCosts, h host) Capacity {
	rates, subnetRate := ipmiUses(s)
	if s.Redfish {
		rates, subnetRate = redfishUses(s, h)
	}
	c := Capacity{Computed: true, Interval: s.Interval.Seconds(), PerSubnet: int(subnetRate * turn(s.Interval))}

	enough := map[string]int{limitMemory: enoughBMCs, limitCPU: enoughBMCs}
	if s.Interval <= DefaultDemand().Interval/3 { // a third of the fleet makes as many readings
		enough[limitCPU] = enoughBMCs / 3
	}
	for _, e := range endsOf(append(rates, hostUses(s, costs, h)...), s.BMCs, 1) {
		c.Limits = append(c.Limits, Bound{Resource: e.Resource, Nodes: e.Cell, AtLeast: s.BMCs < enough[e.Resource], Why: e.Why})
	}

	first := c.Limits[0]
	c.Nodes = first.Nodes
	if first.AtLeast {
		c.EnoughBMCs = enough[first.Resource]
	}
	return c
}

// hostUses leaves as much of the host free as the model of larger fleets does.
func hostUses(s setup, costs sweepCosts, h host) []use {
	load := DefaultPlan().Load
	cores := s.readings() * costs.reading / 1e6
	uses := []use{{limitCPU, cores / (h.cores * load), fmt.Sprintf("%.0f %% of %g cores, at %s us for a reading", load*100, h.cores, digits(costs.reading))}}
	if costs.node <= 0 || h.memory == 0 {
		return uses
	}

	node := "a bare node; --real measures heavier ones"
	if costs.real {
		node = "a real node"
	}
	why := fmt.Sprintf("%.0f %% of %.1f GB, at %s KB for %s", load*100, h.memory/1e9, digits(costs.node/1e3), node)
	return append(uses, use{limitMemory, float64(s.BMCs) * costs.node / (h.memory * load), why})
}

// readings returns how many a second the sweep makes.
func (s setup) readings() float64 { return float64(s.BMCs) / turn(s.Interval) }

func rateUse(s setup, setting string, allowed float64, what string) use {
	return use{setting, s.readings() / allowed, fmt.Sprintf("the setting allows %g %s a second, for all conductors of a group together", allowed, what)}
}

func ipmiUses(s setup) (uses []use, subnetRate float64) {
	cfg := s.ipmiConfig()
	uses = []use{rateUse(s, "ipmi.rate", cfg.Rate, "readings")}
	if !(Demand{Interval: s.Interval}).keeps() {
		uses = append(uses, rateUse(s, "ipmi.handshake_rate", cfg.Handshakes, "logins"))
	}
	return uses, cfg.SubnetRate
}

func redfishUses(s setup, h host) (uses []use, subnetRate float64) {
	if s.Idle == 0 {
		const further = "; further BMCs need a handshake for each reading, which --fleets closing measures"
		spare := max(1, h.descriptors-max(h.descriptors/5, 2048), h.descriptors/4) // as redfish.kept_connections grows
		return []use{
			{"file descriptors", float64(s.BMCs) / float64(spare), fmt.Sprintf("of %d, some stay free and the others keep a connection each%s", h.descriptors, further)},
			{"kept connections", float64(s.BMCs) / keptAtMost, "about so many fit into the memory that they are granted" + further},
		}, 0
	}

	const connectRound = 15 // seconds: redfish.connect_rate grows until it reaches all nodes in this time
	cfg := s.redfishConfig()
	if turn(s.Interval) < connectRound {
		why := fmt.Sprintf("the setting allows %d connections a second", cfg.ConnectRate)
		uses = []use{{"redfish.connect_rate", s.readings() / float64(cfg.ConnectRate), why}}
	}
	return uses, float64(cfg.SubnetConnectRate)
}

// text says the capacity in lines that suit a terminal and Markdown alike. bmcs is the size of the run.
func (c Capacity) text(bmcs int) string {
	var b strings.Builder
	first := c.Limits[0]
	interval := time.Duration(c.Interval * float64(time.Second))
	fmt.Fprintf(&b, "Capacity (computed)%s: one conductor on this host can read %s every %s.\n", strings.TrimPrefix(c.Of, pacedName), first.size(), interval)
	if c.EnoughBMCs > 0 {
		fmt.Fprintf(&b, "This run is too small to tell more, because an idle conductor's costs dominate it. Use --bmcs %d.\n", c.EnoughBMCs)
	} else {
		fmt.Fprintf(&b, "The limit that comes first is %s.\n", first.Resource)
	}

	b.WriteString("\n")
	for _, l := range c.Limits {
		fmt.Fprintf(&b, "- %s: %s (%s)\n", l.Resource, l.size(), l.Why)
	}
	if c.PerSubnet > 0 {
		fmt.Fprintf(&b, "\nThe rate limit of a subnet allows %s of them in each IPv4 /24 or IPv6 /64.\n", humanize.Comma(int64(c.PerSubnet)))
	}
	if c.PerSubnet > 0 && c.PerSubnet < min(bmcs, fullSubnet) {
		fmt.Fprintf(&b, "That holds this run up, whose subnets have up to %d BMCs.\n", fullSubnet)
	}

	kept := "kept the interval"
	if !c.Kept {
		kept = "did not keep the interval, or had failed readings"
	}
	fmt.Fprintf(&b, "\nThe measured fleet of %s %s.\n", humanize.Comma(int64(bmcs)), kept)
	return b.String()
}

// advice names a size for a cluster. A capacity alone would mislead, because it leaves out the loss of a conductor.
func advice(capacities []Capacity) string {
	least := slices.MinFunc(capacities, func(a, b Capacity) int { return cmp.Compare(a.Nodes, b.Nodes) })
	size, reason := least.Nodes, "That is the first limit above."
	if least.EnoughBMCs > 0 {
		reason = "A larger run may allow more."
	}
	if cell := DefaultPlan().Cell; cell <= size {
		size, reason = cell, "A larger one is slow to take over from a lost conductor, so split a larger fleet."
	}
	return fmt.Sprintf("Plan with up to %s for a cluster of such hosts.\n%s\n", Bound{Nodes: size}.size(), reason)
}

// size rounds down to three digits.
func (l Bound) size() string {
	unit := 1
	for l.Nodes/unit >= 1000 {
		unit *= 10
	}
	text := humanize.Comma(int64(l.Nodes/unit*unit)) + " nodes"
	if l.AtLeast {
		return "at least " + text
	}
	return text
}
