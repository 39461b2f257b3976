// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
)

// unknownServers stands for the boot servers of options that may be half rewritten.
const unknownServers = "unknown"

// renewalSteps returns the step that renews the node's DHCP options, if it is due. It never locks a node to wait for a switch (S18).
func (s *step) renewalSteps() []node.StepSpec {
	f, open := &s.env.Facts, s.n.CleanUp()
	switchBusy := open.Wait > f.Wiring.Waited
	if switchBusy || !s.n.HasStaleOptions(f.BootServers) {
		return nil
	}
	return []node.StepSpec{{Step: node.StepRenewOptions}}
}

// withRenewal puts a due renewal before the other steps of a power action that starts the machine.
func (s *step) withRenewal(target node.PowerState, steps []node.StepSpec) []node.StepSpec {
	if target.Final() != node.PowerOn {
		return steps
	}
	return slices.Concat(s.renewalSteps(), steps)
}

func (s *step) onRenewBootOptions() (node.Decision, error) {
	steps := s.renewalSteps()
	held := s.n.Intent != nil || gateStops(&s.env.Facts, s.n, gate.Binds|gate.Resumes, gate.Flow)
	if steps == nil || held {
		return node.Decision{}, nil
	}

	s.begin(node.Intent{Verb: node.VerbRenewOptions, Steps: steps})
	s.d.Wait = true
	return s.commit()
}

// renewalDone ends the operation. A failed one is repeated, so it leaves last_error and the history alone.
func (s *step) renewalDone(m node.Done) (node.Decision, error) {
	if m.Err != "" {
		s.d.Reply = node.Refuse(node.VerbRenewOptions, s.n, node.Unavailable, "%s", node.MaskURLs(m.Err))
	} else if err := s.learn(m.Learned); err != nil {
		return node.Decision{}, err
	}

	s.n.Intent = nil
	return s.commit()
}

func (s *step) recordBootServers() {
	if servers := s.env.Facts.BootServers; servers != "" {
		s.n.DriverInternalInfo = node.With(s.n.DriverInternalInfo, node.BootServersKey, servers)
	}
}

// distrustBootOptions makes a renewal due, because another conductor may have written the options since (L6). One that is under way
// ends without an error, as any failed renewal does.
func (s *step) distrustBootOptions() {
	n := s.n
	if n.DriverInternalInfo[node.BootServersKey] != nil {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.BootServersKey, unknownServers)
	}
	if n.Intent != nil && n.Intent.Verb == node.VerbRenewOptions {
		n.Intent = nil
	}
}

// keepBootServers runs in every commit of an existing node. It forgets another conductor's servers before Neutron is called, because
// the node may return to that conductor after a write whose outcome is lost. Doubt makes it forget any servers (L6).
func (s *step) keepBootServers() {
	n := s.n
	recorded := n.DriverInternalInfo[node.BootServersKey]
	switch {
	case recorded == nil:
	case !n.Busy() && !n.Netboots():
		n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.BootServersKey)
	case recorded != s.env.Facts.BootServers && serviceOf(n.Intent) == "network", s.old.Rev < s.env.Facts.Trust.Doubted:
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.BootServersKey, unknownServers)
	}
}
