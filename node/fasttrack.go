// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Fast track keeps the agent of an inspection or a cleaning running, and the next cleaning or deployment skips its boot (ADR 48).
//
// The steps of a flow are the same with and without it. What is known of the agent is in Intent.Boot during a flow and in Node.Standby
// between flows. A record with neither, such as one of 0.2.0, costs a boot.

// AgentBoot describes one boot of an agent.
type AgentBoot struct {
	Digest  string    // of its files, their versions and its parameters; "" = the agent must not be kept
	Op      string    // ID of the operation that booted it
	At      time.Time // when the boot began
	ReadyCD bool      `json:",omitzero"` // it may still read a ready-made ISO image, which has no token and stays in the drive
	Certain bool      `json:",omitzero"` // the machine gets this ramdisk even if the boot server does not recognize it
}

// FoundAgent is the result of StepFindAgent.
type FoundAgent struct {
	Boot    AgentBoot // what the machine would boot now, without Op and At; an empty Digest = that is not known
	Answers bool      // the node's waiting agent has proved that it is idle and the same as before
	Why     string    // why the digest is empty, or the agent has not answered
}

// StepFindAgent is a part of an agent's boot. The deploy driver identifies the ramdisk, and asks a waiting agent for proof.
const StepFindAgent = "look for a waiting agent"

const (
	// standbyLife is how long after its boot an agent may be used again.
	standbyLife = 30 * 24 * time.Hour
	// firstHeartbeatWait is how long an inspection waits from the inventory to the heartbeat. The agent first waits for its root disk.
	firstHeartbeatWait = 2 * time.Minute
)

// FastTrack returns the node's own choice in driver_info; nil = it has none.
func (n *Node) FastTrack() (*bool, error) {
	v := n.DriverInfo["fast_track"]
	if v == nil {
		return nil, nil // the setting decides
	}
	switch strings.ToLower(strings.TrimSpace(fmt.Sprint(v))) {
	case "1", "t", "true", "on", "y", "yes":
		return new(true), nil
	case "0", "f", "false", "off", "n", "no":
		return new(false), nil
	}
	return new(false), fmt.Errorf("fast_track in driver_info is %.40q: wanted true or false", fmt.Sprint(v))
}

// fastTracks reports whether the node's agent may be kept and used again. Drivers that declare parts move a machine between networks or
// attach its volumes while it is off, so their nodes always boot.
func (s *step) fastTracks() bool {
	on := s.env.Policy.FastTrack
	if own, _ := s.n.FastTrack(); own != nil {
		on = *own
	}
	d := s.env.Facts.Drivers
	return on && s.env.Policy.FastTrackTimeout > 0 && d.Of(s.n, "deploy").Agent && len(d.hookParts(s.n)) == 0
}

// mayKeepAgent reports whether the flow of the node's state may leave its agent running.
func (s *step) mayKeepAgent() bool {
	f := flowOf[s.n.ProvisionState]
	return (f == cleaning || f == inspection) && s.fastTracks()
}

// fastParts returns the part that fast track adds to the boots of an operation, or none.
func (s *step) fastParts(i *Intent) []HookPart {
	noAgent := i.Netboot || i.Steps[0].is("", stepBootInstaller)
	unused := s.n.Standby == nil && i.Boot == nil && !s.mayKeepAgent()
	if noAgent || unused {
		return nil
	}
	return []HookPart{{At: PrepareBoot, Interface: "deploy", Step: StepFindAgent}}
}

// trackAgent notes what a finished part means for the use of an agent in more than one flow.
func (s *step) trackAgent(i *Intent, p part, l *Learned) {
	switch st := i.Steps[0]; {
	case p.step != nil && p.step.Step == StepFindAgent:
		s.foundAgent(i, cmp.Or(cmp.Or(l, &Learned{}).Agent, &FoundAgent{}))
	case i.Boot != nil && p.runs() && (st.Interface == "bios" || st.Interface == "firmware" || st.Interface == "raid" && !st.Agent):
		i.Boot = new(*i.Boot) // the rest of it still decides which URL of a CD is valid
		i.Boot.Digest = ""    // the change may need a restart, or be hidden from the running kernel
	}
}

