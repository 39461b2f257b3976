// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import (
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// exception judges the readings for which the record is no yardstick. None of them switches a machine or uses up a
// retry, whatever the settings say.
func (r *reading) exception() (verdict Verdict, found bool) {
	neverReadable := r.n.PowerState == node.PowerUnknown && r.env.Facts.PowerInvalid != ""
	switch {
	case neverReadable: // its driver_info is incomplete, which is no failure of the BMC
		ResetRetries(r.n)
		return Verdict{Action: Note}, true
	case r.fails() && owesStart(r.env, r.n): // its BMC may be restarting, and giving up would leave the machine off
		return Verdict{Action: Note}, true
	case r.fails():
		return Verdict{}, false
	case r.n.Unread, r.differs() && r.n.AwaitsFreeing():
		return r.replaceOldRecord(), true
	case r.agrees():
		return Verdict{}, false
	default:
		return r.excusedDifference()
	}
}

// replaceOldRecord takes the first reading after a restore, or after a sign that the data folder is out of date.
func (r *reading) replaceOldRecord() Verdict {
	suspicion := Seen(&r.env.Facts, r.n, r.State)

	var verdict Verdict
	if r.agrees() {
		verdict = r.confirm()
	} else {
		verdict = r.believe(OldRecord)
	}

	verdict.Reason = OldRecord
	verdict.Suspicion = suspicion
	return verdict
}

// excusedDifference believes a machine that has a reason to differ, or that must not be switched back.
func (r *reading) excusedDifference() (verdict Verdict, found bool) {
	if why := r.explanation(); why != noReason {
		return r.believe(why), true
	}
	if r.news.hostMoved { // only the next reading shows whether another node has the machine at this address
		return Verdict{Action: Note, Reason: NewAddress}, true
	}
	if why := r.objection(); why != noReason {
		lostPower := r.AfterGap || protection.Has(r.obstacles, gate.KeptOff)
		if why == HarmsRelative && lostPower { // it has lost its power, and somebody has to start it (P11)
			rememberRunning(r.n)
		}
		return r.believe(why), true
	}
	return r.followParent()
}

// explanation says why the machine may be right, and its record wrong.
func (r *reading) explanation() Reason {
	n, facts := r.n, &r.env.Facts
	runsUnshared := r.State == node.PowerOn && facts.Shared == ""
	folderMayBeOld := facts.Trust.Doubt || facts.Unconfirmed

	switch {
	case n.PowerState == node.PowerUnknown || n.PowerState == node.PowerError:
		return NothingRecorded
	case arrivesLate(r.env, n, r.State):
		return LateCommand // the sync never undoes a request
	case r.State == node.PowerOn && n.WantedPower == node.PowerOn && n.KeptOff == nil:
		return BackAfterOutage // it ran before, and its firmware or a person has started it again
	case r.State == node.PowerOff && n.WantedPower == node.PowerOff:
		return OffAsAsked // the request has failed, so somebody may have pressed the button
	case n.Standby != nil:
		return AgentGone // a power-on would not bring the waiting agent back, but start the system on the disk
	case r.State == node.PowerOff && leftByFailure(n):
		return FlowFailed // a power-on would start the flow's CD, or whatever the flow has left on the disk
	case slices.ContainsFunc(r.obstacles, isEnrolledInUse):
		return RunByItsUsers // until it is adopted, they switch it without Ferrite
	case runsUnshared && r.news.firstAtAddress:
		return NewAddress // the record may describe another machine
	case runsUnshared && folderMayBeOld:
		return StartedByOthers // a newer copy of the data folder may have deployed it
	case r.State == node.PowerOn && mayReturn(n):
		return ReturnedByItself // it only seemed to stay off, as in an update of its firmware
	default:
		return noReason
	}
}

// objection says why switching the machine back could do harm.
func (r *reading) objection() Reason {
	switch {
	case protection.Has(r.obstacles, gate.SharedWithNode):
		return SharedBMC // two nodes would switch it back and forth
	case protection.Has(r.obstacles, gate.OurNetwork):
		return InAgentNetwork // a tenant's system must not start there
	case slices.ContainsFunc(r.obstacles, isOfRelative):
		return HarmsRelative // such as a child that has its power from this machine
	case r.news.firstAfterMaintenance && r.n.InUse():
		return StartedInMaintenance // its tenant's system runs again
	default:
		return noReason
	}
}

// leftByFailure reports whether a machine is as a failed flow has left it, and not one that somebody wants to run.
func leftByFailure(n *node.Node) bool {
	startedSince := n.SwitchedAt().After(n.ProvisionUpdatedAt)
	unwanted := n.ProvisionState.Row().Failure && !n.InUse() && !startedSince
	return unwanted || n.CleanUp().NeedsBMC()
}

func isEnrolledInUse(p protection.Protection) bool {
	return p.Via == gate.Own && p.Kind == gate.Enrolled
}

func isOfRelative(p protection.Protection) bool { return p.Via != gate.Own }

// believe lets the record follow the machine.
func (r *reading) believe(why Reason) Verdict {
	verdict := Verdict{Action: Follow, Reason: why}
	if why == NothingRecorded || why == LateCommand {
		verdict.Asked = findOutcome(r.env, r.n, r.State)
	}

	ResetRetries(r.n)
	r.n.PowerState = r.State
	return verdict
}
