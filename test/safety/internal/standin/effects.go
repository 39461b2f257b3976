// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"time"

	"ferrite/node"
	"ferrite/node/protection"
	"ferrite/test/safety/internal/model"
)

// latency is the time that a command, and then its answer, is on its way. Crashes fall into both.
const latency = 500 * time.Millisecond

// job is an effect under way.
type job struct {
	node.Effect
	site   *Site
	owner  node.Owner
	of     *Node
	record *node.Node // as it was committed with the effect
	done   node.Done
	own    *node.AgentSeen // what the record learns from the agent
	edit   func(*Record)   // what the outcome changes beside the node; nil = nothing

	verified model.Board // that a verification has read

	outlasts time.Duration // the time of the world until which the opposite power command may land
	held     bool          // the BMC has put the last power command off
	retries  int           // of a command that a busy BMC has turned away
	busyAs   model.Fault   // how it has last done so
}

func (s *Site) run(n *Node, e node.Effect) {
	j := &job{Effect: e, site: s, owner: s.self, of: n, record: n.Node, done: e.Done()}
	wait := e.Hold
	if node.Commands(e) {
		wait = max(wait, n.quietAt-s.world.Now())
	}
	if e.EndsEarly {
		j.after(latency, func() { j.endEarly(wait - latency) })
		return
	}
	j.after(wait, j.begin)
}

// endEarly ends a job whose machine has reached its target. Any other begins after the rest of its wait (S11).
func (j *job) endEarly(rest time.Duration) {
	if !j.permitted() {
		return
	}

	state, _ := j.read()
	reached := state == j.Want && len(j.relatives(j.Want)) == 0
	if reached && j.identified() && j.admitted(j.site.Trust) {
		j.done.State = state
		j.done.Already = true
		j.report()
		return
	}
	j.done = j.Done()
	j.after(rest, j.begin)
}

// after goes on with the job later, unless its conductor has ended by then.
func (j *job) after(wait time.Duration, do func()) {
	j.site.world.After(wait, func() {
		if j.site.self == j.owner {
			do()
		}
	})
}

// permitted reports whether the record still has the job's operation, as a permit demands (S10).
func (j *job) permitted() bool {
	n := j.of.Node
	return n != nil && n.Intent != nil && n.Intent.ID == j.Op && n.Intent.Count == j.Count
}

// begin looks at the machine and asks the gate, in the order of an actor.
func (j *job) begin() {
	if !node.Commands(j.Effect) {
		j.watch()
		return
	}
	if !j.permitted() {
		return
	}
	if j.record.LooksFirst(j.Effect) {
		j.done.Sight = j.look(true)
		j.done.NotBegun = j.record.Objection(*j.done.Sight).Why != ""
	}
	if j.done.NotBegun || !j.identified() || !j.admitted(j.site.Trust) {
		j.report()
		return
	}
	j.switchRelatives(func() { j.after(latency+j.startDelay(), j.command) })
}

// admitted asks the gate, and notes a refusal in the outcome.
func (j *job) admitted(trust node.Trust) bool {
	facts := j.site.facts(j.of)
	facts.Trust = trust
	_, obstacles := protection.Admit(&facts, j.withKeptOff(j.record.WithMachineOf(j.of.Node)), j.Effect)
	switch {
	case protection.HeldByDoubt(obstacles):
		j.done.NotBegun = true
	case len(obstacles) > 0:
		j.refuse(protection.Describe(j.record, obstacles))
	}
	return len(obstacles) == 0
}

// withKeptOff adds the stops that have been committed beside the job's operation.
func (j *job) withKeptOff(n *node.Node) *node.Node {
	if now := j.of.Node; now != nil && now.KeptOff != nil {
		n = n.Clone()
		n.KeptOff, n.StoredHolds = now.KeptOff, now.StoredHolds
	}
	return n
}

// refuse notes why nothing was sent.
func (j *job) refuse(why string) {
	if j.Kind == node.DrivePower {
		j.done.ReadErr = why
		return
	}
	j.done.Err, j.done.Lasting = why, true
}

// command asks the gate again, because other nodes may have changed meanwhile. Doubt breaks no effect off.
func (j *job) command() {
	switch {
	case !j.permitted():
	case !j.admitted(node.Trust{}):
		j.report()
	case j.Kind == node.DrivePower:
		j.drivePower()
	case j.Step.OnChildren:
		j.runOnChildren(j.children())
	default:
		j.declared(j.perform)
		j.report()
	}
}

