// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// mishap is what a BMC does from one command of a request on.
type mishap struct {
	reaction sim.Reaction
	lasts    bool          // the reaction meets every command until the request has ended, and not just one
	restart  time.Duration // after its reaction, the BMC is away for this long
}

// A BMC's restart outlasts the request and the retries of the power sync. An outage outlasts all patience.
const (
	bmcRestart = 5 * time.Minute
	bmcOutage  = 20 * time.Minute
)

func mishaps() []mishap {
	var all []mishap
	for _, reaction := range sim.Reactions() {
		all = append(all, mishap{reaction: reaction})
		if reaction != sim.Obeys {
			all = append(all, mishap{reaction: reaction, lasts: true})
		}
	}

	for _, reaction := range []sim.Reaction{sim.Obeys, sim.StaysSilent, sim.LosesAnswer} {
		all = append(all, mishap{reaction: reaction, restart: bmcRestart}, mishap{reaction: reaction, restart: bmcOutage})
	}
	return all
}

// takeover says where the first conductor dies; zero = nowhere.
type takeover struct {
	commit int  // the request's own is the first
	lost   bool // it dies before that commit, and not right after it
}

// powerCase is one way in which a request for an instance can go.
type powerCase struct {
	verb     node.PowerState
	resets   bool // the node has disable_power_off
	recorded node.PowerState
	runs     bool // somebody may have switched the machine since its last reading
	command  int  // which of the request's commands meets the mishap, from 1
	mishap   mishap
	takeover takeover
}

// requests returns each verb in each situation, once for each command that it sends there.
func requests() []powerCase {
	all := []powerCase{{verb: node.Rebooting, resets: true, recorded: node.PowerOn, runs: true, command: 1}}
	for _, verb := range []node.PowerState{node.PowerOn, node.PowerOff, node.SoftPowerOff, node.Rebooting, node.SoftRebooting} {
		for _, recorded := range []node.PowerState{node.PowerOn, node.PowerOff} {
			for _, runs := range []bool{true, false} {
				c := powerCase{verb: verb, recorded: recorded, runs: runs}
				switch {
				case verb.IsReboot() && runs:
					second := c
					c.command, second.command = 1, 2
					all = append(all, second)
				case verb.IsReboot(), runs != (verb == node.PowerOn):
					c.command = 1
				}
				all = append(all, c)
			}
		}
	}
	return all
}

func powerCases() (all []powerCase) {
	for _, c := range requests() {
		if c.command == 0 {
			all = append(all, c)
			continue
		}
		for _, c.mishap = range mishaps() {
			all = append(all, c)
		}
	}
	return all
}

// takeovers returns a case with a takeover before and after each of the commits that it had without one.
func (r *powerRun) takeovers() (all []powerCase) {
	for commit := 1; commit <= r.commits; commit++ {
		c := r.powerCase
		c.takeover.commit = commit
		all = append(all, c)

		if commit > 1 { // without the first, there is no request
			c.takeover.lost = true
			all = append(all, c)
		}
	}
	return all
}

func TestHoweverAPowerRequestEndsTheRecordIsTrueAndEverybodyHears(t *testing.T) { // P8, P11, P13, N1, N3
	slow.Costly(t)
	for _, force := range []bool{true, false} {
		t.Run(fmt.Sprint("force=", force), func(t *testing.T) {
			var interrupted []powerCase
			for _, r := range playAndJudge(t, force, slow.Sample(powerCases(), 13)) {
				interrupted = append(interrupted, r.takeovers()...)
			}

			runs := playAndJudge(t, force, slow.Sample(interrupted, 5))
			moved := 0
			for _, r := range runs {
				if r.moved.Load() {
					moved++
				}
			}
			t.Logf("%d cases with a takeover, of which %d have reached it", len(runs), moved)
			require.Greater(t, moved, len(runs)*9/10, "the pauses are random, so a case may need a commit less the second time")
		})
	}
}

func playAndJudge(t *testing.T, force bool, cases []powerCase) []*powerRun {
	runs := play(t, force, cases)

	var failures []string
	for _, r := range runs {
		if flaw := r.flaw(force); flaw != "" {
			failures = append(failures, fmt.Sprintf("%s\n\t%+v\n\t%v", flaw, r.powerCase, r.heard))
		}
	}
	for _, text := range failures[:min(len(failures), 10)] {
		t.Error(text)
	}
	if len(failures) > 0 {
		t.Fatalf("%d of %d cases have failed", len(failures), len(runs))
	}
	return runs
}

// flaw judges a case once its BMC is back and all deadlines are over; "" = there is none.
func (r *powerRun) flaw(force bool) string {
	n := r.final
	machine := map[bool]node.PowerState{true: node.PowerOn, false: node.PowerOff}[r.runsAtEnd]
	atRest := n.Intent == nil && n.TargetPowerState == "" && !n.Maintenance && n.LastError == ""

	heard := r.listen()
	askedOff := r.verb.Final() == node.PowerOff || r.recorded == node.PowerOff
	leftOff := !r.runsAtEnd && !askedOff
	mayStayOff := !force || r.mishap.restart == bmcOutage // P11
	mustBeListed := force || r.runs                       // without forcing, a tenant may shut its machine down

	switch {
	case !atRest:
		return fmt.Sprintf("the node has not come to rest: maintenance %t, %q", n.Maintenance, n.LastError)
	case n.PowerState != machine:
		return fmt.Sprintf("the record says %q, and the machine has %q", n.PowerState, machine)
	case heard.nova != n.PowerState:
		return fmt.Sprintf("Nova knows %q, and the record says %q", heard.nova, n.PowerState)
	case heard.bus != n.PowerState:
		return fmt.Sprintf("ends and corrections add up to %q, and the record says %q", heard.bus, n.PowerState)
	case heard.unpaired:
		return "power_set has no end or error after each start"
	case heard.succeeded && machine != r.verb.Final(), r.startedAgainstRequest:
		return "the request was undone"
	case leftOff && !mayStayOff:
		return "the instance is off, which nobody has asked for"
	case leftOff && mustBeListed && !n.StayedOff():
		return "the instance is off, and not listed as stayed_off"
	case r.errorLasted != 0 && r.errorLasted < 2*time.Minute:
		return fmt.Sprintf("the request's error has lasted only %s", r.errorLasted)
	default:
		return ""
	}
}

// hearsay is what the listeners make of a node's messages.
type hearsay struct {
	nova, bus node.PowerState
	succeeded bool // the first power action, which is the request
	unpaired  bool
}

func (r *powerRun) listen() hearsay {
	h := hearsay{nova: r.recorded, bus: r.recorded}
	var statuses []string
	for _, m := range r.heard {
		switch m.name {
		case "nova":
			h.nova = m.power
		case "power_set.end", "power_state_corrected.success":
			h.bus = m.power
		}
		if m.name != "nova" && m.name != "power_state_corrected.success" {
			statuses = append(statuses, m.name)
		}
	}

	h.unpaired = len(statuses) == 0
	for pair := range slices.Chunk(statuses, 2) {
		paired := len(pair) == 2 && pair[0] == "power_set.start" && pair[1] != "power_set.start"
		h.unpaired = h.unpaired || !paired
	}
	h.succeeded = !h.unpaired && statuses[1] == "power_set.end"
	return h
}
