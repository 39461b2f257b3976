// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"cmp"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"ferrite/bmc"
)

// The settings that can make the sync miss its interval.
const (
	rateOfAll    = "ipmi.rate"
	rateOfSubnet = "ipmi.subnet_rate"
	rateOfLogins = "ipmi.handshake_rate"
)

// RateSettings lists those settings; they are the keys of Rounds.Short.
var RateSettings = []string{rateOfAll, rateOfSubnet, rateOfLogins}

// round is the time that one rate limit needs to poll a set of nodes.
type round struct {
	setting string
	subnet  string // "" = all nodes of this conductor
	nodes   int
	allowed float64 // readings a second
	takes   time.Duration
}

// rounds returns the round of each limit, longest first.
func rounds(d Demand, cfg Config, share int) (out []round) {
	add := func(setting, subnet string, nodes int, rate float64) {
		if rate > 0 && nodes > 0 && d.Interval > 0 {
			allowed := rate / float64(share)
			out = append(out, round{setting, subnet, nodes, allowed, time.Duration(float64(nodes) / allowed * float64(time.Second))})
		}
	}
	add(rateOfAll, "", d.Nodes, cfg.Rate)
	if d.Interval > cfg.KeptFor() { // each reading is a login
		add(rateOfLogins, "", d.Nodes, cfg.Handshakes)
	}
	for subnet, nodes := range d.Subnets {
		add(rateOfSubnet, subnet, nodes, cfg.SubnetRate)
	}
	slices.SortFunc(out, func(a, b round) int {
		return cmp.Or(cmp.Compare(b.takes, a.takes), cmp.Compare(a.setting, b.setting), cmp.Compare(a.subnet, b.subnet))
	})
	return out
}

// Rounds is the time needed to poll all nodes under the rate limits.
type Rounds struct {
	Share    int // this client gets 1/Share of each rate
	interval time.Duration
	rounds   []round
}

// Demand is how many nodes are to be read how often.
type Demand = bmc.Demand

// Rounds computes the rounds for a demand under the current limits.
func (c *Client) Rounds(d Demand) Rounds {
	share := c.Shared()
	return Rounds{share, d.Interval, rounds(d, c.cfg, share)}
}

// Short counts, by setting, the limits that are too low for the interval.
func (r Rounds) Short() map[string]int {
	out := map[string]int{}
	for _, x := range r.rounds {
		if x.takes > r.interval {
			out[x.setting]++
		}
	}
	return out
}

// Longest is how long the slowest round takes, 0 = nothing is limited.
func (r Rounds) Longest() time.Duration {
	if len(r.rounds) == 0 {
		return 0
	}
	return r.rounds[0].takes
}

const ratesMost = 5 // log lines per check

// Shortfalls logs limits that are too low for the interval.
type Shortfalls struct {
	seen map[string]int // by setting and subnet: consecutive checks with a shortfall; logged at the second
}

// look compares with the previous check. A shortfall is reported after two checks, since moving nodes are briefly counted twice. It
// ends when there is 10 % headroom.
func (s *Shortfalls) look(r Rounds) (begun []round, over []string) {
	now := map[string]int{}
	for _, x := range r.rounds {
		key := x.setting + " " + x.subnet
		looks := s.seen[key]
		switch {
		case x.takes > r.interval:
			if now[key] = looks + 1; now[key] == 2 {
				begun = append(begun, x)
			}
		case looks > 1 && float64(x.takes) > 0.9*float64(r.interval):
			now[key] = looks
		}
	}
	for key, looks := range s.seen {
		if _, yes := now[key]; !yes && looks > 1 {
			over = append(over, key)
		}
	}
	slices.Sort(over)
	s.seen = now
	return begun, over
}

// Tell logs the shortfalls that have begun or ended.
func (s *Shortfalls) Tell(log *slog.Logger, r Rounds) {
	begun, over := s.look(r)
	for i, x := range begun {
		if i == ratesMost {
			log.Warn("and so it is with more subnets", "subnets", len(begun)-i)
			break
		}
		log.Warn("nodes cannot be read every sync_power_state_interval, a rate allows less", "setting", x.setting, "of", cmp.Or(x.subnet, "all nodes of this conductor"),
			"nodes", x.nodes, "interval", r.interval.String(), "needed_per_s", tenths(float64(x.nodes)/r.interval.Seconds()), "allowed_per_s", tenths(x.allowed),
			"share", fmt.Sprintf("1/%d", r.Share), "read_every", x.takes.Round(100*time.Millisecond).String(), "hint", "make the interval longer, or the rate higher if BMCs and switches can handle it")
	}
	if len(over) > ratesMost {
		over = append(over[:ratesMost], "...")
	}
	if len(over) > 0 {
		log.Info("nodes can be read every sync_power_state_interval again", "by", over)
	}
}

// tenths rounds to one decimal place.
func tenths(x float64) float64 { return float64(int(x*10+0.5)) / 10 }
