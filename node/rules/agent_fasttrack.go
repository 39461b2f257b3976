// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/node"
)

const (
	// standbyLife is how long after its boot an agent may be used again.
	standbyLife = 30 * 24 * time.Hour
	// firstHeartbeatWait is how long an inspection waits from the inventory to the heartbeat. The agent first waits for its root disk.
	firstHeartbeatWait = 2 * time.Minute
)

// fastTracks reports whether the node's agent may be kept and used again. Drivers that declare parts move a machine between networks or
// attach its volumes while it is off, so their nodes always boot.
func (s *step) fastTracks() bool {
	on := s.env.Policy.FastTrack
	if own, _ := s.n.FastTrack(); own != nil {
		on = *own
	}
	d := s.env.Facts.Drivers
	wanted := on && s.env.Policy.FastTrackTimeout > 0
	return wanted && d.Of(s.n, "deploy").Agent && len(d.HookParts(s.n)) == 0
}

// mayKeepAgent reports whether the flow of the node's state may leave its agent running.
func (s *step) mayKeepAgent() bool {
	f := node.FlowOfState[s.n.ProvisionState]
	return (f == node.CleaningFlow || f == node.InspectionFlow) && s.fastTracks()
}

// fastParts returns the part that fast track adds to the boots of an operation, or none.
func (s *step) fastParts(i *node.Intent) []node.HookPart {
	noAgent := i.Netboot || i.Steps[0].Is("", node.StepBootInstaller)
	unused := s.n.Standby == nil && i.Boot == nil && !s.mayKeepAgent()
	if noAgent || unused {
		return nil
	}
	return []node.HookPart{{At: node.PrepareBoot, Interface: "deploy", Step: node.StepFindAgent}}
}

// trackAgent notes what a finished part means for the use of an agent in more than one flow.
func (s *step) trackAgent(i *node.Intent, p node.StepPart, l *node.Learned) {
	st := i.Steps[0]
	raidByBMC := st.Interface == "raid" && !st.Agent
	changesHardware := st.Interface == "bios" || st.Interface == "firmware" || raidByBMC
	switch {
	case p.Step != nil && p.Step.Step == node.StepFindAgent:
		s.foundAgent(i, cmp.Or(cmp.Or(l, &node.Learned{}).Agent, &node.FoundAgent{}))
	case i.Boot != nil && p.Runs() && changesHardware:
		i.Boot = new(*i.Boot) // the rest of it still decides which URL of a CD is valid
		i.Boot.Digest = ""    // the change may need a restart, or be hidden from the running kernel
	}
}

// foundAgent skips the rest of a boot if the waiting agent can do the work. Otherwise it notes what the machine boots.
func (s *step) foundAgent(i *node.Intent, found *node.FoundAgent) {
	n, kind := s.n, s.n.ProvisionState.Flow().History
	waiting := n.Standby
	n.Standby, i.Boot = nil, nil
	if waiting != nil {
		why := s.unfit(waiting, found)
		if why == "" {
			s.history(kind, "Fast track: the waiting agent does the work, so the machine is not booted.", false)
			i.Boot, i.Inserted, i.Plan.Parts = waiting, waiting.ReadyCD, i.Plan.Parts[:1]
			return
		}
		s.history(kind, "Fast track: the machine is booted, because "+node.MaskURLs(why)+".", false)
		s.forgetAgent()
	}
	if boot := found.Boot; boot.Digest != "" {
		boot.Op, boot.At = i.ID, s.env.Now
		i.Boot = &boot
	} else if waiting == nil {
		s.history(kind, "Fast track: this agent will not be kept, because "+node.MaskURLs(found.Why)+".", false)
	}
}

// unfit says why a waiting agent is not used; "" = it is.
func (s *step) unfit(waiting *node.AgentBoot, found *node.FoundAgent) string {
	silent := min(s.env.Now.Sub(s.n.LastHeartbeat()), s.env.Now.Sub(s.env.Facts.Heard))
	switch {
	case found.Boot.Digest != "" && found.Boot.Digest != waiting.Digest:
		return "the waiting agent has another ramdisk, other parameters or another boot mode"
	case found.Boot.Digest == "" || !found.Answers:
		return found.Why
	case silent > s.env.Policy.FastTrackTimeout: // long steps need its heartbeats
		return fmt.Sprintf("the waiting agent has sent no heartbeat for %.0f s", silent.Seconds())
	case s.env.Now.Sub(waiting.At) > standbyLife:
		return "the waiting agent has run for more than 30 days"
	}
	return ""
}

// whyEndBoot says why what the operation has booted on node n cannot be left running; "" = it can. Boot must be set.
func whyEndBoot(i *node.Intent, n *node.Node) string {
	switch {
	case i.Boot.Digest == "":
		return "a BIOS, firmware or RAID step may need a restart"
	case i.ChecksBoot:
		return "a new boot mode or secure boot needs a restart"
	case n.PowerState != node.PowerOn:
		return "the machine is not known to be on"
	case i.NeedsRecognition():
		return "the machine was not seen to fetch this node's boot script, so it may run another ramdisk: check that the card that boots has a port"
	}
	return ""
}

// whyEndAgent is whyEndBoot for an agent that has sent its heartbeat. Only a certificate can prove later that the same agent answers.
func whyEndAgent(i *node.Intent, n *node.Node) string {
	why, info := whyEndBoot(i, n), n.DriverInternalInfo
	provable := strings.HasPrefix(node.Text(info[node.AgentURLKey]), "https://") && node.Text(info[node.AgentCAKey]) != ""
	if why == "" && !provable {
		return "it has sent no TLS certificate: use a ramdisk whose agent has TLS on"
	}
	return why
}

