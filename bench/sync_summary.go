// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"fmt"
	"strings"
	"time"
)

// Duration estimates how long Sync takes. The waits are exact; the work is as slow as on two cores of 2 GHz.
func (c SyncConfig) Duration() time.Duration {
	const start, startEach = 3 * time.Second, time.Millisecond
	starts := start + time.Duration(c.BMCs)*startEach
	warmUp := 2 * c.PacedInterval

	if c.Mixed {
		return starts + time.Duration(2+c.Rounds)*c.Interval
	}
	if len(c.Fleets) > 0 {
		return time.Duration(len(c.Fleets)) * (starts + warmUp + c.PacedFor)
	}

	var all time.Duration
	if c.runs(partRounds) {
		const round = 6 * time.Second // of all contenders
		all = time.Duration(c.Rounds) * (round + time.Duration(c.BMCs)*startEach/2)
	}
	if c.runs(partPaced) {
		all = max(all, warmUp) + c.PacedFor // the rounds run during the warm-up
	}
	if len(c.Dead) > 0 {
		all += starts + 7*c.Interval
	}
	return starts + all
}

// yardsticks are the contenders that a summary names. Each sentence takes the ratio of a's to b's CPU.
var yardsticks = []struct{ a, b, sentence string }{
	{keptWhole, echoName, "A reading takes %s times the CPU of a raw echo, which only moves the packets."},
	{powerName, keptWhole, "ipmipower, which logs in for each reading, takes %s times Ferrite's CPU."},
	{powerName, eachWhole, "If Ferrite logs in each time too, ipmipower takes %s times its CPU."},
	{redfishWhole, plainName, "A reading takes %s times the CPU of the same exchange over plain TCP."},
}

// Summary says in a few sentences what a report of Sync means. It ends with the capacity, and a size to plan with.
func (c SyncConfig) Summary(r *Report) string {
	var b strings.Builder
	for _, x := range r.Results {
		kind, paced := strings.CutPrefix(x.Name, pacedName)
		if paced {
			fmt.Fprintf(&b, "\nOne conductor reads %d simulated BMCs every %s%s:\n", r.BMCs, c.PacedInterval, kind)
			b.WriteString(pacedSummary(x))
		}
	}

	for _, name := range []string{keptWhole, redfishWhole} {
		if x := r.find(name); x != nil && x.Rate != nil {
			speed := "At full speed"
			if c.Paced {
				speed = "At the rate limits"
			}
			fmt.Fprintf(&b, "\n%s, one conductor makes %.0f readings a second.\n", speed, x.Rate.Median)
		}
	}

	for _, y := range yardsticks {
		for _, q := range r.Ratios {
			if q.A == y.a && q.B == y.b && q.Figure == figCPU {
				fmt.Fprintf(&b, "  "+y.sentence+"\n", digits(q.Median))
			}
		}
	}

	for _, x := range r.Capacities {
		fmt.Fprint(&b, "\n", x.text(r.BMCs))
	}
	if len(r.Capacities) > 0 {
		fmt.Fprint(&b, "\n", advice(r.Capacities))
	}
	onlyRounds := c.runs(partRounds) && !c.runs(partPaced)
	if onlyRounds && len(c.Fleets) == 0 && !c.Mixed {
		b.WriteString("\nThe capacity of this host is computed from the part \"paced\", which --only has left out.\n")
	}
	return b.String()
}

func pacedSummary(x *Row) string {
	median := func(figure string) float64 {
		s, _ := x.figure(figure)
		return s.Median
	}

	text := fmt.Sprintf("  It makes %.0f readings a second, with %.2f %% of one core.\n",
		median(figRate), median("cpu_percent"))
	text += fmt.Sprintf("  The oldest power state is %.1f s old.\n", median("age_max_s"))
	_, sledsHang := x.figure("most_at_once")
	failed := median("reads_failed") > 0 && !sledsHang
	if failed {
		text += "  Some readings failed. Try fewer --bmcs, or a longer --paced-interval.\n"
	}
	if unread := median("unread_after_2_intervals"); unread > 0 {
		text += fmt.Sprintf("  Two intervals after its start, %.0f BMCs still waited for their first reading.\n", unread)
	}
	return text
}
