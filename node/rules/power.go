// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/internal/errcode"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/internal/belief"
)

// Phases of a power operation. Records of 0.1.0 contain these strings, and users see them unchanged.
const (
	phaseOn        = node.PhaseOn
	phaseOff       = "off"
	phaseSoftOff   = "soft off"
	phaseReset     = node.PhaseReset
	phaseResetWait = "reset wait"
)

// resetPause is how long a chassis reset is left alone before its state is read (spec power.md section 12).
const resetPause = 15 * time.Second

// longestStartup is how long a machine may show that it is powering on.
const longestStartup = 5 * time.Minute

// agentKeys are wiped from driver_internal_info by off and both reboots (spec power.md section 2 row 6).
var agentKeys = []string{
	"agent_url", "agent_cached_deploy_steps", "agent_cached_clean_steps", "agent_verify_ca", "agent_start_attempted",
}

// onSetPower handles the synchronous part of a power request (spec power.md section 1).
func (s *step) onSetPower(m node.SetPower) (node.Decision, error) {
	op, n := m.MsgName(), s.n
	if m.Target.Final() == node.PowerUnknown {
		return s.d, node.Refuse(op, n, node.Invalid, "Invalid power state %q: wanted one of 'power on', 'power off', 'rebooting', 'soft power off', 'soft rebooting'.", m.Target)
	}
	if n.StateRefusesPower() {
		refusal := wrongState(op, n, string(m.Target))
		refusal.Text += n.WayToPower(m.Target)
		return s.d, refusal
	}
	cuts := m.Target == node.PowerOff || m.ForceAfter > 0
	overrules := cuts && s.overrulesShutdown(m.ForceAfter)
	if err := s.locked(op); err != nil && !overrules {
		return s.d, err
	}
	if r := s.env.Facts.PowerInvalid; r != "" {
		return s.d, node.Refuse(op, n, node.Invalid, "%s", r)
	}
	if m.ForceAfter == 0 && !slices.Contains(s.env.Facts.PowerTargets, m.Target) {
		return s.d, node.Refuse(op, n, node.Invalid, "The power interface %q of node %s does not support %q; it supports %s.", n.Interfaces["power"], n.UUID, m.Target, prose.OneOf(s.env.Facts.PowerTargets))
	}
	if m.Target == node.SoftRebooting && n.DisablePowerOff && !s.env.Facts.Drivers.Of(n, "power").SoftReset {
		return s.d, node.Refuse(op, n, node.Unsupported, "Node %s has disable_power_off set, and a soft reboot needs power off: the hardware does not support feature soft power off.", n.UUID)
	}
	if m.For != "" {
		s.history("conductor", fmt.Sprintf("Switching to %q ahead of node %s, because a child has its power from its parent.", m.Target, m.For), false)
	}
	n.LastError = ""
	interruptInstaller(n, m.Target)
	s.noteLastWord(m)
	if overrules {
		s.dropPowerAction("a power-off by " + by(s.env.Meta.By) + " takes its place")
	}
	if m.ForceAfter > 0 {
		s.openPowerOff(m.ForceAfter)
	} else {
		s.openPower(m.Target, m.Timeout, false)
	}
	n.Intent.SparesUpdate = !m.BreaksUpdate && m.For == "" // a parent's request has answered for its children
	n.Intent.BreaksUpdate = m.BreaksUpdate
	n.Intent.LeavesOff = m.Target.IsReboot() && (s.env.Meta.Batch || n.HeldAgainst(s.env.Meta))
	return s.commit()
}

