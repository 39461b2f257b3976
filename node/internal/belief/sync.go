// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import (
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// Judge compares a reading of the power sync with the record, updates the record, and says what follows.
//
// A reading fails, agrees or differs. Where it differs, either the machine or the record is corrected, as the setting
// force_power_state_during_sync says. Each failure and each correction uses up a retry, and a reading that agrees gives
// them all back. When none is left, the sync gives up on the node.
func Judge(env *node.Env, n *node.Node, sample node.SyncSample) Verdict {
	r := newReading(env, n, sample)
	if r.differs() && owesStart(env, n) {
		rememberRunning(n) // in case the sync does not start it
	}

	if verdict, found := r.exception(); found {
		return verdict
	}

	switch {
	case r.agrees():
		return r.confirm()
	case r.outOfRetries():
		return r.giveUp()
	case r.fails():
		return r.count()
	case r.mayForce():
		return r.correctMachine()
	default:
		return r.correctRecord()
	}
}

// reading is one reading of a machine, with all that is needed to judge it.
type reading struct {
	node.SyncSample

	env       *node.Env
	n         *node.Node
	news      news
	obstacles []protection.Protection // what forbids switching the machine back
}

func newReading(env *node.Env, n *node.Node, sample node.SyncSample) *reading {
	r := &reading{SyncSample: sample, env: env, n: n}
	r.news = takeAnswer(n, sample)
	if r.differs() {
		_, r.obstacles = protection.Check(&env.Facts, n, n.PowerState.Acts(), gate.PowerSync)
	}
	return r
}

// fails reports whether the BMC gave no answer, or one that is neither on nor off.
func (r *reading) fails() bool { return r.Failed || r.State == node.PowerError }

func (r *reading) agrees() bool { return !r.fails() && r.State == r.n.PowerState }

func (r *reading) differs() bool { return !r.fails() && r.State != r.n.PowerState }

// outOfRetries reports whether the sync has tried often enough. A correction that has waited for a firmware write
// still gets its try.
func (r *reading) outOfRetries() bool {
	putOff := r.differs() && r.n.WaitsForWrite()
	return r.n.SyncFails >= r.env.Policy.MaxRetries && !putOff
}

func (r *reading) mayForce() bool {
	return r.env.Policy.ForcePower && r.env.Facts.PowerSync && len(r.obstacles) == 0
}

func (r *reading) confirm() Verdict {
	ResetRetries(r.n)
	forgetExpired(r.env, r.n)
	return Verdict{Action: Confirm}
}

func (r *reading) count() Verdict {
	r.n.SyncFails++
	return Verdict{Action: Count}
}

// giveUp records what the BMC has said, which after a failure is nothing.
func (r *reading) giveUp() Verdict {
	r.lose()

	r.n.SyncFails++
	r.n.PowerState = r.State
	if r.Failed {
		r.n.PowerState = node.PowerUnknown
	}
	return Verdict{Action: GiveUp}
}

// correctMachine asks for a power command. Its retry is counted when it ends, by CorrectionEnded.
func (r *reading) correctMachine() Verdict {
	switch facts := &r.env.Facts; {
	case facts.PowerInvalid != "": // no command can be sent with this driver_info
		return r.count()
	case facts.Unsure: // it is not known yet whether another node has the same machine
		return Verdict{Action: Ignore}
	case r.State == node.PowerOff:
		return r.startAgain()
	default:
		return Verdict{Action: Force}
	}
}

func (r *reading) correctRecord() Verdict {
	if r.AfterGap { // its BMC was away too, so the machine has lost its power and was not shut down
		rememberRunning(r.n)
	}

	r.n.SyncFails++
	r.n.PowerState = r.State
	return Verdict{Action: Follow, Reason: NotForced}
}

// CorrectionEnded counts a power command of the sync as a retry. Only the next reading shows whether it has helped.
func CorrectionEnded(n *node.Node) { n.SyncFails++ }

// ResetRetries gives a node all its retries back.
func ResetRetries(n *node.Node) { n.SyncFails = 0 }

// MayBeStale reports whether a reading must not end a power failure yet. A restarted BMC may at first show a running machine as off.
func MayBeStale(n *node.Node, sample node.RecoverySample) bool {
	ran := n.WantedPower == node.PowerOn && n.PowerState != node.PowerOff
	return ran && sample.NewlyOff
}

// Recover takes the first good reading after the sync has given up. The retries return with the next one that agrees.
func Recover(env *node.Env, n *node.Node, state node.PowerState) Verdict {
	LoggedIn(n)
	verdict := Verdict{Action: Confirm, Suspicion: Seen(&env.Facts, n, state)}
	if state == n.PowerState {
		forgetExpired(env, n)
		return verdict
	}

	verdict.Action = Follow
	verdict.Asked = findOutcome(env, n, state)
	n.PowerState = state
	return verdict
}
