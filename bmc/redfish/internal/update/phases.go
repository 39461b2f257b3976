// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/node"
)

// Phase is how far an update has come. The step that waits stores it.
type Phase int

// The phases in their order. The machine is shut down before Off, and started after it. An update that is sent after the shutdown begins
// with Off, and one of the BMC with Writing.
const (
	Staging   Phase = iota // until the task has ended, or waits for a reset
	Off                    // until the BMC shows no write
	Writing                // until the task has ended, and the boot after it
	Verifying              // until the new version shows
)

// Action is what the driver does next.
type Action int

// The actions. After a reset, the same phase goes on.
const (
	Wait     Action = iota // look again later
	Proceed                // the phase is over
	Defer                  // Staging is over, and the next image is sent before the reboot
	Reboot                 // reboot the machine
	ShutDown               // repeat the shutdown
	Start                  // repeat the start
	Restart                // restart the BMC
	Fail                   // the work has failed, and nothing is written any more
	GiveUp                 // the flow fails, and the guard stays
)

// Decision is an action with its reason, for those who wait or read the error.
type Decision struct {
	Action
	Why string
}

// State is what a flow has stored about an update.
type State struct {
	Phase
	Task    *node.BMCTask
	Waited  time.Duration // in this phase, since its last reset
	More    bool          // another image follows, which may share the reboot
	Aborted bool          // the flow ends before its next reboot, and waits only for work
}

// Next notes a look in the state's task, and decides. The caller commits the task before it acts.
func (r Rules) Next(s State, l Look) Decision {
	t := s.Task
	if s.Phase == Verifying {
		if t.Unreadable != "" {
			noteState(t, cmp.Or(l.Task.State, "Completed"), l.At)
		}
		noteBoot(t, l)
		return r.verify(s, l)
	}
	r.Note(t, l)
	if s.Phase == Off || t.SwitchFailed {
		return r.whileOff(s, l)
	}
	patience := vanishingTime
	if Flashes(t) {
		patience = settlingTime
	}
	restartsHere := t.Component == "" && t.AsksRestart && t.Restarted.IsZero() // such an update has no phase Verifying
	idle := Flashes(t) && (t.Staged && !t.Booting || l.Task.NeedsPerson())
	serverError := t.Failure != "" && t.State == http.StatusText(http.StatusInternalServerError)
	switch {
	case t.Ended && r.writesAfterReset(t, l):
		return Decision{Wait, "the update is still pending after its reset" + quoteBoot(t)}
	case t.Ended && t.Failure != "":
		return Decision{Fail, t.Failure}
	case s.Phase == Staging && (t.Ended || t.Staged):
		return r.endStaging(s, l)
	case t.Ended && restartsHere && !shown(t, l):
		return Decision{Action: r.reset(t)}
	case t.Ended:
		return Decision{Action: Proceed}
	case s.Aborted && idle:
		return Decision{GiveUp, pending(t) + ". The flow was aborted."}
	case t.Staged && Flashes(t):
		return r.unblock(t)
	case serverError && r.lasted(t.Since, patience):
		return Decision{GiveUp, t.Failure}
	case l.Task.NeedsPerson() && r.lasted(t.Since, settlingTime):
		return Decision{GiveUp, pending(t) + ". It waits for a person, and names no reset: continue or cancel it on the BMC."}
	case isOthers(t, l):
		return Decision{Wait, otherWork(l)}
	default:
		return Decision{Wait, pending(t)}
	}
}

// endStaging decides about the reboot for an image that the BMC has taken.
func (r Rules) endStaging(s State, l Look) Decision {
	t := s.Task
	switch inVain := t.Staged && t.AsksOther != "" && !t.AsksReboot; {
	case inVain:
		return Decision{GiveUp, refusedReset(t)}
	case s.Aborted || !Flashes(t):
		return Decision{Action: Proceed}
	case t.Booting && !r.lasted(t.Since, r.Activation): // the BMC may have rebooted the machine itself, to write the image
		return Decision{Wait, "the reboot is still pending" + quoteBoot(t)}
	}
	if t.InBoot = true; s.More && l.Task.Delivered() {
		t.Deferred = true
		return Decision{Action: Defer}
	}
	return Decision{Action: Proceed}
}

