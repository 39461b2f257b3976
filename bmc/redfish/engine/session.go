// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/lockout"
	"ferrite/bmc/redfish/http1"
	"ferrite/bmc/redfish/resource"
)

const (
	shortSession = 10 * time.Minute // a session that ends sooner is short
	maxShort     = 2                // short sessions in a row after which auth type auto uses Basic
	basicFor     = 6 * time.Hour    // how long auth type auto stays with Basic before it tries a session again
	demandFor    = time.Minute      // how long Basic stands in for a login that was answered with a demand
)

var errNoToken = errors.New("the BMC answered the login without a usable X-Auth-Token")

// credential is a login that the BMC has accepted.
type credential struct {
	header  string
	token   bool // of a session; else Basic
	session sessionRecord
	expires time.Time // zero = never
	demand  error     // for a new password, from the answer to the login; nil = none

	worked   atomic.Bool  // a request has succeeded with it
	called   atomic.Int64 // Basic only: Unix nanoseconds of the last success of a request other than a reading
	answered atomic.Int64 // likewise, of any request
}

func (c *credential) isPassword() bool { return !c.token && c.header != "" }

// authState is what earlier logins have shown.
type authState struct {
	basicWorks bool // the last accepted login was Basic
	short      int  // short sessions in a row
	futile     int  // sessions that were replaced since one has worked
	renewedFor any  // Caller.Request for which a session that never worked was last replaced
}

// LogIn ends the session, and logs in anew in the way that the BMC has last accepted. It returns the login's demand for a new password too.
func (c *Client) LogIn(ctx context.Context, by Caller) error {
	if err := c.awaitLogin(ctx, by); err != nil {
		return err
	}
	c.logout(ctx, by.priority)
	c.host.login.release()

	by.anew = true
	cred, err := c.login(ctx, by, c.credential.Load())
	if err != nil {
		return err
	}
	c.refusal.Store(nil)
	return cred.demand
}

// login returns a credential other than stale.
func (c *Client) login(ctx context.Context, by Caller, stale *credential) (*credential, error) {
	if err := c.mayConnect(by); err != nil {
		return nil, err
	}
	c.Begin(by)
	defer c.End(by)

	// A dead BMC must not make callers wait in line for the lock. Those of a shared one would each read its root.
	if !c.host.queue.Shared(by.System) {
		if _, err := c.discover(ctx, by.priority); err != nil {
			return nil, err
		}
	}
	if err := c.awaitLogin(ctx, by); err != nil {
		return nil, err
	}
	defer c.host.login.release()
	svc, err := c.discover(ctx, by.priority)
	if err != nil {
		return nil, err
	}
	if cred := c.credential.Load(); cred != nil && cred != stale {
		return cred, nil
	}
	c.credential.Store(nil)
	if err := c.mayLogin(by); err != nil {
		return nil, err
	}
	if err := c.ensureFree(ctx, by.priority); err != nil {
		return nil, err
	}
	if c.loggedIn.Store(true); c.e.closing.Load() {
		return nil, errClosed
	}
	cred, err := c.authenticate(ctx, by, svc)
	if resource.DemandOf(err) != "" { // Basic serves the change
		cred = c.basic()
		cred.demand, cred.expires, err = err, time.Now().Add(demandFor), nil
	}
	if refused(err) {
		return nil, c.refuse(by, err, lockout.Ordinary)
	} else if err != nil {
		return nil, failedLogin{err}
	}
	c.auth.basicWorks, c.host.basic = !cred.token, !cred.token && cred.demand == nil
	c.acceptedAt.Store(time.Now().UnixNano())
	c.retiredAt.Store(0)
	c.deleteLeftovers(ctx, by.priority, cred)
	c.credential.Store(cred)
	return cred, nil
}

// ensureFree reads the root of a BMC that may be working on another request. Its 403 for a login would pass for a wrong password.
func (c *Client) ensureFree(ctx context.Context, prio priority) error {
	if !c.host.queue.MayBeOccupied() {
		return nil
	}
	_, err := c.direct(ctx, prio, &credential{}, http.MethodGet, c.place.Root)
	if resource.Status(err) != 0 { // a proxy may guard even the root
		return nil
	}
	return err
}

// failedLogin is a login that has failed without being refused.
type failedLogin struct{ error }

// Unwrap returns the cause.
func (e failedLogin) Unwrap() error { return e.error }

// AtLogin reports whether a request was not sent because the login before it failed. Such a login may have left a session behind, or
// been counted towards a lock-out.
func AtLogin(err error) bool { return errors.As(err, &failedLogin{}) }

// refused reports whether the BMC has refused a login. iLO 4 does so with status 400. A demand for a new password is no refusal.
func refused(err error) bool {
	if errors.Is(err, bmc.ErrNoSlot) || resource.DemandOf(err) != "" {
		return false
	}
	status := resource.Status(err)
	return status == http.StatusUnauthorized || status == http.StatusForbidden || resource.Mentions(err, "UnauthorizedLoginAttempt")
}

