// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/internal/belief"
)

// stepDone continues with the next part of a step, with the next step of a deployment, cleaning or service, or ends it.
func (s *step) stepDone(m node.Done) (node.Decision, error) {
	n, i := s.n, s.n.Intent
	if len(i.Steps) == 0 {
		return s.flowEnds()
	}
	p, _ := i.CurrentPart()
	failed, waited := node.MaskURLs(cmp.Or(m.Err, m.ReadErr)), i.Waits
	i.Waits = ""
	s.noteProgress(m.Learned)
	s.learnDisks(m)
	if want := i.Switches(); want != "" && waited == "" {
		s.switched(want, m, failed)
	}
	if i.StaysOn && p.Power == node.PowerOff { // the reset that follows ends the agent
		s.forgetAgent()
	}
	switch {
	case m.Gone && p.Runs():
		return s.revive(failed)
	case failed != "" && m.Unknown && p.Runs() && i.Revived < mostRevived && s.repeats(i.Steps[0]):
		i.Revived++
		return s.proceed()
	case m.StepsChanged && p.Runs():
		return s.reloadSteps(i)
	case failed != "" && m.Unknown && p.Runs() && s.holds():
		return s.askAbout(i.Steps[0], failed)
	case failed != "" && p.Runs() && !i.Stop && !m.Lasting && i.Tries < stepTries(s.env.Facts.Drivers, n, i.Steps[0]):
		i.Tries++
		s.history(n.ProvisionState.Flow().History, fmt.Sprintf("step %s.%s has failed and is run again: %s", i.Steps[0].Interface, i.Steps[0].Step, failed), true)
		return s.proceed()
	case failed != "" && s.bmcWork().RepeatsSwitch(i):
		s.postponeSwitch(i, failed)
	case failed != "" && p.Optional:
		s.history(n.ProvisionState.Flow().History, fmt.Sprintf("phase %q has failed, and is passed over: %s", placeOf(i), failed), true)
	case failed != "":
		return s.failFlow(m.Cause, "Failed to %s node %s in phase %q: %s", i.Verb, n.UUID, placeOf(i), failed)
	case m.Task != "" && p.Runs():
		i.Task = m.Task
		return s.pause(node.WaitTask)
	case m.Task != "" && p.Step != nil:
		return s.pause(node.WaitFile)
	case p.Waits != "" && waited == "": // the very first part
		return s.pause(p.Waits)
	case waited == node.WaitPerson && p.Waits == "": // the step's outcome was unknown
		return s.proceed()
	}
	if err := s.learn(m.Learned); err != nil {
		return s.failFlow("", "Failed to %s node %s: %s", i.Verb, n.UUID, err)
	}
	if p.Runs() {
		s.allowForStep(i)
		s.noteErasureStep(i.Steps[0], node.ResultSucceeded)
		if missed := s.missedDisk(i); missed != "" {
			i.Steps = nil // the agent has nothing left to do, so the node needs no maintenance
			return s.failFlow("", "Failed to clean node %s. %s", n.UUID, missed)
		}
	}
	i.Task = ""
	s.trackAgent(i, p, m.Learned)
	if p.Power == node.PowerOn && !n.DisablePowerOff { // each reboot chooses its way anew
		i.StaysOn = false
	}
	finishPart(i)
	return s.proceed()
}

// proceed starts the next phase of an operation with steps.
func (s *step) proceed() (node.Decision, error) {
	i := s.n.Intent
	for len(i.Steps) > 0 || s.restoreChildren(i) || s.ejectForStandby(i) {
		s.planStep(i)
		s.keepAgent(i)
		if p, more := i.CurrentPart(); more {
			s.showStep(i)
			if p.Waits != "" {
				return s.pause(p.Waits)
			}
			if s.bmcWork().AwaitsFirmware(i) {
				return s.awaitFirmware(i)
			}
			s.next(s.nextStep(i))
			return s.commit()
		}
		if yieldsToStop(s.n) && len(i.Steps) > 1 && s.bmcWork().MayEndAfterStep(i) { // P15: the next step may write firmware
			return s.interruptFlow()
		}
		if i.Stop && s.bmcWork().MayEndAfterStep(i) {
			return s.stopped(i)
		}
		rest := i.Steps[1:]
		if i.Steps[0].Reboot {
			rest = refreshed(rest)
		}
		i.Tries = 0
		s.startSteps(i, rest)
	}
	s.showStep(i)
	return s.flowEnds()
}

// flowEnds completes an operation with steps successfully.
func (s *step) flowEnds() (node.Decision, error) {
	n, i := s.n, s.n.Intent
	if s.keepsAgent(i) {
		n.Standby = i.Boot
	}
	n.Intent = nil
	n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.LeftInRamdiskKey)
	n.Guard.Forget()
	event := "done"
	staysOut := i.Manual && !i.Returns || n.Retired
	if n.ProvisionState == node.Cleaning && staysOut {
		event = "manage"
	}
	if n.ProvisionState.Flow().Console {
		s.restoreConsole()
	}
	if err := s.event(event, false, ""); err != nil {
		return node.Decision{}, err
	}
	return s.commit()
}