// foundAgent skips the rest of a boot if the waiting agent can do the work. Otherwise it notes what the machine boots.
func (s *step) foundAgent(i *Intent, found *FoundAgent) {
	n, kind := s.n, s.n.ProvisionState.flow().history
	waiting := n.Standby
	n.Standby, i.Boot = nil, nil
	if waiting != nil {
		why := s.unfit(waiting, found)
		if why == "" {
			s.history(kind, "Fast track: the waiting agent does the work, so the machine is not booted.", false)
			i.Boot, i.Inserted, i.Plan.Parts = waiting, waiting.ReadyCD, i.Plan.Parts[:1]
			return
		}
		s.history(kind, "Fast track: the machine is booted, because "+MaskURLs(why)+".", false)
		s.forgetAgent()
	}
	if boot := found.Boot; boot.Digest != "" {
		boot.Op, boot.At = i.ID, s.env.Now
		i.Boot = &boot
	} else if waiting == nil {
		s.history(kind, "Fast track: this agent will not be kept, because "+MaskURLs(found.Why)+".", false)
	}
}

// unfit says why a waiting agent is not used; "" = it is.
func (s *step) unfit(waiting *AgentBoot, found *FoundAgent) string {
	silent := min(s.env.Now.Sub(s.n.lastHeartbeat()), s.env.Now.Sub(s.env.Facts.Heard))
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

// needsRecognition reports whether the operation cannot know yet what its machine boots. A machine that the boot server does not
// recognize gets the ramdisk of the settings, which is not this node's.
func (i *Intent) needsRecognition() bool {
	bootsNow := i.Boot != nil && i.Boot.Op == i.ID
	return bootsNow && !i.Boot.Certain && i.Seen.Stage < BootScript
}

// AwaitsRecognition reports whether fast track keeps the agent of this boot only after the report of BootScript.
func (n *Node) AwaitsRecognition() bool {
	return n.Awaits(BootScript) && cmp.Or(n.Paused, n.Intent).needsRecognition()
}

// whyEndBoot says why what the operation has booted on node n cannot be left running; "" = it can. Boot must be set.
func (i *Intent) whyEndBoot(n *Node) string {
	switch {
	case i.Boot.Digest == "":
		return "a BIOS, firmware or RAID step may need a restart"
	case i.ChecksBoot:
		return "a new boot mode or secure boot needs a restart"
	case n.PowerState != PowerOn:
		return "the machine is not known to be on"
	case i.needsRecognition():
		return "the machine was not seen to fetch this node's boot script, so it may run another ramdisk: check that the card that boots has a port"
	}
	return ""
}

// whyEndAgent is whyEndBoot for an agent that has sent its heartbeat. Only a certificate can prove later that the same agent answers.
func (i *Intent) whyEndAgent(n *Node) string {
	why, info := i.whyEndBoot(n), n.DriverInternalInfo
	provable := strings.HasPrefix(str(info[agentURL]), "https://") && str(info[agentCA]) != ""
	if why == "" && !provable {
		return "it has sent no TLS certificate: use a ramdisk whose agent has TLS on"
	}
	return why
}

// keepsAgent reports whether an operation leaves its agent running.
func (s *step) keepsAgent(i *Intent) bool {
	return i.Boot != nil && s.mayKeepAgent() && i.whyEndAgent(s.n) == ""
}

// planAgentEnd empties the plan of the step that ends the agent if fast track keeps it, and otherwise records why not.
func (s *step) planAgentEnd(i *Intent) {
	if i.Boot == nil || !s.mayKeepAgent() {
		return
	}
	if why := i.whyEndAgent(s.n); why != "" {
		s.history(s.n.ProvisionState.flow().history, "Fast track: the agent is not kept, because "+why+".", false)
		return
	}
	i.Plan.Parts = nil
}

// awaitsFirstHeartbeat reports whether an inspection that has its inventory waits on. The agent looks its node up only afterwards, and
// no lookup is answered outside a flow.
func (s *step) awaitsFirstHeartbeat(i *Intent) bool {
	wanted := i.Boot != nil && s.mayKeepAgent() && i.whyEndBoot(s.n) == ""
	return wanted && s.n.DriverInternalInfo[agentURL] == nil
}

// agentNeverHeard ends such a wait without an agent to keep.
func (s *step) agentNeverHeard() (Decision, error) {
	if err := s.goOn(); err != nil {
		return Decision{}, err
	}
	s.n.Intent.Boot = nil
	s.history(inspection.history, "Fast track: the agent is not kept, because no heartbeat has followed its inventory.", false)
	return s.stepDone(Done{})
}

// ejectForStandby adds a last step that takes out a CD with the token of an agent that is kept. It reports whether it has.
func (s *step) ejectForStandby(i *Intent) bool {
	if !i.Inserted || !s.keepsAgent(i) || i.Boot.ReadyCD {
		return false
	}
	i.Steps, i.Part, i.Plan = []StepSpec{{Step: stepEnd}}, 0, Plan{Step: stepEnd, Parts: []string{partEject}}
	return true
}

// KeptBoot returns the boot of an agent that has outlasted the flow that booted it; nil = the node has none.
func (n *Node) KeptBoot() *AgentBoot {
	if i := cmp.Or(n.Paused, n.Intent); i != nil && i.Boot != nil && i.Boot.Op != i.ID {
		return i.Boot
	}
	return n.Standby
}

// reviewStandby runs in every commit. It forgets a waiting agent unless the change is known to leave it as it was, so a new kind of
// operation is safe without a word here.
func (s *step) reviewStandby() {
	n, i := s.n, cmp.Or(s.n.Paused, s.n.Intent)
	switched := n.Paused != nil && n.Intent != nil && n.Intent.IsPowerAction() // the system on the disk may start, and ask for a token
	if i != nil && i.Boot != nil && (switched || !s.sameHands()) {
		i.Boot = nil
	}
	if n.Standby != nil && !s.standbyHolds(i) {
		n.Standby, n.DriverInternalInfo = nil, wipeAgent(n.DriverInternalInfo)
	}
}

// sameHands reports whether the node still means the same machine, reached in the same way and for the same projects.
func (s *step) sameHands() bool {
	a, b, d := s.old, s.n, s.env.Facts.Drivers
	_, provisions := s.msg.(SetProvision) // a deployment may name its own lessee
	changed := func(kind string) bool { return a.Interfaces[kind] != b.Interfaces[kind] }
	return a.PlacedOwner == b.PlacedOwner && (a.Lessee == b.Lessee || provisions) && d.MachineOf(a) == d.MachineOf(b) &&
		!slices.ContainsFunc([]string{"boot", "power", "management", "network", "storage"}, changed)
}

// standbyHolds reports whether a waiting agent outlasts a change that leaves the node with operation i, which may be nil.
func (s *step) standbyHolds(i *Intent) bool {
	const switchedAt = "last_power_state_change"
	a, b := s.old, s.n
	if !s.sameHands() || !s.fastTracks() || b.PowerState != PowerOn || b.LastError != "" && b.LastError != a.LastError ||
		b.DriverInternalInfo[agentURL] == nil || str(a.DriverInternalInfo[switchedAt]) != str(b.DriverInternalInfo[switchedAt]) {
		return false
	}
	switch f := flowOf[b.ProvisionState]; {
	case b.ProvisionState == Manageable || b.ProvisionState == Available:
		return i == nil || i.IsPowerAction() && i.Target == PowerOn || slices.Contains([]string{VerbConsole, VerbIdentify, VerbIndicator, VerbClearLog}, i.Verb)
	case i == nil || f != cleaning && f != deploying || i.Netboot || i.Released != nil:
		return false
	}
	first := slices.IndexFunc(i.Steps, func(st StepSpec) bool { return !st.is("", StepImage) })
	return first < 0 || i.Steps[first].bootsAgent() && !i.Steps[first].OnChildren
}

// forgetUnprovenAgent begins a flow of a node with fast track. An earlier version, or a restore, may have left the address of an agent
// that is not known to wait.
func (s *step) forgetUnprovenAgent() {
	if f := fsm[s.n.ProvisionState]; s.n.Standby == nil && f.Stable && s.fastTracks() {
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
