// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"fmt"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

// Many BMCs lock an account at the third refused login, and some count all users together.
const (
	maxRefusals = 2
	refusalSpan = time.Hour
	briefPart   = 10 // of Config.AuthBackOff: the pause after a brief refusal
)

var (
	errRecorded = fmt.Errorf("%w earlier, according to the node's record", bmc.ErrLogin)
	errSiblings = errors.New("the BMC has refused other logins lately, and one more refusal could lock its accounts")
)

// refusal is the last refused login of a client.
type refusal struct {
	node.Refusal
	request any // Caller.Request of that try
	cause   error
	brief   bool // one request was rejected under a password that had worked, which some BMCs do now and then
	restart bool // Caller.Restart of that try
}

// loginError is a login that was refused, or was not tried because of earlier refusals.
type loginError struct {
	error
	refusal *node.Refusal
	unasked bool
}

// Unwrap returns the cause.
func (e *loginError) Unwrap() error { return e.error }

func (c *Client) refuse(by Caller, cause error, brief bool) error {
	r := c.countRefusal(by, cause, brief)
	c.e.cfg.Logger.Warn("a BMC has refused the login: its readings are suspended", "bmc", c.place.String(), "refusals", r.Times, "until", r.Until)
	return c.refusalError(r, false)
}

func (c *Client) countRefusal(by Caller, cause error, brief bool) *refusal {
	r := &refusal{node.Refusal{At: time.Now().UTC(), Times: 1}, by.Request, fmt.Errorf("%w; %w", cause, bmc.ErrLogin), brief || by.Restart, by.Restart}
	if last := c.refusal.Load(); last != nil {
		r.Times += last.Times
	}
	r.Until = c.nextTry(r)
	c.refusal.Store(r)
	return r
}

func (c *Client) nextTry(r *refusal) time.Time {
	switch {
	case r.Times >= maxRefusals && r.restart: // hours would outlast the update that is waited for
		return r.At.Add(bmc.Backoff(c.e.cfg.AuthBackOff, c.e.cfg.AuthRest, r.Times-1))
	case r.Times >= maxRefusals:
		return r.At.Add(c.e.cfg.AuthRest)
	case r.brief:
		return r.At.Add(c.e.cfg.AuthBackOff / briefPart)
	default:
		return r.At.Add(c.e.cfg.AuthBackOff)
	}
}

func (c *Client) refusalError(r *refusal, unasked bool) error {
	err := fmt.Errorf("%w. It is tried again at %s, or at once for a power command or a changed login", r.cause, c.nextTry(r).UTC().Format(time.TimeOnly+"Z"))
	return &loginError{err, &r.Refusal, unasked}
}

// mayConnect returns why the client's own refusals forbid a try now. The node's record counts until this process has its own result.
func (c *Client) mayConnect(by Caller) error {
	if by.Refused != nil && !c.loggedIn.Load() {
		c.refusal.CompareAndSwap(nil, &refusal{Refusal: *by.Refused, cause: errRecorded})
	}
	r := c.refusal.Load()
	if r == nil || time.Now().After(c.nextTry(r)) {
		return nil
	}
	spent := r.Times >= maxRefusals && time.Since(r.At) < refusalSpan
	if by.Request == nil || by.Request == r.request || by.Query && spent {
		return c.refusalError(r, true)
	}
	return nil
}

// mayLogin also counts the refusals of the BMC's other logins that are in use. The caller holds host.login.
func (c *Client) mayLogin(by Caller) error {
	if err := c.mayConnect(by); err != nil || by.Request != nil || c.auth.accepted {
		return err
	}
	c.e.mu.Lock()
	defer c.e.mu.Unlock()
	recent, others := 0, false
	for _, o := range c.host.clients {
		if r := o.refusal.Load(); r != nil && o.users > 0 && time.Since(r.At) < refusalSpan {
			recent, others = recent+r.Times, others || o != c
		}
	}
	if others && recent >= maxRefusals {
		return &loginError{error: errSiblings, unasked: true}
	}
	return nil
}