// unblock decides about a task that still waits, although the flow has no reboot ahead.
func (r Rules) unblock(t *node.BMCTask) Decision {
	last := lastReset(t)
	if t.Booting || !last.IsZero() && !r.lasted(last, r.Activation) { // the last reset may yet start it
		t.Staged = false
		return Decision{Wait, pending(t) + quoteBoot(t)}
	}
	switch reset := r.reset(t); {
	case reset != Wait:
		return Decision{Action: reset}
	case refusedReset(t) != "":
		return Decision{GiveUp, refusedReset(t)}
	case asksReset(t):
		return Decision{GiveUp, pending(t) + ". It has had the reset that it asks for, and Ferrite does that only once: check the BMC's log."}
	default:
		return Decision{Wait, pending(t)}
	}
}

// verify checks the result of an update whose task has ended.
func (r Rules) verify(s State, l Look) Decision {
	t, waited := s.Task, func(d time.Duration) bool { return s.Waited >= r.Scale(d) }
	wait := Decision{Wait, "the new version is still pending" + quoteBoot(t)}
	switch {
	case l.Task.Progress == tasks.Running:
		return Decision{Wait, otherWork(l)}
	case r.writesAfterReset(t, l):
		return wait
	case shown(t, l):
		return result(t, l)
	case !waited(stagingTime): // the BMC may restart by itself
		return wait
	}
	switch reset, wasReset := r.reset(t), !lastReset(t).IsZero(); {
	case reset != Wait:
		return Decision{Action: reset}
	case wasReset, waited(r.Activation):
		return result(t, l)
	case waited(settlingTime) && refusedReset(t) != "":
		return Decision{GiveUp, refusedReset(t)}
	default:
		return wait
	}
}

// result judges the version that an update has left.
func result(t *node.BMCTask, l Look) Decision {
	switch {
	case Runs(l.Version, t.Wanted), t.Wanted == "" && shown(t, l):
		return Decision{Action: Proceed}
	case !expectsVersion(t): // a BMC that shows no version leaves only its task to go by
		return Decision{Action: Proceed}
	case shown(t, l):
		return Decision{Fail, fmt.Sprintf("%s has version %q after the update, and %q was wanted. Check the image, and how the BMC writes its version.", t.Component, l.Version, t.Wanted)}
	}
	action, advice := Fail, "The image has the same version, does not suit the component, or must be activated on the BMC."
	if refused := refusedReset(t); refused != "" {
		action, advice = GiveUp, refused
	} else if t.Component == "bmc" {
		advice = `The image has the same version or does not suit the BMC, or the BMC needs a restart: "ferrite node bmc-reset" does that.`
	}
	return Decision{action, fmt.Sprintf("%s had version %q, and has %q when redfish.firmware_activation_time has passed%s. %s", t.Component, t.Before, l.Version, quoteWords(t), advice)}
}

func pending(t *node.BMCTask) string {
	return fmt.Sprintf("task %s is still pending in state %.60q%s", cmp.Or(t.Job, t.Path), t.State, quoteWords(t))
}

// isOthers reports whether a look shows other work of the BMC in place of the task.
func isOthers(t *node.BMCTask, l Look) bool {
	return l.Task.Listed != "" && l.Task.Listed != cmp.Or(t.Job, t.Path)
}

func otherWork(l Look) string {
	return fmt.Sprintf("the update is still pending, because the BMC shows more work (%s); if that is an old task that never ends, remove it on the BMC", l.Task.State)
}

func quoteWords(t *node.BMCTask) string {
	if t.Words == "" {
		return ""
	}
	return "; the BMC's last words: " + t.Words
}

func quoteBoot(t *node.BMCTask) string {
	if !t.Booting {
		return ""
	}
	return "; the BMC shows that the machine is booting"
}