// declared runs what touches the machine, and fails if that does more than the effect has declared (G1).
func (j *job) declared(touch func()) {
	w := j.site.world
	w.Did = 0
	touch()
	if more := w.Did &^ j.Acts.Declared(); more != 0 {
		j.site.Fail(j.of, fmt.Errorf("G1: phase %q has not declared that it would %s", j.Phase, more))
	}
}

func (j *job) perform() {
	switch j.Kind {
	case node.RunStep:
		j.runStep()
	case node.SetBoot:
		j.onBMC(func(m *model.Machine) { m.SetBootDevice(j.Device, j.Persist) })
	case node.SendNMI, node.SendRaw:
		j.onBMC((*model.Machine).Crash)
	case node.ResetBMC:
		j.onBMC((*model.Machine).RestartBMC)
	default:
		j.onBMC(func(*model.Machine) {})
	}
}

// onBMC sends a command to the BMC, and reports whether it has succeeded.
func (j *job) onBMC(do func(*model.Machine)) bool {
	m, err := j.site.reach(j.of, j.record)
	if err != nil {
		j.done.Err, j.done.Cause = err.Error(), node.Conflict
		return false
	}
	return j.through(m.NextCommand(), func() {
		j.site.noteAct(j.of, m, "a command")
		do(m)
		j.site.checkProof(j.of, m)
	})
}

func (j *job) through(fault model.Fault, do func()) bool {
	if fault.Arrives() {
		do()
	}
	switch {
	case fault.Silent():
		j.done.Err, j.done.Unknown = "no answer", true
	case fault == model.Refused:
		j.done.Err = "refused"
	}
	return fault == model.Sound
}

// watch does an effect that sends no command.
func (j *job) watch() {
	switch j.Kind {
	case node.Verify:
		j.verify()
	case node.FollowStep:
		j.followStep()
	case node.AwaitOff:
		j.after(j.Timeout, func() {
			j.done.State, _ = j.read()
			j.report()
		})
		return
	default:
	}
	if j.record.LooksAfter(j.done) {
		j.done.Sight = j.look(false)
	}
	j.report()
}

// verify reads the power and the nameplate, and the identity of a machine that the record does not know.
func (j *job) verify() {
	j.done.State, j.done.ReadErr = j.read()
	if j.done.ReadErr != "" {
		return
	}
	board := j.site.addressed(j.of, j.record).Board
	j.verified = board
	if !j.record.Machine.AskedBMC() {
		j.done.Machine = new(identityOf(board))
	}
	j.done.Learned = &node.Learned{Nameplate: &node.Nameplate{Serial: board.Serial}}
	j.edit = func(r *Record) { r.plate = board.Serial }
}

func (j *job) look(asksAgent bool) *node.Sight {
	v := &node.Sight{Agent: asksAgent && j.agent() != nil}
	asksBMC := !v.Agent || j.record.Check.NewAgent
	if !asksBMC {
		return v
	}
	if state, failure := j.read(); failure == "" {
		v.Power, v.BootsDisk = state, j.site.addressed(j.of, j.record).BootsDisk()
	}
	return v
}

func (j *job) report() {
	s := j.site
	s.world.After(latency, func() {
		if s.self != j.owner {
			s.checkIgnored(j.of, j.owner, j.done)
			return
		}
		if garble := s.Garble; garble != nil {
			s.Garble, j.of.ledger.Dirty = nil, true
			garble(j.Effect, &j.done)
		}
		erased := j.Step.Step == model.EraseStep && j.done.Err == "" && j.done.Task == "" && !j.done.NotBegun
		j.of.ledger.Wiped = j.of.ledger.Wiped || erased
		d, _ := s.send(j.of, node.Meta{}, j.done, j.edit) // the ledger fails a refusal
		verified := d.Node != nil && j.done.Machine != nil
		if verified && !j.of.hasMetMachine() && !j.of.WrongMachine() {
			s.meet(j.of, j.verified, s.addressed(j.of, j.record) == j.of.Machine)
		}
		if d.Node != nil && s.Thorough {
			s.checkIgnored(j.of, j.owner, j.done)
		}
	})
}