// openPower starts a power action (spec power.md section 2 rows 1-7). The start notice comes first: an API request has
// already set the target, the power sync has not (section 12).
func (s *step) openPower(target node.PowerState, timeout time.Duration, sync bool) {
	n := s.n
	if timeout == 0 && (target == node.SoftPowerOff || target == node.SoftRebooting) {
		timeout = s.env.Policy.SoftTimeout
	}
	if timeout == 0 {
		timeout = s.env.Policy.ChangeTimeout
	}
	if sync {
		s.notice(node.Notice{Action: "power_set", Status: node.Start, ToPower: target, Node: s.snap()})
	}
	n.TargetPowerState = target.Final()
	belief.Requested(&s.env, n, target.Final())
	keepsError := n.ProvisionState.Row().Failure || sync && s.hasFreshError()
	if !keepsError && n.KeptOff == nil { // it may say which start was refused
		n.LastError = ""
	}
	if !sync {
		s.notice(node.Notice{Action: "power_set", Status: node.Start, ToPower: target, Node: s.snap()})
	}
	agent := startsAgent(s.env.Facts.Wiring, n, target) // its boot device may be a CD
	steps := s.withRenewal(target, s.powerSteps(target))
	s.begin(node.Intent{Verb: node.VerbPower, Phase: s.firstPhase(target), Target: target, Timeout: timeout, Sync: sync, Steps: steps, Agent: agent})
	if k := n.KeptOff; k != nil && !sync {
		n.Intent.SparesUpdate, n.Intent.BreaksUpdate = !k.BreaksUpdate, k.BreaksUpdate
	}
}

// firstPhase returns the first phase for a power target; a reboot continues with phaseOn.
func (s *step) firstPhase(target node.PowerState) string {
	n := s.n
	mayRun := n.PowerState == node.PowerOn || n.DisablePowerOff
	switch {
	case target == node.PowerOn:
		return phaseOn
	case target == node.PowerOff:
		return phaseOff
	case target == node.Rebooting && n.DisablePowerOff:
		return phaseReset
	case target == node.SoftRebooting && s.env.Facts.Drivers.Of(n, "power").SoftReset && mayRun:
		return phaseReset
	case target == node.Rebooting:
		return phaseOff
	default:
		return phaseSoftOff
	}
}

func (s *step) powerPhase(i *node.Intent) node.Effect {
	if !preparesPower(i) {
		return powerEffect(i.Target, i.Phase, s.timeLeft(i))
	}
	e := s.nextStep(i)
	e.Phase = i.Phase // the action begins with this phase when the steps have ended
	return e
}

// powerEffect is what a phase of a power action does. A chassis reset is the one that cannot be repeated (S12).
func powerEffect(target node.PowerState, phase string, timeout time.Duration) node.Effect {
	e := node.Effect{Kind: node.DrivePower, Phase: phase, Class: node.Repeat, Read: true, Timeout: timeout}
	switch phase {
	case phaseOn:
		e.Act, e.Want = node.PowerOn, node.PowerOn
		e.Read = !target.IsReboot()
	case phaseOff:
		e.Act, e.Want = node.PowerOff, node.PowerOff
	case phaseSoftOff:
		e.Act, e.Want = node.SoftPowerOff, node.PowerOff
	case phaseReset: // over once the BMC has accepted it: the shorter a once effect, the less can be lost with its owner
		e.Act, e.Class, e.Read = target, node.Once, false
	case phaseResetWait:
		e.Want, e.Class, e.Read, e.Pause = node.PowerOn, node.Probe, false, resetPause
		if target == node.SoftRebooting { // the operating system takes its own time, and the power stays on
			e.Pause = 0
		}
	}
	return e
}

// startupTime returns Effect.Startup. A request that has chosen another timeout than the usual one keeps it.
func (s *step) startupTime(e node.Effect) time.Duration {
	if e.Want == node.PowerOn && e.Timeout == s.env.Policy.ChangeTimeout {
		return longestStartup
	}
	return 0
}

// otherWay returns the phase with which a reboot goes on if the machine cannot take the present one; "" = there is none.
// A soft reboot stays soft, and neither kind changes its way twice.
func otherWay(n *node.Node) string {
	switch i := n.Intent; {
	case i.Target == node.SoftRebooting && i.Phase == phaseReset && !n.DisablePowerOff:
		return phaseSoftOff
	case i.Target == node.Rebooting && i.Phase == phaseOff:
		return phaseReset
	default:
		return ""
	}
}