// switched records the result of a power change within a flow and emits the usual power notifications.
func (s *step) switched(want node.PowerState, m node.Done, failed string) {
	n := s.n
	if failed != "" {
		if m.ReadErr == "" {
			n.PowerState = m.State
		}
		if m.Taken && want == node.PowerOff { // P8: a shutdown may outlast the wait
			belief.Expect(&s.env, s.n, want)
		}
		s.notice(node.Notice{Action: "power_set", Status: node.Failure, ToPower: want, Node: s.snap()})
		return
	}
	if !m.Already {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.SwitchedAtKey, s.env.Now.UTC().Format(node.SwitchedAtLayout))
	}
	if want == node.PowerOn {
		n.Intent.Stopped = ""
	}
	if want == node.PowerOff {
		s.forgetAgent()
	} else if !m.Already {
		n.DriverInternalInfo = bootedOnce(n.DriverInternalInfo)
	}
	n.PowerState = want
	belief.Commanded(n)
	s.notice(node.Notice{Action: "power_set", Status: node.End, ToPower: want, PowerUpdate: !m.Already, Node: s.snap()})
}

// showStep updates the API's clean_step, deploy_step or service_step.
func (s *step) showStep(i *node.Intent) {
	if i.Flow().Shown == nil { // the flow has one step, implied by the state
		return
	}
	shown := map[string]any{}
	if len(i.Steps) > 0 && i.Steps[0].Interface != "" {
		st := i.Steps[0]
		shown = map[string]any{"interface": st.Interface, "step": st.Step, "priority": float64(st.Priority)}
		if len(st.Args) > 0 {
			shown["args"] = node.ShownArgument(st.Args)
		}
	}
	if len(i.Steps) > 0 && shownSteps[i.Steps[0].Name()] != "" {
		shown = map[string]any{"interface": "deploy", "step": shownSteps[i.Steps[0].Name()], "priority": 0.0}
	}
	*i.Flow().Shown(s.n) = shown
}

// shownSteps names those of our own steps that clients see. Without a step, they take a wait for the agent's boot.
var shownSteps = map[string]string{
	"." + node.StepImage: "fetch_image", "." + node.StepBootInstaller: "boot_installer", "." + node.StepRunInstaller: "run_installer",
	"." + node.StepSettle: "let_installer_end", "." + node.StepShutDown: "shut_down_instance", "." + node.StepBootInstalled: "boot_instance",
}

// forgetAgent drops what was known of the last boot.
func (s *step) forgetAgent() {
	n := s.n
	n.Intent.Sought, n.Intent.Seen = time.Time{}, node.Sign{}
	if !n.Intent.Pending(node.PartAgent) { // whatever boots next is not known to be our ramdisk
		n.Intent.Boot = nil
	}
	n.DriverInternalInfo = wipeAgent(n.DriverInternalInfo)
}

// longestLockedWait bounds the wait for a file in a state that cannot pause. The node stays reserved, and nobody can abort the wait.
const longestLockedWait = 30 * time.Minute

// awaitsFileLocked polls for a pending file within the open operation, if the node's state has no wait state: a ramdisk instance needs its
// ISO image also after a rescue or an aborted service. It reports whether the wait goes on, and turns m into a failure at the deadline.
func (s *step) awaitsFileLocked(i *node.Intent, m *node.Done) bool {
	p, _ := i.CurrentPart()
	if _, pauses := node.Next(s.n.ProvisionState, "wait"); pauses || m.Task == "" || m.Err != "" || p.Step == nil || !p.Step.PreparesFile() {
		return false
	}
	if s.env.Since(i.Since) >= longestLockedWait {
		m.Task, m.Err = "", fmt.Sprintf("the file is not ready after %s", longestLockedWait)
		return false
	}
	e := s.nextStep(i)
	e.Kind = node.FollowStep
	s.next(e)
	return true
}

// shutsDownFirst reports whether a flow asks the machine's system to shut down before it cuts the power in the current step: for the
// reboot of a firmware update, and in a service also for the BMC's other work and for the ramdisk in which an update runs. An agent has
// nothing to lose.
func shutsDownFirst(n *node.Node, i *node.Intent) bool {
	serves := node.FlowOfState[n.ProvisionState] == node.ServiceFlow
	switch {
	case node.Text(n.DriverInternalInfo[node.AgentURLKey]) != "" && !n.SkipsRamdisk():
		return false
	case i.RebootsForBMC():
		updates := i.Steps[0].ShutsDownForUpdate() || i.Steps[1].Interface == "firmware" || i.Steps[1].Args["firmware"] != nil
		return serves || updates
	default:
		return serves && i.FirstBoot() && i.Revived == 0 && slices.ContainsFunc(i.Steps, node.StepSpec.Flashes)
	}
}

// noteSkippedWork adds the text of SkippedDiskWork to the history, and each power command that is left to a person.
func (s *step) noteSkippedWork() {
	if s.old == nil {
		return
	}
	for _, e := range s.d.Effects {
		if e.Kind == node.DrivePower && e.Act != "" && s.env.Policy.Types.Manual(s.n) {
			s.history("conductor", fmt.Sprintf("The machine is not switched: hardware type %s only records %q. Switch it by hand.", s.n.Driver, e.Act), false)
		}
	}
	if text := node.SkippedDiskWork(s.old, s.n); text != "" {
		s.history(s.old.ProvisionState.Flow().History, text, false)
	}
}
