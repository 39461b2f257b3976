// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"context"
	"slices"

	"ferrite/actors/internal/operation"
	"ferrite/node"
	"ferrite/node/rules"
)

// giveWay lets the node's actor cancel a wait of the open operation, until stop is called.
func (f *Fleet) giveWay(n *node.Node, cancel context.CancelFunc) (stop func()) {
	f.givingWay.Store(n.Intent.ID, cancel)
	f.WakeLine(n.UUID) // a request may be waiting already
	return func() { f.givingWay.Delete(n.Intent.ID) }
}

// endWait cancels such a wait, if there is one.
func (f *Fleet) endWait(n *node.Node) {
	if cancel, ok := f.givingWay.Load(n.Intent.ID); ok {
		cancel.(context.CancelFunc)()
	}
}

// replaceable is an effect under way that another operation may end: a power change or a reading.
type replaceable struct {
	change *operation.Op // nil for a reading
	cancel context.CancelFunc
}

// onlyPressed returns Facts.Pressed.
func (f *Fleet) onlyPressed(n *node.Node) bool {
	if n.Intent == nil {
		return false
	}
	stored, _ := f.switching.Load(n.Intent.ID)
	effect, _ := stored.(replaceable)
	return effect.change != nil && effect.change.OnlyPressed()
}

// beginPowerChange returns what performs such an effect, until end is called. It stops reading the machine when another operation has
// replaced its own.
func (f *Fleet) beginPowerChange(n *node.Node, e *node.Effect) (_ *operation.Op, end func()) {
	f.observe(n, e)
	op := f.operate(n, *e)
	ctx, end := f.untilReplaced(f.ctx, e.Op, op)
	return op.Until(ctx), end
}

// untilReplaced returns a context that also ends when another operation takes the place of one, until end is called.
func (f *Fleet) untilReplaced(ctx context.Context, id string, change *operation.Op) (_ context.Context, end func()) {
	ctx, cancel := context.WithCancel(ctx)
	f.switching.Store(id, replaceable{change, cancel})
	return ctx, func() {
		f.switching.Delete(id)
		cancel()
	}
}

// endReplaced ends that for the operation of a record, if the next record lacks it.
func (f *Fleet) endReplaced(old, next *node.Node) {
	if old == nil || old.Intent == nil {
		return
	}
	goesOn := next.Intent != nil && next.Intent.ID == old.Intent.ID
	if effect, ok := f.switching.Load(old.Intent.ID); ok && !goesOn {
		effect.(replaceable).cancel()
	}
}

// tendStartup ends a power action's extra wait, for a slow start or for a late command, when a request overrules it. A flow keeps its time.
func (a *nodeActor) tendStartup() {
	switches := a.n != nil && a.n.Intent != nil && a.n.Intent.IsPowerAction()
	if switches && slices.ContainsFunc(a.requests.parked, a.overrules) {
		a.f.endWait(a.n)
	}
}

// tendRepair ends a clean-up's wait for a silent BMC when maintenance or a change of the node waits.
func (a *nodeActor) tendRepair() {
	repairs := func(q *call) bool {
		switch q.msg.(type) {
		case node.SetMaintenance, node.UpdateNode:
			return true
		}
		return false
	}
	cleansUp := a.n != nil && a.n.Intent != nil && a.n.Intent.Cleanup
	if !cleansUp || !slices.ContainsFunc(a.requests.parked, repairs) {
		return
	}
	if i := a.n.Intent; cmp.Or(i.Switches(), i.Target) == node.PowerOff {
		a.f.endWait(a.n)
	}
}

// tendPassword ends the wait for a new password when a power-off waits.
func (a *nodeActor) tendPassword() {
	switchesOff := func(q *call) bool {
		m, ok := q.msg.(node.SetPower)
		return ok && m.Target.Final() == node.PowerOff
	}
	mayYield := a.n != nil && a.commit == nil && a.n.Quarantined == "" && rules.PasswordMayYield(a.n)
	if mayYield && (a.n.KeptOff.Pending() || slices.ContainsFunc(a.requests.parked, switchesOff)) {
		a.f.post(a.uuid, a.seat, &outcome{msg: node.YieldPassword{}})
	}
}

// overrules reports whether a request is a power request, and not a power-on behind another start.
func (a *nodeActor) overrules(q *call) bool {
	m, ok := q.msg.(node.SetPower)
	return ok && (m.Target != node.PowerOn || a.n.TargetPowerState == node.PowerOff)
}
