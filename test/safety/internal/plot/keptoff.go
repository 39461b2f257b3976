// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/test/safety/internal/advice"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
)

// This file has the moves around an emergency stop (H8). A stop refuses most other work, so only some stories get them.

var stopKinds = []kind{
	{"stop", 6, true, anyRack, (*user).stopAndGoOn},
	{"stop a start", 3, true, anyRack, (*user).stopStart},
	{"stop a flow", 4, true, anyRack, func(u *user) { u.enterFlow(); u.stopAndGoOn() }},
	{"stop after a trip", 2, true, anyRack, func(u *user) { u.pressButton(); u.stopAndGoOn() }},
	{"restore one stop", 3, true, anyRack, (*user).restoreAny},
	{"restore all stops", 5, true, anyRack, (*user).restoreAll},
	{"await the stop", 1, true, anyRack, (*user).awaitStop},
	{"shut down with a limit", 3, true, anyRack, (*user).shutDownWithLimit},
	{"busy BMC", 2, true, anyRack, (*user).occupyBMC},
	{"deaf system", 2, true, anyRack, (*user).deafenSystem},
}

const mostStopMoves = 6

// addStops has random numbers of its own, so that a seed keeps its other moves.
func (s *Story) addStops(seed uint64) {
	dice := rand.New(rand.NewPCG(seed, 1))
	if s.Rack.Unattended || !oneIn(dice, 3) {
		return
	}
	lots := s.drawLots(dice, stopKinds)
	for range 1 + dice.IntN(mostStopMoves) {
		s.Moves = slices.Insert(s.Moves, dice.IntN(len(s.Moves)+1), s.drawMove(dice, lots))
	}
}

// WithoutStops returns the story without the moves around an emergency stop.
func (s Story) WithoutStops() Story {
	s.Moves = slices.DeleteFunc(slices.Clone(s.Moves), func(m Move) bool {
		return slices.ContainsFunc(stopKinds, func(k kind) bool { return k.name == m.Kind })
	})
	return s
}

var (
	people = []string{"ada", "bob", "cleo"}
	limits = []time.Duration{2 * time.Second, 20 * time.Second, 2 * time.Minute}
)

// askAsPerson sends a stop or a restore, of which a job sends one in three.
func (u *user) askAsPerson(r timeline.Request, m node.Msg) bool {
	meta := node.Meta{By: pick(u.dice, people...), RequestID: fmt.Sprint("req-", u.dice.Uint32())}
	r.Text = fmt.Sprintf("%s %q, by %s", r.Text, r.Reason, meta.By)
	if oneIn(u.dice, 3) {
		meta.Ticket, meta.Batch = node.Ticket{ID: "job", Rev: 1}, true
		r.Text += "'s job"
	}
	r.Node, r.By, r.Shown = u.UUID, meta.By, shown(u.record())
	return u.try(r, func() error { return u.play.site.Send(u.Node, meta, m) })
}

func (u *user) stop() {
	m := node.KeepOff{Reason: pick(u.dice, timeline.StopReasons...), Soft: oneIn(u.dice, 2)}
	r := timeline.Request{Text: "keep off", Intent: timeline.KeepsOff | timeline.Interrupts, Reason: m.Reason}
	if m.Soft {
		m.ForceAfter = pick(u.dice, append(limits, 0)...)
		r.Text = fmt.Sprintf("shut down within %s, and keep off", m.ForceAfter)
	}
	if u.askAsPerson(r, m) {
		u.play.hasStops = true
	} else {
		u.play.site.Fail(u.Node, fmt.Errorf("P15: a stop is refused: %w", u.refusal))
	}
}

// stopAndGoOn makes what may follow a stop come much sooner than separate moves would.
func (u *user) stopAndGoOn() {
	u.stop()
	switchOff, undeploy := func() { u.switchTo(pick(u.dice, node.PowerOff, node.SoftPowerOff)) }, func() { u.provision("deleted") }
	for range u.dice.IntN(4) {
		u.pause()
		pick(u.dice, u.stop, u.stop, switchOff, undeploy, u.restoreAny, u.meddle, u.beginMaintenance, u.failBMC, u.takeOver, u.awaitStop)()
	}
	if oneIn(u.dice, 2) {
		u.pause()
		u.restoreAll()
	}
}

func (u *user) pause() {
	u.play.wait(pick(u.dice, 0, 1, atRest, atRest), pick(u.dice, 0, 700*time.Millisecond, 3*time.Second, time.Minute))
	u.play.look()
}

