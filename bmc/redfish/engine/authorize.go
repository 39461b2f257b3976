// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/internal/controller"
	"ferrite/bmc/lockout"
	"ferrite/bmc/redfish/resource"
)

// A rejected request is not a refused login. Only the latter counts towards a lock-out (lockout.go). A session that is replaced may
// still hold a slot of the BMC's small table, so replacements that do not help come at growing intervals.
const (
	maxUnread = 2                // failed readings in a row after which a session is replaced
	maxPardon = 2                // 401s in a row under Basic that an accepted login before them takes off the count of refusals
	justNow   = 10 * time.Second // a password that worked so lately has hardly been changed

	// Parts of Config.AuthBackOff for which a new session that has never worked is kept:
	futilePart = 5  // at first; the time doubles with each one
	askedPart  = 30 // if a user's request needs it
)

var errPassing = errors.New("the BMC has accepted the login, and rejects this request all the same")

// authorized sends a request with the client's credential. A session that has ended costs one login and one repeat, which is safe
// for commands too: the BMC did not act on what it rejected.
func (c *Client) authorized(ctx context.Context, by Caller, x *exchange) (err error) {
	for repeated := false; ; repeated = true {
		if c.isRetiredFor(by) {
			return bmc.ErrNewPassword
		}
		cred := c.credential.Load()
		if cred == nil || !cred.expires.IsZero() && time.Now().After(cred.expires) {
			if cred, err = c.login(ctx, by, cred); err != nil {
				return err
			}
		}
		x.Credential = cred.header
		x.queued = x.request(by, cred)
		if err = c.send(ctx, by.priority, x); err == nil {
			c.accepted(by.priority, cred)
			return nil
		}
		if cred.demand != nil && x.permit == nil && resource.Status(err) == http.StatusForbidden { // some say why only at the login
			return cred.demand
		}
		if !unauthorized(err) && (repeated || !c.forgotten(ctx, by.priority, cred, err)) {
			return err
		}
		if err := c.rejected(ctx, by, cred, err, repeated); err != nil {
			return err
		}
	}
}

// request describes an exchange to the BMC's queue. A password that has not just worked may be wrong, and a command that interrupted it
// would send it once more than the BMC's count of refusals allows.
func (x *exchange) request(by Caller, cred *credential) controller.Request {
	r := controller.Request{System: by.System, Reading: by.reading, Password: cred.isPassword(), Command: by.Command || x.permit != nil}
	if !r.Command && (!r.Password || time.Since(time.Unix(0, cred.answered.Load())) < justNow) {
		r.Interrupter = &x.interrupter
	}
	return r
}

func (c *Client) accepted(prio priority, cred *credential) {
	if !cred.worked.Load() {
		cred.worked.Store(true)
		c.pardons.Store(maxPardon)
	}
	if !cred.token {
		cred.answered.Store(time.Now().UnixNano())
	}
	if !cred.token && prio == urgent {
		cred.called.Store(time.Now().UnixNano())
	}
	if c.refusal.Load() != nil && c.credential.Load() == cred {
		c.refusal.Store(nil)
	}
}

// unauthorized reports whether the BMC says that it rejects the credential.
func unauthorized(err error) bool {
	if resource.DemandOf(err) != "" {
		return false
	}
	status := resource.Status(err)
	return status == http.StatusUnauthorized || status == http.StatusForbidden && resource.Mentions(err, "NoValidSession")
}

// forgotten reports whether a 403 means that the session has ended. Most are about a licence or a privilege instead, so a resource that
// every user may read decides.
func (c *Client) forgotten(ctx context.Context, prio priority, cred *credential, err error) bool {
	if resource.Status(err) != http.StatusForbidden || !cred.token || !cred.worked.Load() {
		return false
	}
	_, err = c.direct(ctx, prio, cred, http.MethodGet, c.service.Load().systems)
	return refused(err)
}

