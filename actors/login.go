// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/actors/internal/operation"
	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// proofTime is how long a BMC may take to accept or refuse a new login.
const proofTime = 5 * time.Second

// proofQueueTime is how long the trial of the present login may wait behind other nodes of its controller.
const proofQueueTime = 30 * time.Second

// slowProofTime is for the trials that follow a failed one, because a BMC may be slow or lose packets.
const slowProofTime = 25 * time.Second

// driverProofTime is proofTime for a new driver, which first has to connect and to find the machine.
const driverProofTime = 20 * time.Second

// errProofTime is the error when the time of a trial expires.
var errProofTime = errors.New("no success in time")

// errNotTried stands for a login that was left out.
var errNotTried = errors.New("it was not tried, because one more refusal could lock the account")

// trial is the test of a changed login, which adds to the account's count like any other (S28).
type trial struct {
	f            *Fleet
	old, changed *node.Node
	count        *node.Refusal // as it stands for the old login
	newRefused   bool
}

// note counts the answer to a login. ofNew says that it was the changed one.
func (t *trial) note(err error, ofNew bool) error {
	switch {
	case err == nil:
		t.count = nil
	case bmc.JustRefused(err):
		t.count, t.newRefused = t.count.Add(t.f.cfg.Clock(), ofNew), t.newRefused || ofNew
	}
	return err
}

// left returns the count as it stands once the changed login is stored.
func (t *trial) left() *node.LoginTrial {
	if t.count == nil || !t.newRefused {
		return &node.LoginTrial{Refused: t.count.Lifted()}
	}
	count := *t.count
	count.OfOther = false
	return &node.LoginTrial{Refused: &count}
}

// proved ends the trial of a new login.
type proved struct{ c *call }

// newLogin reports whether a PATCH would replace a login that is in use, or the driver that uses it. Nothing is tried before the first
// login was verified, and no driver in maintenance.
func (a *nodeActor) newLogin(q *call, m node.UpdateNode, changed *node.Node) bool {
	if q.proven || a.n.ProvisionState == node.Enroll {
		return false
	}
	if m.SwitchesDriver {
		d := a.f.driver(changed, "power")
		return !a.n.Maintenance && d != nil && d.Identifier != nil
	}

	d := a.f.driver(a.n, "power")
	canTry := d != nil && d.NewLogin != nil && d.Password != nil
	return canTry && a.n.Driver == changed.Driver && d.NewLogin(a.n, changed)
}

// prove tries the new login before the old one is dropped (L3), and hands the PATCH back with the verdict.
func (a *nodeActor) prove(c actor.Context, q *call, m node.UpdateNode, changed *node.Node) {
	f, self, t := a.f, c.Self(), &trial{f: a.f, old: a.n, changed: changed, count: a.n.Refused}
	if !f.running.begin() {
		q.answer(nil, errDraining(q.msg, a.uuid))
		return
	}
	q.proven = true
	a.requests.reading = q
	go func() {
		defer f.running.end()
		if m.SwitchesDriver {
			m.VetoKind, m.Veto = t.vetoOfDriver()
		} else {
			m.VetoKind, m.Veto = t.vetoOfLogin()
		}
		m.Trial = t.left()
		q.msg = m
		f.system.Root.Send(self, &proved{q})
		if m.Veto != "" {
			f.countRefusal(t.old, t.count)
		}
	}()
}

// vetoOfDriver refuses a new driver that cannot read the BMC. Which machine it finds there is judged after the change (I2).
func (t *trial) vetoOfDriver() (node.Kind, string) {
	f, changed := t.f, t.changed
	defer f.catch(new(error), "the trial of a driver failed in our own code", "node", changed.UUID)
	ctx, cancel := context.WithTimeout(bmc.Insist(f.ctx), driverProofTime)
	defer cancel()

	_, err := f.driver(changed, "power").Identifier.ReadIdentity(ctx, changed)
	if t.note(err, true) == nil {
		return "", ""
	}
	return node.Invalid, fmt.Sprintf("Driver %s cannot read the BMC, so nothing was changed (%v). Repeat the change with the address, login or "+
		"other driver_info that it needs, or set maintenance to store it without trying it.", changed.Driver, err)
}

