// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import "ferrite/bmc/redfish/internal/tasks"

// whileOff decides when the machine is switched next: in the phase Off, and after a shutdown or start that has failed. A start harms
// no flash, and a tenant is waiting for it. So only a write that the BMC shows holds it up for long.
func (r Rules) whileOff(s State, l Look) Decision {
	t := s.Task
	shownWrite := l.Task.Progress == tasks.Running && !l.Task.NeedsPerson()
	hiddenWrite := l.Task.Abandoned() && !t.Ended
	switch {
	case shownWrite && isOthers(t, l):
		return Decision{Wait, otherWork(l)}
	case shownWrite, hiddenWrite:
		return Decision{Wait, "the machine is switched on after the write: " + pending(t)}
	case t.Booting && !r.lasted(t.Since, r.Activation): // the BMC has started the machine itself, and the next step may switch it off
		return Decision{Wait, "the start is still pending" + quoteBoot(t)}
	case r.mayBeginWrite(s, l):
		return Decision{Wait, "the BMC may write while the machine is off: " + pending(t)}
	default:
		return s.leaveOff()
	}
}

// mayBeginWrite reports whether a task that shows no write has not had the time to begin one, or to show it.
func (r Rules) mayBeginWrite(s State, l Look) bool {
	switch {
	case s.Task.Ended:
		return false
	case l.Task.Progress == tasks.Waiting:
		return s.Waited < r.Scale(stagingTime)
	default:
		return !r.lasted(s.Task.Since, settlingTime)
	}
}

// leaveOff ends that wait. A failed update gets its start too, and the phase Writing reports the failure.
func (s State) leaveOff() Decision {
	t := s.Task
	repeats := t.SwitchFailed
	t.SwitchFailed = false
	t.InBoot = t.InBoot || t.Failure == ""
	switch {
	case !repeats:
		return Decision{Action: Proceed}
	case s.Phase == Off:
		return Decision{Action: ShutDown}
	default:
		return Decision{Action: Start}
	}
}

// startsUnseen reports whether the machine is started although its task cannot be read. The BMC itself answers.
func (r Rules) startsUnseen(s State) bool {
	t := s.Task
	return s.Phase == Off && t.Unreadable != "" && r.lasted(t.Since, settlingTime)
}
