// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"time"
)

// BootStage is how far a machine has come in booting its agent.
type BootStage int

// The stages in their order. The numbers are stored.
const (
	BootScript  BootStage = iota + 1 // it has asked for its boot script
	BootRamdisk                      // it has asked for the ramdisk
	BootLookup                       // its agent has looked the node up
)

// Sign is the last sign of life of a machine that boots.
type Sign struct {
	Stage BootStage
	From  string // IP address
	At    time.Time

	Failure string `json:",omitzero"` // why the boot server has not served the kernel or the ramdisk; "" = it has reported no reason
}

// BootProgress reports what the boot server has seen of a machine. The reply is nil.
type BootProgress struct {
	Stage BootStage
	From  string
	Ago   time.Duration // a duration, because conductors' clocks are not compared

	Failure string `json:",omitzero"` // see Sign; with it, the other fields are ignored
}

// MsgName names the message.
func (BootProgress) MsgName() string { return "BootProgress" }

// Manner says how it is treated.
func (BootProgress) Manner() Manner { return Manner{Free: true} }

// From the ramdisk to the lookup a machine may take agentStartFactor times as long as at its last boot, and at least leastAgentStart.
const (
	agentStartFactor = 4
	leastAgentStart  = 10 * time.Minute
)

// Awaits reports whether a boot stage is new. Each counts once a boot, so a machine in a boot loop cannot extend its deadline.
func (n *Node) Awaits(stage BootStage) bool {
	i := cmp.Or(n.Paused, n.Intent)
	return n.BootsAgent() && stage > i.Seen.Stage && n.DriverInternalInfo[agentToken] == nil
}

// AwaitsBootFile reports whether the agent's ramdisk has not been served in this boot, and no reason for that is known.
func (n *Node) AwaitsBootFile() bool {
	return n.Awaits(BootRamdisk) && cmp.Or(n.Paused, n.Intent).Seen.Failure == ""
}

func (m BootProgress) apply(s *step) (Decision, error) {
	i := cmp.Or(s.n.Paused, s.n.Intent)
	switch {
	case m.Failure != "" && s.n.AwaitsBootFile():
		i.Seen.Failure = m.Failure
	case m.Failure == "" && s.n.Awaits(m.Stage):
		s.saw(Sign{Stage: m.Stage, From: m.From, At: s.env.Now.Add(-m.Ago), Failure: i.Seen.Failure})
	default:
		return Decision{}, nil
	}
	return s.commit()
}

func (s *step) saw(sign Sign) {
	cmp.Or(s.n.Paused, s.n.Intent).Seen = sign
	if p := s.n.Paused; p != nil {
		s.wait(p)
	}
}

// lookedUp learns how long this machine takes from fetching the ramdisk to the lookup.
func (s *step) lookedUp() {
	if i := cmp.Or(s.n.Paused, s.n.Intent); i != nil && i.Seen.Stage == BootRamdisk {
		s.n.AgentStart = max(s.env.Now.Sub(i.Seen.At), 0)
		s.saw(Sign{Stage: BootLookup, From: i.Seen.From, At: s.env.Now})
	}
}

// lastSign says what was last seen of the machine, and what to check.
func (s *step) lastSign(p *Intent) string {
	info, next := s.n.DriverInternalInfo, "lookup"
	since := func(t time.Time) string { return fmt.Sprintf("%.0f s", s.env.Now.Sub(t).Seconds()) }
	beat := s.n.lastHeartbeat()
	if s.n.Inspects() {
		next = "inventory"
	}
	switch in, _ := s.n.Installation(); {
	case p.Waits.forInstaller():
		return in.overdue()
	case p.Waits == WaitTask && !p.inBand():
		return "the task has not ended after " + since(p.Phased) + ": check the BMC's jobs"
	case s.n.Inspects() && info[agentURL] != nil:
		return "the agent runs, but no inventory was accepted: check ipa-inspection-callback-url in its kernel parameters, and the conductors' logs"
	case info[agentURL] != nil:
		return fmt.Sprintf("no heartbeat for %s from the agent at %s: check the machine's console", since(beat), info[agentURL])
	case p.Waits == WaitTime:
		return `no agent runs, so no heartbeat can end the step: give it "seconds"`
	case p.Media:
		return "no sign of life " + since(p.Phased) + " after power on with a virtual CD: check that the BMC reaches the ISO image, and the machine the API"
	case info[agentToken] != nil && info["agent_secret_token_pregenerated"] != true:
		return "the agent has looked its node up, but sent no heartbeat: check its log on the machine's console"
	case p.Seen.Stage >= BootRamdisk:
		return fmt.Sprintf("no %s %s after the ramdisk was fetched by %s: check route and TLS to the API, and the ramdisk's URL", next, since(p.Seen.At), p.Seen.From)
	case p.Seen.Failure != "":
		return "the conductor could not serve the kernel or the ramdisk: " + p.Seen.Failure
	case p.Seen.Stage == BootScript:
		return fmt.Sprintf("no request for the ramdisk %s after the boot script was fetched by %s: check boot_url and the kernel's URL", since(p.Seen.At), p.Seen.From)
	default:
		return "no sign of life " + since(p.Phased) + " after power on: check the boot order, DHCP, the ports' MAC addresses and the machine's console"
	}
}
