// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/lockout"
	"ferrite/node"
)

var (
	errRecorded = fmt.Errorf("%w earlier, according to the node's record", bmc.ErrLogin)
	errSiblings = errors.New("the BMC has refused other logins lately, and one more refusal could lock its accounts")
)

// refusal is the last refused login of a client.
type refusal struct {
	*node.Refusal
	request any // Caller.Request of that try
	cause   error
	kind    lockout.Kind
	shared  *lockout.Shared
}

// budget counts all refusals in a row as if they had happened with the last one.
func (r *refusal) budget() (b lockout.Budget) {
	b.Spend(r.At.UnixNano(), r.Times)
	return b
}

func (c *Client) policy() lockout.Policy {
	return lockout.Policy{BackOff: c.e.cfg.AuthBackOff, Rest: c.e.cfg.AuthRest}
}

// loginError is a login that was refused, or was not tried because of earlier refusals.
type loginError struct {
	error
	refusal *node.Refusal
	unasked bool
}

// Unwrap returns the cause.
func (e *loginError) Unwrap() error { return e.error }

func (c *Client) refuse(by Caller, cause error, kind lockout.Kind) error {
	r := c.countRefusal(by, cause, kind)
	c.e.cfg.Logger.Warn("a BMC has refused the login: its readings are suspended", "bmc", c.place.String(), "refusals", r.Times, "until", r.Until)
	return c.refusalError(r, false)
}

func (c *Client) countRefusal(by Caller, cause error, kind lockout.Kind) *refusal {
	if by.Restart {
		kind = lockout.Restarting
	}
	last := cmp.Or(c.refusal.Load(), &refusal{}).Refusal
	r := &refusal{c.policy().Refuse(last, time.Now(), kind), by.Request, fmt.Errorf("%w; %w", cause, bmc.ErrLogin), kind, nil}
	if by.Request != nil {
		r.shared = &lockout.Shared{}
		r.shared.Answers(by.System, by.Request, 0)
	}
	c.refusal.Store(r)
	return r
}

func (c *Client) nextTry(r *refusal) time.Time {
	return r.At.Add(c.policy().PauseAfter(r.Refusal, r.kind))
}

func (c *Client) refusalError(r *refusal, unasked bool) error {
	err := fmt.Errorf("%w. It is tried again at %s, or at once for a power command or a changed login", r.cause, c.nextTry(r).UTC().Format(time.TimeOnly+"Z"))
	return &loginError{err, r.Refusal, unasked}
}

// Retire precedes a change of the client's password. Readings that have begun before must not go on to log in with it.
func (c *Client) Retire() { c.retiredAt.Store(time.Now().UnixNano()) }

func (c *Client) isRetiredFor(by Caller) bool {
	at, onlyReads := c.retiredAt.Load(), by.Request == nil || by.Query
	return at != 0 && onlyReads && time.Since(time.Unix(0, at)) < c.e.cfg.AuthBackOff
}

// remember adopts the count in a node's record, unless this login was accepted or refused later.
func (c *Client) remember(known *node.Refusal) {
	if known == nil {
		return
	}
	own, accepted := c.refusal.Load(), c.acceptedAt.Load()
	acceptedLater := accepted != 0 && (accepted >= known.At.UnixNano() || known.At.After(time.Now())) // another conductor's clock may be ahead
	if !acceptedLater && (own == nil || known.Follows(own.Refusal)) {
		c.refusal.CompareAndSwap(own, &refusal{Refusal: known, cause: errRecorded})
	}
}

// mayConnect returns why the account's refusals forbid a try now.
func (c *Client) mayConnect(by Caller) error {
	c.remember(by.Refused)
	r := c.refusal.Load()
	if r == nil || time.Now().After(c.nextTry(r)) {
		return nil
	}
	if by.Request != r.request && r.shared.Answers(by.System, by.Request, time.Since(r.At)) {
		return c.refusalError(r, false)
	}
	if b := r.budget(); !b.MayRetry(time.Now().UnixNano(), by.Request, r.request, by.Query) {
		return c.refusalError(r, true)
	}
	return nil
}

// mayLogin also counts the refusals of the BMC's other logins that are in use. The caller holds host.login.
func (c *Client) mayLogin(by Caller) error {
	if err := c.mayConnect(by); err != nil || by.Request != nil || c.acceptedAt.Load() != 0 {
		return err
	}
	recent, others := c.recentRefusals()
	if others && recent.Spent(time.Now().UnixNano()) {
		return &loginError{error: errSiblings, unasked: true}
	}
	return nil
}

// recentRefusals returns the BMC's budget, and whether other logins than the client's have spent of it.
func (c *Client) recentRefusals() (recent lockout.Budget, others bool) {
	c.e.mu.Lock()
	defer c.e.mu.Unlock()
	for _, o := range c.host.clients {
		for _, r := range []*refusal{o.refusal.Load(), o.sideRefusal.Load()} {
			if r != nil && o.users > 0 && time.Since(r.At) < node.RefusalWindow {
				recent.Merge(r.budget())
				others = others || o != c
			}
		}
	}
	return recent, others
}