// authenticate chooses between a session and Basic. After a refused session, auth type auto keeps Basic for the next try: at once it
// would be the second of the three failures that lock an account.
func (c *Client) authenticate(ctx context.Context, by Caller, svc *service) (*credential, error) {
	auto, prio, r := c.place.Auth == AuthAuto, by.priority, c.refusal.Load()
	prefersBasic := r != nil && r.OfStored() && r.Times%2 == 1
	if by.anew {
		prefersBasic = c.host.basic
	}
	lacksSessions := c.place.User == "" || svc.sessions == "" || c.auth.short >= maxShort
	if c.place.Auth == AuthBasic || auto && (lacksSessions || prefersBasic) {
		c.auth.short = 0
		return c.tryBasic(ctx, prio, svc)
	}
	cred, err := c.openSession(ctx, prio, svc)
	if errors.Is(err, bmc.ErrNoSlot) && c.deleteLeftovers(ctx, prio, c.basic()) {
		cred, err = c.openSession(ctx, prio, svc)
	}
	answered := resource.Status(err) != 0 && !resource.Mentions(err, "SYS518") || errors.Is(err, errNoToken)
	mayTryBasic := !refused(err) || c.auth.basicWorks && !by.anew
	if auto && answered && mayTryBasic && resource.DemandOf(err) == "" {
		return c.tryBasic(ctx, prio, svc)
	}
	return cred, err
}

func (c *Client) basic() *credential {
	cred := &credential{}
	if p := c.place; p.User != "" || p.Password != "" {
		cred.header = "Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte(p.User+":"+p.Password))
	}
	if c.place.Auth == AuthAuto {
		cred.expires = time.Now().Add(basicFor)
	}
	return cred
}

// tryBasic proves the password with one request, before two callers could each be refused with it.
func (c *Client) tryBasic(ctx context.Context, prio priority, svc *service) (*credential, error) {
	cred := c.basic()
	if _, err := c.direct(ctx, prio, cred, http.MethodGet, svc.systems); err != nil && resource.Status(err) != http.StatusNotFound {
		return nil, err
	}
	return cred, nil
}

func (c *Client) openSession(ctx context.Context, prio priority, svc *service) (*credential, error) {
	x := newExchange(http.MethodPost, cmp.Or(svc.sessions, c.place.Root+"SessionService/Sessions"))
	defer x.free()
	x.Body, _ = json.Marshal(map[string]string{"UserName": c.place.User, "Password": c.place.Password}) // strings cannot fail
	x.logsIn = true
	c.e.logins.Add(1)
	if err := c.send(ctx, prio, x); resource.Mentions(err, "RAC0218", "SessionLimitExceeded", "CreateLimitReached", "maximum number of") {
		return nil, fmt.Errorf("%w: %w", bmc.ErrNoSlot, err)
	} else if err != nil {
		return nil, err
	}
	token := x.in.Header("X-Auth-Token")
	if token == "" || !http1.Printable(token) {
		return nil, errNoToken
	}
	o, _ := resource.Parse(x.in.Body) // the body is optional
	s := sessionRecord{
		BMC: c.place.String(), User: c.place.User, Path: cmp.Or(resource.Path(x.in.Header("Location")), o.Link()),
		Mark: sessionMark(o), Opened: time.Now(),
	}
	c.e.journal.opened(s)
	cred := &credential{header: "X-Auth-Token: " + token, token: true, session: s}
	if o.Has(resource.ExtendedInfo) && resource.DemandOf(c.failure(x)) != "" {
		cred.demand = c.failure(x)
	}
	return cred, nil
}

// sessionMark tells a session from a later one at the same path, as far as the BMC offers the means.
func sessionMark(o resource.Object) string {
	return resource.Clip(o.Text("CreatedTime") + o.Text("ClientOriginIPAddress"))
}

// direct sends a request without a body and without a login.
func (c *Client) direct(ctx context.Context, prio priority, cred *credential, method, path string) (resource.Object, error) {
	x := newExchange(method, path)
	defer x.free()
	x.Credential, x.logsIn = cred.header, cred.isPassword()
	if err := c.send(ctx, prio, x); err != nil || method != http.MethodGet {
		return nil, err
	}
	o, err := resource.Parse(x.in.Body)
	if err != nil {
		return nil, fmt.Errorf("GET %s: %w", c.url(path), err)
	}
	return o, nil
}

// logout ends the session, and reports whether the BMC still knew it. One that cannot be deleted now stays in the journal. The caller
// holds host.login.
func (c *Client) logout(ctx context.Context, prio priority) (deleted bool) {
	cred := c.credential.Swap(nil)
	if cred == nil || !cred.token {
		return false
	}
	_, err := c.direct(ctx, prio, cred, http.MethodDelete, cred.session.Path)
	if err == nil || resource.Status(err)/100 == 4 {
		c.e.journal.closed(cred.session)
	} else {
		c.e.journal.abandon(cred.session)
	}
	return err == nil
}

// deleteLeftovers deletes the sessions that an earlier process left on this BMC, and reports whether there were any. BMCs reuse
// session paths, so a session goes only if it still has our user and the recorded mark.
func (c *Client) deleteLeftovers(ctx context.Context, prio priority, cred *credential) (deleted bool) {
	for _, s := range c.e.journal.leftovers(c.place.String()) {
		o, err := c.direct(ctx, prio, cred, http.MethodGet, s.Path)
		if err == nil && o.Text("UserName") == s.User && (s.Mark == "" || sessionMark(o) == s.Mark) {
			_, err = c.direct(ctx, prio, cred, http.MethodDelete, s.Path)
			deleted = deleted || err == nil
		}
		if err == nil || resource.Status(err)/100 == 4 {
			c.e.journal.closed(s)
		}
		if err != nil && resource.Status(err) != http.StatusNotFound {
			break
		}
	}
	return deleted
}