// vetoOfLogin refuses a login that fails, unless the old one is known to fail too, or the BMC is dead.
func (t *trial) vetoOfLogin() (node.Kind, string) {
	switch oldWorks, err := t.compareLogins(t.f.driver(t.old, "power")); {
	case err == nil:
		return "", ""
	case !oldWorks, untried(err), !bmc.Denied(err):
		return node.Conflict, fmt.Sprintf("Whether the new login is better than the present one could not be found out, so nothing was changed (%v). "+
			"Try again in a minute. In maintenance, a login is stored unless the present one is seen to work.", err)
	default:
		return node.Invalid, fmt.Sprintf("The BMC refuses the new login, and the present one still works: nothing was changed (%v). "+
			"Change the BMC first.", err)
	}
}

// untried reports whether a live BMC could not be tried: it is out of session slots, which wrong passwords alone can cause, or it is
// busy or in backoff.
func untried(err error) bool {
	var b *bmc.Error
	return errors.Is(err, bmc.ErrNoSlot) || errors.Is(err, bmc.ErrBusy) || errors.As(err, &b) && b.Unasked
}

// compareLogins returns why the changed login must not be stored. In maintenance, only an old login that works refuses anything, so
// that a BMC which is out of order holds up no repair.
func (t *trial) compareLogins(d *bmc.Driver) (oldWorks bool, _ error) {
	defer t.f.catch(new(error), "the trial of a login failed in our own code", "node", t.old.UUID) // a panic refuses nothing
	inMaintenance := t.old.Maintenance
	err := t.tryNew(d, proofTime)
	if err == nil || untried(err) && !inMaintenance {
		return false, err
	}
	if t.old.Refused.OfStored() { // there is nothing to lose
		return false, nil
	}

	unanswered := !untried(err) && !bmc.Denied(err)
	switch oldErr := t.tryOld(d); {
	case oldErr == nil && unanswered:
		return true, t.tryNew(d, slowProofTime)
	case oldErr == nil:
		return true, err
	case bmc.Denied(oldErr), inMaintenance, unanswered && !t.answersPing(d):
		return false, nil
	default:
		return false, fmt.Errorf("%w; the present login: %w", err, oldErr)
	}
}

// tryNew always gets its try: somebody may have changed the BMC just now.
func (t *trial) tryNew(d *bmc.Driver, limit time.Duration) error {
	ctx, cancel := context.WithTimeoutCause(bmc.Insist(t.f.ctx), limit, errProofTime)
	defer cancel()
	_, err := d.Power.PowerState(ctx, t.changed)
	return t.note(err, true)
}

// tryOld logs in anew. An open session would prove nothing, and would leave the refusal in the BMC's own count.
func (t *trial) tryOld(d *bmc.Driver) error {
	if t.count.Spent(t.f.cfg.Clock()) {
		return errNotTried
	}
	limit := slowProofTime
	if t.old.HasHold(node.HoldPower) { // the power sync has given that login time enough
		limit = proofTime
	}
	ctx, cancel := operation.Clock(d, proofQueueTime).WithTimeout(bmc.Insist(t.f.ctx), limit, errProofTime)
	defer cancel()

	err := d.Password.LogIn(ctx, t.old)
	if bmc.ContactOf(err) == health.DemandsPassword {
		err = nil
	}
	return t.note(err, false)
}

// answersPing tells a dead BMC from lost packets.
func (t *trial) answersPing(d *bmc.Driver) bool {
	ctx, cancel := context.WithTimeout(t.f.ctx, proofTime)
	defer cancel()
	return d.Ping != nil && d.Ping(ctx, t.old) == nil
}
