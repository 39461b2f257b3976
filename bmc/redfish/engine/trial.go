// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
)

// Try logs in to the client's BMC once, whatever was refused before, and returns a client of its own for that login. That one never logs
// in again, and keeps a further secret out of its errors. The error is a *bmc.PasswordError. Otherwise the caller must call EndTrial.
func (c *Client) Try(ctx context.Context, password, secret string) (*Client, error) {
	place := c.place
	place.Password = password
	t := newClient(c.e, c.host, place)
	t.isTrial, t.secret = true, secret
	t.service.Store(c.service.Load())

	svc, err := t.discover(ctx, urgent)
	t.closeIdle(0, 0) // on a kept connection, an unanswered login would be repeated
	if err == nil {
		err = c.host.login.acquire(ctx)
	}
	if err != nil {
		return nil, &bmc.PasswordError{Failure: bmc.LoginUnsent, Err: err}
	}
	defer c.host.login.release()

	cred, err := t.loginOnce(ctx, svc, c.auth.basicWorks)
	if resource.DemandOf(err) == resource.DellDemand && password != c.place.Password {
		t.closeIdle(0, 0) // the BMC says that it still has its default password, so this proves no other
		return nil, &bmc.PasswordError{Failure: bmc.LoginRefused, Err: err}
	}
	if err != nil && resource.DemandOf(err) == "" {
		t.closeIdle(0, 0)
		return nil, &bmc.PasswordError{Failure: loginFailure(err), Err: err}
	}
	t.credential.Store(cred)
	c.e.forgive(place)
	return t, nil
}

// loginOnce follows a session with Basic only if the BMC has not refused the password. The credential is good also after a demand for
// a new password.
func (c *Client) loginOnce(ctx context.Context, svc *service, basicWorks bool) (*credential, error) {
	auto := c.place.Auth == AuthAuto
	suitsBasic := svc.sessions == "" || basicWorks
	prefersBasic := auto && suitsBasic
	if c.place.Auth != AuthBasic && !prefersBasic {
		cred, err := c.openSession(ctx, urgent, svc)
		if err == nil {
			return cred, nil
		}
		if !auto || !offersNoSession(err) {
			return c.basic(), err
		}
		c.closeIdle(0, 0)
	}
	_, err := c.direct(ctx, urgent, c.basic(), http.MethodGet, svc.systems)
	return c.basic(), err
}

func offersNoSession(err error) bool {
	return resource.Absent(err) || errors.Is(err, bmc.ErrNoSlot) || errors.Is(err, errNoToken)
}

func loginFailure(err error) bmc.PasswordFailure {
	broken, _ := errors.AsType[*ConnectionError](err)
	unreached := broken != nil && !broken.connected && !broken.answered
	switch {
	case refused(err):
		return bmc.LoginRefused
	case unreached, errors.Is(err, bmc.ErrNoSlot), resource.Status(err) == http.StatusServiceUnavailable:
		return bmc.LoginUnsent
	default:
		return bmc.LoginUnanswered
	}
}

// forgive ends the back-off of a login that a trial has proved.
func (e *Engine) forgive(p Place) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if c := e.clients[p]; c != nil {
		c.loggedIn.Store(true) // the node's record no longer counts
		c.refusal.Store(nil)
	}
}

// sendInTrial goes on with Basic if the BMC does not honour its own session. A refused password ends the trial's requests.
func (c *Client) sendInTrial(ctx context.Context, x *exchange) error {
	cred := c.credential.Load()
	if cred == nil {
		return bmc.ErrLogin
	}
	x.Credential = cred.header
	err := c.send(ctx, urgent, x)
	switch {
	case !unauthorized(err):
		return err
	case !cred.token:
		c.credential.Store(nil)
		return fmt.Errorf("%w; %w", err, bmc.ErrLogin)
	case c.place.Auth != AuthAuto:
		return err
	}
	c.logout(ctx, urgent)
	c.credential.Store(c.basic())
	return c.sendInTrial(ctx, x)
}

// EndTrial logs out and disconnects, also if the caller's time is over.
func (c *Client) EndTrial() {
	ctx, cancel := context.WithTimeout(c.e.ctx, logoutTimeout)
	defer cancel()
	c.logout(ctx, urgent)
	c.closeIdle(0, 0)
}