// powerDone is the outcome of one phase (spec power.md section 2 rows 4a, 4b, 10, 11).
func (s *step) powerDone(m node.Done) (node.Decision, error) {
	n, i := s.n, s.n.Intent
	target, off := i.Target, i.Phase == phaseOff || i.Phase == phaseSoftOff
	s.powerChanged(m)
	s.noteSoftReboot(m)
	s.noteOffOutcome(m)
	switch {
	case i.Forces && (m.ReadErr != "" || m.Err != ""):
		s.forceOff(m)
	case m.OtherWay && otherWay(n) != "":
		s.next(powerEffect(target, otherWay(n), i.Timeout))
	case m.ReadErr != "":
		if target.IsReboot() {
			s.powerFailed(target, fmt.Sprintf("Failed to change power state to '%s' by '%s': %s", target.Final(), target, m.ReadErr))
		} else {
			s.powerFailed(target, fmt.Sprintf("Failed to change power state to '%s': %s", target, m.ReadErr))
		}
	case m.Err != "": // a reboot ends here too, because its power-on could overtake its power-off (S27)
		s.unsettled(m)
		s.powerFailed(target, fmt.Sprintf("Failed to change power state to '%s' by '%s': %s", target.Final(), target, failureText(i, m)))
		s.noteMissedStart(i, m)
	case off && m.Already && n.SparesRepair():
		n.PowerState = node.PowerOff
		s.powerFailed(target, node.LeftOffText)
	case target.IsReboot() && off:
		s.next(powerEffect(target, phaseOn, i.Timeout))
	case i.Phase == phaseReset:
		s.next(powerEffect(target, phaseResetWait, i.Timeout))
	default:
		automatic := i.Sync || n.KeptOff != nil
		if m.Already && !target.IsReboot() && !automatic {
			n.LastError = ""
		}
		if n.TargetPowerState == node.PowerOn && !m.Already {
			n.DriverInternalInfo = bootedOnce(n.DriverInternalInfo)
		}
		n.PowerState, n.TargetPowerState = target.Final(), ""
		belief.Commanded(n)
		s.countSelfOff(m)
		endWriteWait(n)
		s.closePower()
		s.notice(node.Notice{Action: "power_set", Status: node.End, ToPower: target, PowerUpdate: target.IsReboot() || !m.Already})
	}
	return s.commit()
}

// powerChanged records the side effects of a power command, even a failed one (spec power.md section 2 rows 5, 6): when the state was
// last changed through us, and that the agent of the machine is gone. Where the first read failed or found the wanted state, no
// command was sent (rows 4a, 4b); a reboot has no such read.
func (s *step) powerChanged(m node.Done) {
	n, target := s.n, s.n.Intent.Target
	endedAtRead := m.ReadErr != "" || m.Already
	sent := target.IsReboot() || !endedAtRead
	if sent {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.SwitchedAtKey, s.env.Now.UTC().Format(node.SwitchedAtLayout))
	}
	if target != node.PowerOn && (sent || m.Already) {
		n.DriverInternalInfo = wipeAgent(n.DriverInternalInfo)
	}
}

// powerFailed ends a power action: no maintenance (spec power.md section 2 row 10, section 11).
func (s *step) powerFailed(target node.PowerState, text string) {
	s.n.TargetPowerState = ""
	note := node.NoNote
	if s.n.Intent.Restores {
		note = node.NoteNotRestored
		belief.RanBeforeStop(s.n, true)
	}
	if s.n.Intent.Cleanup {
		s.noteLeft(node.LeftOn, text)
	}
	s.failWith(note, "conductor", text)
	s.closePower()
	s.notice(node.Notice{Action: "power_set", Status: node.Failure, ToPower: target})
}

