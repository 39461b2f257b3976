// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"fmt"
	"time"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/shared/lockout"
	"ferrite/node"
)

// errRefusedBefore says that the login was refused before this process restarted, or to another conductor.
var errRefusedBefore = fmt.Errorf("%w some time ago, as the node's record says; nobody has changed it since", rmcp.ErrLogin)

// errSpent says that other logins were refused too often to try this one.
var errSpent = errors.New("this BMC has refused other logins a while ago, and one more refusal could lock its accounts")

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
	if !r.spent.MayRetry(sh.now, c.By, r.by, c.Look) || r.stage == quarantined || !errors.Is(r.cause, rmcp.ErrLogin) {
		return
	}
	if r.heldTill > r.restTill {
		r.restTill, r.restCause = r.heldTill, r.cause
	}
	r.heldTill, r.cause = 0, nil
}

// later adds the retry time, and advice until then, to a refusal.
func (sh *shard) later(r *record, err error) error {
	if !errors.Is(err, rmcp.ErrLogin) {
		return err
	}
	at := time.Now().Add(time.Duration(r.heldTill - sh.now)).UTC().Add(time.Second)
	return fmt.Errorf("%w. It is tried again from %s on, and at once when somebody gives a power command or changes the node's login", err, at.Format(time.TimeOnly+"Z"))
}

// refuse notes that the BMC has refused the login now, or age ago as the node's record says. Times counts consecutive refusals.
func (sh *shard) refuse(r *record, err error, last *node.Refusal, age time.Duration) {
	r.last = last
	at := sh.now - int64(age)
	if till := at + int64(sh.cfg.AuthBackOff); till > sh.now {
		r.heldTill, r.cause = till, err
	}
	if till := at + int64(sh.cfg.AuthRest); last.Times > 1 && till > sh.now {
		r.restTill, r.restCause = till, err
	}
	r.spent.Spend(at, 1)
}

// refusedNow notes that the BMC has just refused the login.
func (sh *shard) refusedNow(r *record, err error) {
	policy := lockout.Policy{BackOff: sh.cfg.AuthBackOff, Rest: max(sh.cfg.AuthBackOff, sh.cfg.AuthRest)}
	sh.refuse(r, err, policy.Refuse(r.last, time.Now(), lockout.Ordinary), 0)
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

// remember adopts the refusal in a node's record, unless this process has logged in or was refused later. If the clock was set
// back, a time in the future counts as now.
func (sh *shard) remember(r *record, known *node.Refusal) {
	if known == nil || known.Times < 1 || r.lastUse != 0 || r.stage == quarantined || r.last != nil && !known.At.After(r.last.At) {
		return
	}
	age := max(0, time.Since(known.At))
	sh.refuse(r, errRefusedBefore, known, age)
	if known.Times == lockout.MaxRefusals { // the other one was AuthBackOff earlier; later ones are hours apart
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
	if !newest.Spent(sh.now) || r.letIn != 0 && r.letIn+int64(lockout.Window) > newest[0] {
		return nil
	}
	return errSpent
}

// remembered returns until when an unused record is kept for its refusal history.
func (r *record) remembered() int64 {
	till := max(r.heldTill, r.restTill)
	if !r.has(flagReleased) {
		till = max(till, r.spent[1])
	}
	return till
}
