// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"time"
)

// stepDone continues with the next part of a step, with the next step of a deployment, cleaning or service, or ends it.
func (s *step) stepDone(m Done) (Decision, error) {
	n, i := s.n, s.n.Intent
	if len(i.Steps) == 0 {
		return s.flowEnds()
	}
	p, _ := i.part()
	failed, waited := MaskURLs(cmp.Or(m.Err, m.ReadErr)), i.Waits
	i.Waits = ""
	s.noteProgress(m.Learned)
	if want := i.switches(); want != "" && waited == "" {
		s.switched(want, m, failed)
	}
	if i.StaysOn && p.power == PowerOff { // the reset that follows ends the agent
		s.forgetAgent()
	}
	switch {
	case m.Gone && p.runs():
		return s.revive(failed)
	case failed != "" && m.Unknown && p.runs() && i.Revived < mostRevived && s.repeats(i.Steps[0]):
		i.Revived++
		return s.proceed()
	case m.StepsChanged && p.runs():
		return s.reloadSteps(i)
	case failed != "" && m.Unknown && p.runs() && s.holds():
		return s.askAbout(i.Steps[0], failed)
	case failed != "" && p.runs() && !i.Stop && !m.Lasting && i.Tries < s.env.Facts.Drivers.tries(n, i.Steps[0]):
		i.Tries++
		s.history(n.ProvisionState.flow().history, fmt.Sprintf("step %s.%s has failed and is run again: %s", i.Steps[0].Interface, i.Steps[0].Step, failed), true)
		return s.proceed()
	case failed != "" && p.optional:
		s.history(n.ProvisionState.flow().history, fmt.Sprintf("phase %q has failed, and is passed over: %s", i.place(), failed), true)
	case failed != "":
		return s.failFlow(m.Cause, "Failed to %s node %s in phase %q: %s", i.Verb, n.UUID, i.place(), failed)
	case m.Task != "" && p.runs():
		i.Task = m.Task
		return s.pause(WaitTask)
	case m.Task != "" && p.step != nil:
		return s.pause(WaitFile)
	case p.waits != "" && waited == "": // the very first part
		return s.pause(p.waits)
	case waited == WaitPerson && p.waits == "": // the step's outcome was unknown
		return s.proceed()
	}
	if err := s.learn(m.Learned); err != nil {
		return s.failFlow("", "Failed to %s node %s: %s", i.Verb, n.UUID, err)
	}
	i.Task = ""
	s.trackAgent(i, p, m.Learned)
	i.finishPart()
	return s.proceed()
}

// proceed starts the next phase of an operation with steps.
func (s *step) proceed() (Decision, error) {
	i := s.n.Intent
	for len(i.Steps) > 0 || s.restoreChildren(i) || s.ejectForStandby(i) {
		s.planStep(i)
		s.keepAgent(i)
		if p, more := i.part(); more {
			s.showStep(i)
			if p.waits != "" {
				return s.pause(p.waits)
			}
			if s.awaitsFirmware(i) {
				return s.awaitFirmware(i)
			}
			s.next(s.nextStep(i))
			return s.commit()
		}
		if i.Stop && s.mayEndAfterStep(i) {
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
func (s *step) flowEnds() (Decision, error) {
	n, i := s.n, s.n.Intent
	if s.keepsAgent(i) {
		n.Standby = i.Boot
	}
	n.Intent = nil
	n.DriverInternalInfo = Without(n.DriverInternalInfo, leftInRamdisk, BMCTaskKey)
	event := "done"
	staysOut := i.Manual && !i.Returns || n.Retired
	if n.ProvisionState == Cleaning && staysOut {
		event = "manage"
	}
	if n.ProvisionState.flow().console {
		s.restoreConsole()
	}
	if err := s.event(event, false, ""); err != nil {
		return Decision{}, err
	}
	return s.commit()
}

// switched records the result of a power change within a flow and emits the usual power notifications.
func (s *step) switched(want PowerState, m Done, failed string) {
	n := s.n
	if failed != "" {
		if m.ReadErr == "" {
			n.PowerState = m.State
		}
		if m.Taken && want == PowerOff { // P8: a shutdown may outlast the wait
			s.expect(want)
		}
		s.notice(Notice{Action: "power_set", Status: Failure, ToPower: want, Node: s.snap()})
		return
	}
	if !m.Already {
		n.DriverInternalInfo = With(n.DriverInternalInfo, "last_power_state_change", s.env.Now.UTC().Format("2006-01-02T15:04:05.000000"))
	}
	if want == PowerOff {
		s.forgetAgent()
	} else if !m.Already {
		n.DriverInternalInfo = bootedOnce(n.DriverInternalInfo)
	}
	n.PowerState, n.Overdue = want, nil
	s.notice(Notice{Action: "power_set", Status: End, ToPower: want, Node: s.snap()})
}

// showStep updates the API's clean_step, deploy_step or service_step.
func (s *step) showStep(i *Intent) {
	if operations[i.Verb].flow.shown == nil { // the flow has one step, implied by the state
		return
	}
	shown := map[string]any{}
	if len(i.Steps) > 0 && i.Steps[0].Interface != "" {
		st := i.Steps[0]
		shown = map[string]any{"interface": st.Interface, "step": st.Step, "priority": float64(st.Priority)}
		if len(st.Args) > 0 {
			shown["args"] = shownArgument(st.Args)
		}
	}
	if len(i.Steps) > 0 && shownSteps[i.Steps[0].name()] != "" {
		shown = map[string]any{"interface": "deploy", "step": shownSteps[i.Steps[0].name()], "priority": 0.0}
	}
	*operations[i.Verb].flow.shown(s.n) = shown
}

// shownSteps names those of our own steps that clients see. Without a step, they take a wait for the agent's boot.
var shownSteps = map[string]string{
	"." + StepImage: "fetch_image", "." + stepBootInstaller: "boot_installer", "." + stepRunInstaller: "run_installer",
	"." + stepSettle: "let_installer_end", "." + stepShutDown: "shut_down_instance", "." + stepBootInstalled: "boot_instance",
}

// forgetAgent drops what was known of the last boot.
func (s *step) forgetAgent() {
	n := s.n
	n.Intent.Sought, n.Intent.Seen = time.Time{}, Sign{}
	if !n.Intent.pending(partAgent) { // whatever boots next is not known to be our ramdisk
		n.Intent.Boot = nil
	}
	n.DriverInternalInfo = wipeAgent(n.DriverInternalInfo)
}