// closePower closes the intent; an operation of the power sync writes the failure counter with its result (P4).
func (s *step) closePower() {
	if s.n.Intent.Sync {
		belief.CorrectionEnded(s.n)
	}
	s.n.Intent = nil
}

// bootedOnce ends a boot device that was set for one time over a forced one: the next power on takes the persistent one
// again (spec ipmi-driver.md section 4, Re-apply).
func bootedOnce(m map[string]any) map[string]any {
	if persistent, ok := m["is_next_boot_persistent"].(bool); ok && !persistent {
		return node.Without(m, "is_next_boot_persistent")
	}
	return m
}

// wipeAgent removes what is known of an agent that a power change has ended; a pregenerated token survives.
func wipeAgent(m map[string]any) map[string]any {
	m = node.Without(m, agentKeys...)
	if pre, _ := m["agent_secret_token_pregenerated"].(bool); !pre {
		m = node.Without(m, "agent_secret_token")
	}
	return m
}

// onSetBootDevice handles PUT management/boot_device: a command to the BMC, so an intent comes first.
func (s *step) onSetBootDevice(m node.SetBootDevice) (node.Decision, error) {
	op, n, f := m.MsgName(), s.n, s.env.Facts
	if err := s.locked(op); err != nil {
		return s.d, err
	}
	if f.ManagementInvalid != "" {
		return s.d, node.Refuse(op, n, node.Invalid, "%s", f.ManagementInvalid)
	}
	if !slices.Contains(f.BootDevices, m.Device) {
		return s.d, node.Refuse(op, n, node.Invalid, "Invalid boot device %s specified. Wanted one of: %s.", m.Device, strings.Join(f.BootDevices, ", "))
	}
	if f.BootInvalid != "" {
		return s.d, node.Refuse(op, n, node.Invalid, "%s", f.BootInvalid)
	}
	if f.BootInternal != nil {
		n.DriverInternalInfo = f.BootInternal
	}
	s.begin(node.Intent{Verb: node.VerbBoot, Device: m.Device, Persist: m.Persistent})
	s.d.Wait = true
	return s.commit()
}

func bootEffect(_ *step, i *node.Intent) node.Effect {
	return node.Effect{Kind: node.SetBoot, Phase: i.Phase, Class: node.Repeat, Device: i.Device, Persist: i.Persist}
}

// onInjectNMI handles PUT management/inject_nmi, the other chassis command that must never be sent twice.
func (s *step) onInjectNMI() (node.Decision, error) {
	op := "InjectNMI"
	if err := s.locked(op); err != nil {
		return s.d, err
	}
	if !s.env.Facts.Drivers.Of(s.n, "management").NMI {
		return s.d, node.Refuse(op, s.n, node.Unsupported, "Driver %s does not support inject_nmi (disabled or not implemented).", s.n.Driver)
	}
	if r := s.env.Facts.ManagementInvalid; r != "" {
		return s.d, node.Refuse(op, s.n, node.Invalid, "%s", r)
	}
	s.begin(node.Intent{Verb: node.VerbNMI})
	s.d.Wait = true
	return s.commit()
}

// managementDone ends a boot device or NMI operation; its requester gets the error, the node does not keep it.
func (s *step) managementDone(m node.Done) (node.Decision, error) {
	verb := s.n.Intent.Verb
	if err := s.learn(m.Learned); err != nil {
		return node.Decision{}, err
	}
	s.n.Intent = nil
	if m.Err != "" {
		if m.Unknown {
			m.Err = "outcome unknown, it is not sent again: " + m.Err
		}
		s.history("conductor", fmt.Sprintf("%s failed: %s", verb, m.Err), true)
		kind := m.Cause
		if kind == "" {
			kind = node.Internal
		}
		failure := &node.Error{Op: verb, Node: s.n.UUID, Kind: kind, Text: m.Err}
		if m.Unknown {
			failure.Code = errcode.OutcomeUnknown
		}
		s.d.Reply = failure
	}
	return s.commit()
}
