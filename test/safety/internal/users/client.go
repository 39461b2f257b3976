// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"context"
	"math/rand/v2"
	"net/http"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/world"
)

// client is the only user of an unattended machine. Like Nova and Metal3, it speaks only Ironic's API, and repeats what has failed (H7).
type client struct {
	*user
	rewound int // the rewinds before the operator has last put the node in order
}

const (
	// mostTries counts those that begin while the conductors are sound. A later fault may still end one.
	mostTries = 5
	// usableWithin is how long a client waits for a node to show a power state, and to leave Ferrite's own maintenance.
	usableWithin = 15 * time.Second
	longestFlow  = 2 * time.Minute
)

// act has the machine repaired until ctx ends, and goes on with its last order until later ends.
func (c *client) act(ctx, later context.Context) {
	for c.putInOrder(ctx) {
		for ok := true; ok && ctx.Err() == nil; {
			ok = c.round(later, rand.New(rand.NewPCG(c.rnd.Uint64(), 0)))
		}
	}
}

// round is one repair and one order. It reports whether the node can go on without an operator.
func (c *client) round(ctx context.Context, rnd *rand.Rand) bool {
	c.watch(ctx, world.Between(rnd, 2*time.Second, 6*time.Second), func() bool { return false })
	if c.outdated() {
		return false
	}

	deployed := c.seen.State == "active"
	repair := c.Machine.Repair(rnd, func() { c.watch(ctx, time.Minute, func() bool { return c.seen.Maintenance }) })
	ctxtime.Sleep(ctx, world.Pick(rnd, 0, 4*time.Second)) // the power sync may or may not come first
	return c.insistOn(ctx, world.Pick(rnd, repair.Orders(deployed)...))
}

// outdated reports whether the records have gone back in time, after which the manual asks for an operator.
func (c *client) outdated() bool { return c.cfg.Log.Rewinds() != c.rewound }

func (c *client) insistOn(ctx context.Context, order timeline.Order) bool {
	for tries := 0; ; {
		if c.cfg.Log.Calm() {
			tries++
		}
		end := timeline.Worked{Order: order, Failure: c.try(ctx, order)}
		if ctx.Err() != nil {
			return false
		}

		end.Doubted = end.Failure != "" && c.isDoubted()
		end.Rewound = c.outdated()
		needsOperator := end.Doubted || end.Rewound
		if needsOperator || end.Failure == "" || tries == mostTries {
			c.cfg.Log.Add(c.Index, end)
			return end.Failure == ""
		}
		ctxtime.Sleep(ctx, 3*time.Second)
	}
}

// try returns why an order has failed; "" = it is done.
func (c *client) try(ctx context.Context, order timeline.Order) string {
	c.awaitIdle(ctx)
	if c.seen.State == "clean failed" { // as Metal3 does
		c.endMaintenance()
		c.confirmPulledDisk()
	}
	c.watch(ctx, usableWithin, c.usable)
	if !c.usable() || c.outdated() {
		return c.shown()
	}

	if order == timeline.Reboot {
		return c.reboot(ctx)
	}
	for _, target := range targetsFor(order, c.seen.State) {
		if failure := c.move(ctx, target); failure != "" {
			return failure
		}
	}
	return ""
}

// confirmPulledDisk follows a failed cleaning, if a disk was pulled and not replaced. It is refused unless an agent has missed one (D5).
func (c *client) confirmPulledDisk() {
	if c.Disk(timeline.DataDisk).Serial == "" {
		c.patch(timeline.Request{Text: "confirm that the disk has left"}, "driver_info/removed_disk", true)
	}
}

func (c *client) usable() bool {
	lacksPower := c.seen.Power == "" && c.seen.State != "enroll"
	return !c.seen.Maintenance && !lacksPower && !c.seen.Busy()
}

// targetsFor returns the provision requests that complete an order, also after a try that has failed or lost its answer.
func targetsFor(order timeline.Order, state string) []string {
	var manage []string
	if state != "manageable" {
		manage = []string{"manage"}
	}

	switch {
	case order == timeline.Inspect:
		return append(manage, "inspect", "provide")
	case order == timeline.Rebuild:
		return []string{"rebuild"}
	case order == timeline.Deploy && state == "active":
		return nil
	case order == timeline.Deploy:
		return []string{"active"}
	case state == "active", state == "deploy failed", state == "error":
		return []string{"deleted"}
	default:
		return append(manage, "provide")
	}
}

// moves has the meaning of each target, and the state in which it succeeds.
var moves = map[string]struct {
	intent timeline.Intent
	end    string
}{
	"manage":  {0, "manageable"},
	"inspect": {timeline.TakesForFree, "manageable"},
	"provide": {timeline.TakesForFree, "available"},
	"active":  {timeline.TakesForFree, "active"},
	"rebuild": {timeline.GivesUpData | timeline.KeepsData, "active"},
	"deleted": {timeline.GivesUpData | timeline.Undeploys, "available"},
}

func (c *client) move(ctx context.Context, target string) string {
	if target == "active" {
		c.nameImage()
		if c.Switched {
			c.attach(c.VIF(0, 0))
		}
	}

	r := timeline.Request{Text: "provision " + target, Intent: moves[target].intent}
	failure := c.put(ctx, r, "/states/provision", target)
	if failure == "" && c.seen.State != moves[target].end {
		return c.shown()
	}
	return failure
}

func (c *client) reboot(ctx context.Context) string {
	failure := c.put(ctx, timeline.Request{Text: "rebooting", Intent: timeline.Interrupts}, "/states/power", "rebooting")
	if failure != "" {
		return failure
	}

	c.watch(ctx, usableWithin, c.RunsSystem)
	if c.seen.LastError != "" || !c.RunsSystem() {
		return c.shown()
	}
	return ""
}

// put asks for a state, and waits for the end of that work. It returns the answer if the request was not accepted.
func (c *client) put(ctx context.Context, r timeline.Request, below, target string) string {
	var res result
	c.ask(r, func() result {
		res = c.send(http.MethodPut, c.path(below), map[string]any{"target": target})
		return res
	})
	c.awaitIdle(ctx)
	return res.text
}

func (c *client) awaitIdle(ctx context.Context) {
	c.watch(ctx, longestFlow, func() bool { return !c.seen.Busy() || c.seen.Maintenance })
}

func (c *client) shown() string { return "the node is " + timeline.Seen{Record: c.seen}.String() }

// putInOrder is an operator's work at the start, after a rewind and after a breach. It accepts the machine, and has it cleaned.
// It returns false when ctx has ended.
func (c *client) putInOrder(ctx context.Context) bool {
	for ; ctx.Err() == nil; ctxtime.Sleep(ctx, 2*time.Second) {
		c.rewound = c.cfg.Log.Rewinds()
		c.acceptIfStopped()
		c.endMaintenance()
		c.awaitIdle(ctx)
		if c.seen.OnHold() {
			c.provision("abort", timeline.Interrupts, nil)
		}

		order := timeline.Undeploy
		if c.seen.State == "enroll" && c.Index%3 > 0 {
			order = timeline.Inspect
		}
		if c.try(ctx, order) == "" {
			return true
		}
	}
	return false
}