// rejected handles a rejected credential. It returns nil if the request may be repeated, after a login if there is no credential then.
func (c *Client) rejected(ctx context.Context, by Caller, cred *credential, cause error, repeated bool) error {
	passing := fmt.Errorf("%w; %w", cause, errPassing)
	if repeated && cred.token {
		return passing
	}
	if err := c.awaitLogin(ctx, by); err != nil {
		return err
	}
	defer c.host.login.release()
	switch current := c.credential.Load() == cred; {
	case !current && repeated:
		return passing
	case !current: // another request has handled it
		return nil
	case !cred.token:
		return c.passwordRejected(ctx, by, cred, cause, passing)
	case !c.mayReplace(by, cred):
		return passing
	}
	c.auth.futile++
	switch {
	case c.logout(ctx, by.priority): // it was alive
	case time.Since(cred.session.Opened) > shortSession:
		c.auth.short = 0
	default:
		c.auth.short++
	}
	return nil
}

// mayReplace reports whether a rejected session is worth a new login now. The caller holds host.login.
func (c *Client) mayReplace(by Caller, cred *credential) bool {
	if cred.worked.Load() {
		c.auth.futile = 0
	}
	cfg, age := &c.e.cfg, time.Since(cred.session.Opened)
	if c.auth.futile == 0 || age >= bmc.Backoff(cfg.AuthBackOff/futilePart, cfg.AuthRest, c.auth.futile) {
		return true
	}
	if by.Request == nil || by.Request == c.auth.renewedFor || by.Query || age < cfg.AuthBackOff/askedPart {
		return false
	}
	c.auth.renewedFor = by.Request
	return true
}

// passwordRejected handles a 401 under Basic, which the BMC may count as a refused login. If the password has just worked, the second of
// the two tries is spent at once: its success resets the BMC's count. The caller holds host.login.
func (c *Client) passwordRejected(ctx context.Context, by Caller, cred *credential, cause, passing error) error {
	again := false
	if by.priority == urgent && c.refusal.Load() == nil && time.Since(time.Unix(0, cred.called.Load())) < justNow {
		_, err := c.tryBasic(ctx, by.priority, c.service.Load())
		if err == nil {
			return passing
		}
		again = refused(err)
	}
	c.credential.Store(nil)
	c.auth.basicWorks = false
	kind := lockout.Ordinary
	if cred.worked.Load() {
		kind = lockout.Brief
	}
	if again {
		c.countRefusal(by, cause, lockout.Ordinary)
	} else if kind == lockout.Ordinary && c.pardons.Load() > 0 { // the login before it has reset the BMC's count, unless that needs no password there
		c.pardons.Add(-1)
		c.refusal.Store(nil)
		kind = lockout.Brief
	}
	return c.refuse(by, cause, kind)
}

// judge notes the outcome of a reading. BMCs have many ways to answer a session that they have forgotten, such as a login page or a
// server error, so a session whose readings keep failing is replaced: at once the first time, then at growing intervals.
func (c *Client) judge(err error) {
	if err == nil {
		if c.unread.Load() != 0 {
			c.unread.Store(0)
			c.rescues.Store(0)
		}
		return
	}
	cred := c.credential.Load()
	broken, _ := errors.AsType[*ConnectionError](err)
	unreachable := broken != nil && !broken.connected && !broken.answered
	if cred == nil || !cred.token || unreachable || errors.Is(err, errPassing) || errors.Is(err, ErrNoPowerState) || errors.Is(err, ErrSystemCount) ||
		errors.Is(err, ErrOccupied) || resource.Status(err) == http.StatusNotFound {
		return
	}
	_, hung := c.host.queue.Load() // their failures say nothing about the session
	if int(c.unread.Add(1)) < maxUnread*(1+hung) {
		return
	}
	if n := int(c.rescues.Load()); n > 0 && time.Since(cred.session.Opened) < bmc.Backoff(c.e.cfg.AuthBackOff, c.e.cfg.AuthRest, n) {
		return
	}
	ctx, cancel := context.WithTimeout(c.e.ctx, logoutTimeout)
	defer cancel()
	if c.host.login.acquire(ctx) != nil {
		return
	}
	defer c.host.login.release()
	if c.credential.Load() == cred {
		c.rescues.Add(1)
		c.logout(ctx, urgent)
	}
}