func (u *user) stopStart() {
	pick(u.dice, u.occupyBMC, u.occupyBMC, u.failBMC, func() {})()
	u.switchTo(pick(u.dice, node.PowerOn, node.PowerOn, node.Rebooting, node.SoftRebooting))
	u.play.wait(u.dice.IntN(2), pick(u.dice, 0, 700*time.Millisecond, 3*time.Second))
	u.stopAndGoOn()
}

func (u *user) restoreAny() {
	u.restore(pick(u.dice, "", pick(u.dice, timeline.StopReasons...)))
}

func (u *user) restore(reason string) bool {
	return u.askAsPerson(timeline.Request{Text: "restore", Intent: timeline.Restores, Reason: reason}, node.RestorePower{Reason: reason})
}

// endReason restores until nobody's stop has the reason any more.
func (u *user) endReason(reason string) (accepted bool) {
	accepted = u.restore(reason)
	for more := len(people); more > 0 && accepted && reason != "" && u.HasStop(reason); more-- {
		accepted = u.restore(reason)
	}
	return accepted
}

// restoreAll ends each stop, and looks at the machine. It repeats the restore only if that was refused, or a fault may have hit its start.
func (u *user) restoreAll() {
	sound := u.Machine.Faults == model.Faults{} && u.play.site.Garble == nil && u.KeptOff != nil && u.play.inOrder()
	for _, k := range u.dice.Perm(len(timeline.StopReasons)) {
		sound = u.endReason(timeline.StopReasons[k]) && sound
	}
	if oneIn(u.dice, 3) { // other moves meet the start
		return
	}
	if !sound {
		u.calm()
		for _, reason := range slices.Concat(timeline.StopReasons, []string{""}) {
			u.endReason(reason)
		}
	}
	u.settle()
}

// awaitStop gives the machine time to go off. After doubt or a rewind, the node asks for the stop to be repeated.
func (u *user) awaitStop() {
	if u.KeptOff == nil {
		return
	}
	if u.play.site.Trust.Doubted > 0 || u.play.rewound {
		u.stop()
	}
	u.settle()
}

// calm ends the machine's faults, and waits for all that they have put off.
func (u *user) calm() {
	u.Machine.Faults = model.Faults{}
	u.liftDoubt()
	u.play.calmDown()
}

func (u *user) settle() {
	u.calm()
	if u.play.inOrder() {
		u.play.world.Log(u.Machine, timeline.Settled{Record: shown(u.record())})
		u.play.site.Reached["settled"]++
	}
}

// inOrder reports whether each node has its own machine. Another node's wrong address makes the two look like one machine's.
func (p *play) inOrder() bool { return !slices.ContainsFunc(p.users, (*user).needsCorrection) }

// endStops lets the laws see the stops that still stand, and then restores their machines. A parent comes before its child.
func (p *play) endStops() {
	if !p.hasStops || p.site.Failure != nil {
		return
	}
	for _, u := range p.users {
		u.awaitStop()
	}
	for _, u := range p.users {
		for try := 0; try == 0 || try < 3 && u.KeptOff != nil; try++ {
			for _, reason := range slices.Concat(timeline.StopReasons, []string{""}) {
				u.endReason(reason)
			}
			u.settle()
		}
		if u.KeptOff != nil {
			p.site.Fail(u.Node, fmt.Errorf("H8: no restore ends the stop: %w", u.refusal))
		}
	}
	p.correctInRounds()
}

func isBarred(refusal error) bool {
	e, typed := errors.AsType[*node.Error](refusal)
	return typed && e.Code == errcode.KeptOff && !advice.NamesFurtherObstacles(e.Text)
}

func (u *user) shutDownWithLimit() {
	pick(u.dice, u.deafenSystem, func() {})()
	m := node.SetPower{Target: node.SoftPowerOff, ForceAfter: pick(u.dice, limits...)}
	u.ask(timeline.Request{Text: "shut down within " + m.ForceAfter.String(), Intent: timeline.IntentOfPower(string(m.Target))}, m)
}

func (u *user) occupyBMC() {
	f := &u.Machine.Faults
	f.Busy, f.WhileBusy = 1+u.dice.IntN(8), pick(u.dice, model.Refused, model.Lost)
	u.fault("BMC", fmt.Sprintf("%s the next %d power commands", f.WhileBusy, f.Busy))
}

func (u *user) deafenSystem() {
	u.Machine.Faults.IgnoresButton = true
	u.fault("system", "ignores the next request to shut down")
}
