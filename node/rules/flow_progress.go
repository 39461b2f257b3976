// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"ferrite/node"
)

// From the ramdisk to the lookup a machine may take agentStartFactor times as long as at its last boot, and at least leastAgentStart.
const (
	agentStartFactor = 4
	leastAgentStart  = 10 * time.Minute
)

func (s *step) onBootProgress(m node.BootProgress) (node.Decision, error) {
	i := cmp.Or(s.n.Paused, s.n.Intent)
	switch {
	case m.DisabledPort != nil && s.n.AwaitsAnyCard():
		i.Seen.DisabledPort = m.DisabledPort
		s.failWith(node.NoteDisabledPort, s.n.ProvisionState.Flow().History, disabledPortError(s.n))
	case m.Failure != "" && s.n.AwaitsBootFile():
		i.Seen.Failure = m.Failure
	case m.Failure == "" && s.n.Awaits(m.Stage):
		if m.Redirected { // the download is not seen, and may take far longer than the last one
			s.n.AgentStart = 0
		}
		s.saw(node.Sign{Stage: m.Stage, From: m.From, At: s.env.Now.Add(-m.Ago), Failure: i.Seen.Failure})
	case m.Loading && (loadsRamdisk(s.n, m.From) || loadsCD(s.n)):
		s.wait(s.n.Paused)
	default:
		return node.Decision{}, nil
	}
	return s.commit()
}

// loadsRamdisk reports whether a node waits for the agent whose ramdisk an address has asked for.
func loadsRamdisk(n *node.Node, from string) bool {
	if n.Paused == nil || !n.Awaits(node.BootLookup) {
		return false
	}
	return n.Paused.Seen.Stage == node.BootRamdisk && from != "" && from == n.Paused.Seen.From
}

// loadsCD reports whether a node waits for the agent on its CD. The CD's URL is secret, so the reader's address does not matter.
func loadsCD(n *node.Node) bool {
	return n.Paused != nil && n.Paused.Waits == node.WaitAgent && n.BootsFromCD()
}

func (s *step) saw(sign node.Sign) {
	cmp.Or(s.n.Paused, s.n.Intent).Seen = sign
	if p := s.n.Paused; p != nil {
		s.wait(p)
	}
}

// lookedUp learns how long this machine takes from fetching the ramdisk to the lookup.
func (s *step) lookedUp() {
	if i := cmp.Or(s.n.Paused, s.n.Intent); i != nil && i.Seen.Stage == node.BootRamdisk {
		s.n.AgentStart = max(s.env.Since(i.Seen.At), 0)
		s.saw(node.Sign{Stage: node.BootLookup, From: i.Seen.From, At: s.env.Now})
	}
}

// lostConductorHint names the conductors whose loss may be why an agent was never heard; "" = there are none. No record says which
// address a machine was given, nor whether that leads to a balancer.
func lostConductorHint(n *node.Node, lost []string) string {
	isUnheard := n.Paused.Waits == node.WaitAgent && n.DriverInternalInfo[node.AgentURLKey] == nil
	if !isUnheard || len(lost) == 0 {
		return ""
	}
	return fmt.Sprintf(" Conductor %s was lost meanwhile, and the machine may know only that address. If so, repeat the operation, "+
		"and name a load balancer or a floating address in agent_api_url and boot_url.", strings.Join(lost, " or "))
}

// lastSign says what was last seen of the machine, and what to check.
func (s *step) lastSign(p *node.Intent) string {
	info, next := s.n.DriverInternalInfo, "lookup"
	since := func(t time.Time) string { return fmt.Sprintf("%.0f s", s.env.Since(t).Seconds()) }
	beat := s.n.LastHeartbeat()
	if s.n.Inspects() {
		next = "inventory"
	}
	switch in, _ := s.n.Installation(); {
	case s.n.DisabledPort() != nil:
		return disabledPortText(s.n)
	case p.Waits.ForInstaller():
		return overdueText(in)
	case p.Waits == node.WaitTask && !p.InBand():
		return "the task has not ended after " + since(p.Phased) + ": check the BMC's jobs"
	case s.n.Inspects() && info[node.AgentURLKey] != nil:
		return "the agent runs, but no inventory was accepted: check ipa-inspection-callback-url in its kernel parameters, and the conductors' logs"
	case info[node.AgentURLKey] != nil:
		return fmt.Sprintf("no heartbeat for %s from the agent at %s: check the machine's console", since(beat), info[node.AgentURLKey])
	case p.Waits == node.WaitTime:
		return `no agent runs, so no heartbeat can end the step: give it "seconds"`
	case p.Media:
		return "no heartbeat " + since(p.Phased) + " after power on with a virtual CD: check that the BMC reaches the ISO image, and the machine the API"
	case info[node.AgentTokenKey] != nil && info["agent_secret_token_pregenerated"] != true:
		return "the agent has looked its node up, but sent no heartbeat: check its log on the machine's console"
	case p.Seen.Stage >= node.BootRamdisk:
		return fmt.Sprintf("no %s %s after the ramdisk was fetched by %s: check route and TLS to the API, and the ramdisk's URL", next, since(p.Seen.At), p.Seen.From)
	case p.Seen.Failure != "":
		return "the conductor could not serve the kernel or the ramdisk: " + p.Seen.Failure
	case p.Seen.Stage == node.BootScript:
		return fmt.Sprintf("no request for the ramdisk %s after the boot script was fetched by %s: check boot_url and the kernel's URL", since(p.Seen.At), p.Seen.From)
	default:
		return "no sign of life " + since(p.Phased) + " after power on: check the boot order, DHCP, the ports' MAC addresses and the machine's console"
	}
}
