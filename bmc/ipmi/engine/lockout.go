// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"fmt"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/bmc/lockout"
	"ferrite/node"
)

// errRefusedBefore says that the login was refused before this process restarted, or to another conductor.
var errRefusedBefore = fmt.Errorf("%w some time ago, as the node's record says; nobody has changed it since", rmcp.ErrLogin)

// errSpent says that other logins were refused too often to try this one.
var errSpent = errors.New("this BMC has refused other logins a while ago, and one more refusal could lock its accounts")

// errMute pauses the logins as a refusal does, but is not reported as one.
var errMute = errors.New("the BMC does not answer the login (RAKP 1): packets are lost, or it ignores an unknown ipmi_username")

// mayLock reports whether a failure pauses the logins, because a BMC may count the next one towards a lock.
func mayLock(err error) bool {
	return errors.Is(err, rmcp.ErrLogin) || errors.Is(err, errMute) || errors.Is(err, bmc.ErrNewPassword)
}

// refusalIn returns the count that belongs into the report of an error, or nil.
func (r *record) refusalIn(err error) *node.Refusal {
	if errors.Is(err, rmcp.ErrLogin) {
		return r.last
	}
	return nil
}

// refusals is what a record remembers of the refusals of its login.
type refusals struct {
	last   *node.Refusal   // nil = none since a login was accepted
	spent  lockout.Budget  // in shard time
	letIn  int64           // when the login was last accepted (shard time), 0 = not yet
	by     any             // the user request that was refused last, nil = not a user request
	shared *lockout.Shared // only for blades
}

// insist lets a user request retry a refused login, if the policy allows it. Readings stay in back-off.
func (sh *shard) insist(r *record, c *Call) {
	outdated := c.Look && errors.Is(r.cause, bmc.ErrNewPassword)
	mayRetry := !outdated && r.spent.MayRetry(sh.now, c.By, r.by, c.Look)
	if !mayRetry || r.stage == quarantined || !mayLock(r.cause) {
		return
	}
	if r.heldTill > r.restTill {
		r.restTill, r.restCause = r.heldTill, r.cause
	}
	r.heldTill, r.cause = 0, nil
}

// resting returns why a call that no user has asked for may not try a login that was refused too often (S28).
func (sh *shard) resting(r *record, c *Call) error {
	rests := r.sess == nil && r.restTill > sh.now && errors.Is(r.restCause, rmcp.ErrLogin)
	if rests && c.By == nil {
		return r.restCause
	}
	return nil
}

// later adds the retry time, and advice until then, to a refusal.
func (sh *shard) later(r *record, err error) error {
	if !mayLock(err) || errors.Is(err, bmc.ErrNewPassword) {
		return err
	}
	till := r.heldTill
	if till <= sh.now {
		till = r.restTill
	}
	at := time.Now().Add(time.Duration(till - sh.now)).UTC().Add(time.Second)
	return fmt.Errorf("%w. It is tried again from %s on, and at once when somebody gives a power command or changes the node's login", err, at.Format(time.TimeOnly+"Z"))
}

func (sh *shard) policy() lockout.Policy {
	return lockout.Policy{BackOff: sh.cfg.AuthBackOff, Rest: max(sh.cfg.AuthBackOff, sh.cfg.AuthRest)}
}

// refuse notes that the BMC has refused the login now, or age ago as the node's record says. Times counts consecutive refusals.
func (sh *shard) refuse(r *record, err error, last *node.Refusal, age time.Duration) {
	r.last = last
	at := sh.now - int64(age)
	pause := sh.policy().PauseAfter(last, lockout.Ordinary)
	if till := at + int64(min(pause, sh.cfg.AuthBackOff)); till > sh.now {
		r.heldTill, r.cause = till, err
	}
	if till := at + int64(pause); last.Times >= node.MaxRefusals && till > sh.now {
		r.restTill, r.restCause = till, err
	}
	if pause > 0 {
		r.spent.Spend(at, 1)
	}
}

// refusedNow notes that the BMC has just refused the login.
func (sh *shard) refusedNow(r *record, err error) {
	sh.refuse(r, err, sh.policy().Refuse(r.last, time.Now(), lockout.Ordinary), 0)
	if r.by = nil; r.cur != nil {
		r.by = r.cur.By
	}

	r.shared = nil
	if r.by == nil || r.bridge == nil {
		return
	}
	r.shared = &lockout.Shared{}
	for _, c := range []*Call{r.cur, r.mut, r.reads, r.slow} { // these end with the refusal
		for ; c != nil; c = c.next {
			r.shared.Answers(c.via, c.By, 0)
		}
	}
}

// remember adopts the count in a node's record, unless this login has a session, or was accepted or refused later. If the clock was
// set back, a time in the future counts as now.
func (sh *shard) remember(r *record, known *node.Refusal) {
	if known == nil || known.Times < 1 || r.stage == quarantined {
		return
	}
	age := time.Since(known.At)
	acceptedLater := r.letIn != 0 && (age < 0 || r.letIn >= sh.now-int64(age))
	if r.sess != nil || acceptedLater || !known.Follows(r.last) {
		return
	}

	age, r.spent = max(0, age), lockout.Budget{}
	sh.refuse(r, errRefusedBefore, known, age)
	if known.Times == node.MaxRefusals && known.OfStored() { // the other one was AuthBackOff earlier; later ones are hours apart
		r.spent.Spend(sh.now-int64(age), 1)
	}
}

// overspent returns why a reading may not try the login: this BMC's logins were refused too often recently, and this one has not
// succeeded since the first of those refusals. Refusals of logins that are no longer used do not count. Nor do those of logins
// that have never worked, against one that has: they say nothing about it, and any project can cause them (A6).
func (sh *shard) overspent(r *record) error {
	if r.sibling.Load() == nil || r.sess != nil {
		return nil
	}
	newest := r.spent
	sh.mu.Lock()
	for k := range r.siblings() {
		if k.users == 0 && k.has(flagReleased) || k.letIn == 0 && r.letIn != 0 && r.last == nil {
			continue
		}
		newest.Merge(k.spent)
	}
	sh.mu.Unlock()
	if !newest.Spent(sh.now) || r.letIn != 0 && r.letIn+int64(node.RefusalWindow) > newest[0] {
		return nil
	}
	return errSpent
}

// suiteMemory outlasts a change of the password, whose logins then need not find the cipher suite again.
const suiteMemory = 10 * time.Minute

// remembered returns until when an unused record is kept for its refusals, or for a cipher suite that it had to find.
func (r *record) remembered() int64 {
	till := max(r.heldTill, r.restTill)
	if r.has(flagReleased) {
		return till
	}
	if r.suite > 0 && r.lastUse != 0 {
		till = max(till, r.lastUse+int64(suiteMemory))
	}
	return max(till, r.spent[1])
}
