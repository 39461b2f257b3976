// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"
)

// journey is a flow that an agent takes part in.
type journey struct {
	name  string
	from  string // provision state
	ask   map[string]any
	to    string
	steps string // the steps that the agent must run, regardless of conductor failures
}

func stepList(names ...string) (out []any) {
	for i, n := range names {
		out = append(out, map[string]any{"interface": "deploy", "step": n, "args": map[string]any{}, "priority": 60 - i})
	}
	return out
}

func manualSteps(names ...string) (out []any) {
	for _, n := range names {
		out = append(out, map[string]any{"interface": "deploy", "step": n})
	}
	return out
}

const wiped = "erase_devices_metadata erase_devices"

// journeys form a cycle that a machine can repeat. The steps named example_... must not be done twice.
var journeys = []journey{
	{name: "automated cleaning", from: "manageable", ask: map[string]any{"target": "provide"}, to: "available", steps: wiped},
	{name: "deployment", from: "available", ask: map[string]any{"target": "active", "deploy_steps": stepList("example_sleep")}, to: "active", steps: "write_image example_sleep"},
	{name: "rebuild", from: "active", ask: map[string]any{"target": "rebuild"}, to: "active", steps: "write_image"},
	{name: "service", from: "active", ask: map[string]any{"target": "service", "service_steps": manualSteps("example_sleep", "example_reboot")}, to: "active", steps: "example_sleep example_reboot"},
	{name: "tear down", from: "active", ask: map[string]any{"target": "deleted"}, to: "available", steps: wiped},
	{name: "manual cleaning", from: "manageable", ask: map[string]any{"target": "clean", "clean_steps": manualSteps("example_reboot", "example_sleep")}, to: "manageable", steps: "example_reboot example_sleep"},
}

// boundaries are where a conductor may be lost.
var boundaries = []string{"before-intent", "after-intent", "before-send", "in-step", "taken", "after-reply", "after-result"}

// stops are the failpoints around the first step of an agent, which all journeys have; the first is before there is anything in the log.
var stops = []struct {
	place string
	pass  int
}{{"before-intent", 1}, {"after-intent", 3}, {"before-send", 4}, {"in-step", 2}, {"taken", 1}, {"after-reply", 5}, {"after-result", 2}}

// chart counts how often each journey was stopped at each failpoint; never = the flow does not pass it that often.
type chart map[[2]string]int

const never = 1000

// spread assigns each traveller a failpoint and occurrence not yet tested for its journey; false = none was left.
func (c chart) spread(x *expedition) (more bool) {
	for i, v := range x.group {
		v.place, v.pass = "", 0
		for k := range boundaries {
			at := [2]string{v.journey().name, boundaries[(i+k)%len(boundaries)]}
			if c[at] < never {
				c[at]++
				v.place, v.pass, more = at[1], c[at], true
				break
			}
		}
	}
	return more || len(c) < len(journeys)*len(boundaries)
}

// learn removes the failpoints that no traveller reached.
func (c chart) learn(x *expedition) {
	for _, v := range x.group {
		if v.place != "" && !v.stood {
			c[[2]string{v.journey().name, v.place}] = never
		}
	}
}

// exhausted counts the failpoints that have been tried at every pass.
func (c chart) exhausted() (n int) {
	for _, passes := range c {
		if passes >= never {
			n++
		}
	}
	return n
}

// TestClusterDeploysOutliveTheirOwner kills the conductor of ten machines that are cleaned, installed, serviced and undeployed, each at
// another point. The others finish the work as if undisturbed.
func TestClusterDeploysOutliveTheirOwner(t *testing.T) {
	t.Parallel()
	x := newExpedition(t, false)
	x.travels(x.killOwner, 0, 1)
}

// killOwner kills the victim and waits until the others have ended its flows.
func (x *expedition) killOwner() {
	x.victim.p.kill()
	x.each(x.again)
	x.each(func(v *traveller) { x.arrives(v, v.journey()) })
}

// TestClusterDeploysOutliveAPause pauses the owner instead, for longer than a permit lasts. Its pending work must not run afterwards,
// including a rebuild that was requested again in the meantime.
func TestClusterDeploysOutliveAPause(t *testing.T) {
	t.Parallel()
	x := newExpedition(t, false)
	x.travels(x.pauseOwner, 4)
}

// pauseOwner stops the victim until the others have ended its flows, and then resumes it.
func (x *expedition) pauseOwner() {
	x.away.Store(x.victim)
	x.victim.p.halt()
	x.each(x.again)
	x.each(func(v *traveller) { x.arrives(v, v.journey()) })
	if err := os.Remove(x.file); err != nil {
		x.t.Fatal(err)
	}
	x.victim.p.signal(syscall.SIGCONT)
	x.whole()
	x.away.Store(nil)
	x.each(func(v *traveller) { // its late replies have been handled by the time it rejoins
		x.must(http.StatusOK, "PATCH", "/v1/nodes/"+v.uuid, []map[string]any{{"op": "add", "path": "/extra/after", "value": 1}})
		x.arrives(v, v.journey())
	})
}

// travels runs all journeys and injects a fault once each traveller waits at its failpoint: a few failpoints in turn, or all of them in the
// long form.
func (x *expedition) travels(blow func(), turns ...int) {
	x.t.Helper()
	c, began := chart{}, time.Now()
	for round := 0; ; round++ {
		switch {
		case long() && !c.spread(x), !long() && round == len(turns), len(x.group) == 0:
			return
		case !long():
			for i, v := range x.group {
				s := stops[(i+3*turns[round])%len(stops)]
				v.place, v.pass = s.place, s.pass
			}
		}
		x.depart()
		c.learn(x)
		x.t.Logf("round %d after %.0f s: %d of %d kinds of boundary are exhausted", round+1, time.Since(began).Seconds(), c.exhausted(), len(journeys)*len(boundaries))
		for _, v := range x.group {
			if !long() && !v.stood {
				x.t.Errorf("%s: it never came there; is it still a place of that journey?", v)
			}
		}
		blow()
		x.each(x.judge)
		x.startAll()
		x.group = slices.DeleteFunc(x.group, func(v *traveller) bool { return v.lost })
		for _, v := range x.group {
			v.next++
		}
	}
}

func long() bool { return os.Getenv("FERRITE_LONG") != "" }
