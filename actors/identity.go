// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"time"

	"ferrite/actors/internal/operation"
	"ferrite/bmc"
	"ferrite/internal/sched/queuetime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// Witness returns what the drivers ask before they send a request to a machine (I2).
func (f *Fleet) Witness() bmc.Witness { return f.witness }

// SSHWitness returns what the drivers ask before they send a password over SSH (S23).
func (f *Fleet) SSHWitness() bmc.SSHWitness { return f.witness.SeeSSH }

// reportMachine hands the answer of an identification to a node's actor. Unlike a sample, it is not dropped while the node commits something else.
func (f *Fleet) reportMachine(uuid string, m node.Msg, done func()) bool {
	return f.post(uuid, nil, &outcome{msg: m, leave: done})
}

// AroundMachine returns the records that the report of a node's agent is compared with (D1). stored is its inventory, and may be nil.
func (f *Fleet) AroundMachine(n *node.Node, stored *inventory.Hardware) inventory.Around {
	at := persistence.AroundMachine(f.cfg.Store, n, stored)
	at.Machines = f.cfg.Machines
	at.AcceptUnknown = f.live.Load().Policy.AcceptUnknown
	return at
}

// learnBeforeCommand identifies a node's machine where the driver could not tell it from another node's (I2, I6).
func (f *Fleet) learnBeforeCommand(n *node.Node, e node.Effect) error {
	mayBeShared := !n.Machine.AskedBMC() && f.cfg.Machines.KnownByOtherProtocol(f.located(n))
	if !mayBeShared && !f.skills.IdentifiesFirst(n, e, f.cfg.Machines.Holders) {
		return nil
	}
	clock := operation.Clock(f.driver(n, "power"), queuetime.Longest)
	ctx, cancel := clock.WithTimeout(f.ctx, time.Minute, context.DeadlineExceeded)
	defer cancel()
	_, err := f.witness.Identify(ctx, n)
	if mayBeShared || n.NeedsAnswer() {
		return err
	}
	return nil
}

func (f *Fleet) needsMAC(n *node.Node) bool { return f.skills.NeedsMAC(n, f.cfg.Machines.Holders) }

// onlyJudged reports whether the one visible change of a node is the verdict on its machine, which a reading may cause itself.
func (f *Fleet) onlyJudged(before, after *node.Node) bool {
	judged := (before.OtherMachine() == nil) != (after.OtherMachine() == nil)
	return judged && after.Outer == before.Outer+1 && f.skills.PlaceOf(before) == f.skills.PlaceOf(after)
}

// logMachine logs when a node's BMC has turned out to have another machine.
func (a *nodeActor) logMachine(before, after *node.Node) {
	if before == nil || !after.Machine.AskedBMC() {
		return
	}
	was, is := before.OtherMachine(), after.OtherMachine()
	switch log := a.f.cfg.Logger; {
	case is != nil && (was == nil || was.Note != is.Note):
		log.Warn("the address of a node's BMC leads to another machine", "node", a.uuid, "name", after.Name, "reason", is.Note)
	case before.Machine.Copy().Conflicts(after.Machine.Identity):
		log.Warn("a node's machine has another identity from now on", "node", a.uuid, "name", after.Name,
			"serial", after.Machine.Serial, "guid", after.Machine.GUID.String())
	}
}