// keepsAgent reports whether an operation leaves its agent running.
func (s *step) keepsAgent(i *node.Intent) bool {
	return i.Boot != nil && s.mayKeepAgent() && whyEndAgent(i, s.n) == ""
}

// planAgentEnd empties the plan of the step that ends the agent if fast track keeps it, and otherwise records why not.
func (s *step) planAgentEnd(i *node.Intent) {
	if i.Boot == nil || !s.mayKeepAgent() {
		return
	}
	if why := whyEndAgent(i, s.n); why != "" {
		s.history(s.n.ProvisionState.Flow().History, "Fast track: the agent is not kept, because "+why+".", false)
		return
	}
	i.Plan.Parts = nil
}

// awaitsFirstHeartbeat reports whether an inspection that has its inventory waits on. The agent looks its node up only afterwards, and
// no lookup is answered outside a flow.
func (s *step) awaitsFirstHeartbeat(i *node.Intent) bool {
	wanted := i.Boot != nil && s.mayKeepAgent() && whyEndBoot(i, s.n) == ""
	return wanted && s.n.DriverInternalInfo[node.AgentURLKey] == nil
}

// agentNeverHeard ends such a wait without an agent to keep.
func (s *step) agentNeverHeard() (node.Decision, error) {
	if err := s.goOn(); err != nil {
		return node.Decision{}, err
	}
	s.n.Intent.Boot = nil
	s.history(node.InspectionFlow.History, "Fast track: the agent is not kept, because no heartbeat has followed its inventory.", false)
	return s.stepDone(node.Done{})
}

// ejectForStandby adds a last step that takes out a CD with the token of an agent that is kept. It reports whether it has.
func (s *step) ejectForStandby(i *node.Intent) bool {
	if !i.Inserted || !s.keepsAgent(i) || i.Boot.ReadyCD {
		return false
	}
	i.Steps, i.Part, i.Plan = []node.StepSpec{{Step: node.StepEnd}}, 0, node.Plan{Step: node.StepEnd, Parts: []string{node.PartEject}}
	return true
}

// reviewStandby runs in every commit. It forgets a waiting agent unless the change is known to leave it as it was, so a new kind of
// operation is safe without a word here.
func (s *step) reviewStandby() {
	n, i := s.n, cmp.Or(s.n.Paused, s.n.Intent)
	switched := n.Paused != nil && n.Intent != nil && n.Intent.IsPowerAction() // the system on the disk may start, and ask for a token
	knowsBoot := i != nil && i.Boot != nil
	if knowsBoot && (switched || !s.sameHands()) {
		i.Boot = nil
	}
	if n.Standby != nil && !s.standbyHolds(i) {
		n.Standby, n.DriverInternalInfo = nil, wipeAgent(n.DriverInternalInfo)
	}
}

// sameHands reports whether the node still means the same machine, reached in the same way and for the same projects.
func (s *step) sameHands() bool {
	a, b, d := s.old, s.n, s.env.Facts.Drivers
	_, provisions := s.msg.(node.SetProvision) // a deployment may name its own lessee
	changed := func(kind string) bool { return a.Interfaces[kind] != b.Interfaces[kind] }
	sameProjects := a.PlacedOwner == b.PlacedOwner && (a.Lessee == b.Lessee || provisions)
	sameDrivers := !slices.ContainsFunc([]string{"boot", "power", "management", "network", "storage"}, changed)
	return sameProjects && sameDrivers && d.MachineOf(a) == d.MachineOf(b)
}

// standbyHolds reports whether a waiting agent outlasts a change that leaves the node with operation i, which may be nil.
func (s *step) standbyHolds(i *node.Intent) bool {
	a, b := s.old, s.n
	if !s.sameHands() || !s.fastTracks() {
		return false
	}
	switched := b.PowerState != node.PowerOn || !a.SwitchedAt().Equal(b.SwitchedAt())
	failed := b.LastError != "" && b.LastError != a.LastError
	if switched || failed || b.DriverInternalInfo[node.AgentURLKey] == nil {
		return false
	}
	flow := node.FlowOfState[b.ProvisionState]
	switch {
	case b.ProvisionState == node.Manageable || b.ProvisionState == node.Available:
		return i == nil || leavesAgent(i)
	case flow != node.CleaningFlow && flow != node.DeploymentFlow:
		return false
	case i == nil || i.Netboot || i.Released != nil:
		return false
	}
	first := slices.IndexFunc(i.Steps, func(st node.StepSpec) bool { return !st.Is("", node.StepImage) })
	if first < 0 {
		return true
	}
	return i.Steps[first].BootsAgent() && !i.Steps[first].OnChildren
}

// leavesAgent reports whether an operation of a node at rest leaves a waiting agent as it is.
func leavesAgent(i *node.Intent) bool {
	if i.IsPowerAction() {
		return i.Target == node.PowerOn
	}
	return slices.Contains([]string{node.VerbConsole, node.VerbIdentify, node.VerbIndicator, node.VerbClearLog, node.VerbPassword}, i.Verb)
}

// forgetUnprovenAgent begins a flow of a node with fast track. An earlier version, or a restore, may have left the address of an agent
// that is not known to wait.
func (s *step) forgetUnprovenAgent() {
	if f := s.n.ProvisionState.Row(); s.n.Standby == nil && f.Stable && s.fastTracks() {
		s.n.DriverInternalInfo = wipeAgent(s.n.DriverInternalInfo)
	}
}

// distrustAgent keeps the agent of a record that may be outdated from being used again (L6).
func (s *step) distrustAgent() {
	s.n.Standby = nil
	if i := cmp.Or(s.n.Paused, s.n.Intent); i != nil {
		i.Boot = nil
	}
}
