// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
	"ferrite/internal/queuetime"
	"ferrite/node"
)

// An iDRAC that demands a change takes it only as an attribute of its default user (Dell's ChangeIdracUserPasswordREDFISH.py).
const (
	dellDefaultUser       = "root"
	dellPasswordPath      = "Managers/iDRAC.Embedded.1/Oem/Dell/DellAttributes/iDRAC.Embedded.1"
	dellPasswordAttribute = "Users.2.Password"
)

var errNoAccount = errors.New("the BMC shows no account with the name in redfish_username: check its spelling, or change the password on the BMC itself")

// TryLogin implements bmc.Password.
func (d driver) TryLogin(ctx context.Context, n *node.Node, password string) error {
	return d.inTrial(ctx, n, "login", password, nil)
}

// SetPassword implements bmc.Password.
func (d driver) SetPassword(ctx context.Context, n *node.Node, password string, p bmc.Permit) error {
	return d.inTrial(ctx, n, "set password", password, func(m *machine) error {
		m.permit = p
		err := m.changePassword()
		switch {
		case err == nil:
			return nil
		case engine.Describe(err).Unknown:
			return &bmc.PasswordError{Failure: bmc.ChangeUnknown, Err: err}
		case errors.Is(err, bmc.ErrLogin): // with Basic, each request is a login
			return &bmc.PasswordError{Failure: bmc.LoginRefused, Err: err}
		default:
			return &bmc.PasswordError{Failure: bmc.ChangeRefused, Err: err}
		}
	})
}

// inTrial logs in with the new password, or with the stored one if there is a change to make. That must fail with a *bmc.PasswordError.
func (d driver) inTrial(ctx context.Context, n *node.Node, command, newPassword string, change func(*machine) error) error {
	t, err := d.target(n)
	if err != nil {
		return &bmc.PasswordError{Failure: bmc.LoginUnsent, Err: err}
	}
	clock := cmp.Or(queuetime.Of(ctx), queuetime.New(queuetime.Longest))
	ctx, cancel := clock.WithTimeout(ctx, maxCallTime, longCall(maxCallTime))
	defer cancel()
	usual := d.engine.Open(t.Place)
	defer usual.Release()

	login, other := t.Password, newPassword
	if change == nil {
		login, other = other, login
	}
	trial, err := usual.Try(ctx, login, other)
	if err == nil {
		defer trial.EndTrial()
	}
	if err == nil && change != nil {
		m := &machine{target: t, ctx: ctx, cfg: &d.cfg, driver: d, node: n, client: trial, newPassword: newPassword}
		m.by = engine.Caller{Budget: new(maxCallBytes), Pin: &engine.Pin{}, Recognizes: d.recognizer(n), Partial: true}
		m.Reader = m.reader()
		err = change(m)
	}

	if e, failed := errors.AsType[*bmc.PasswordError](err); failed {
		b := engine.Describe(e.Err)
		b.Command, b.Address, b.Auth = command, t.Endpoint.String(), e.Failure == bmc.LoginRefused
		e.Err = &b
	}
	return err
}

// changePassword changes nothing but the password of the own account. A BMC that demands the change does not show its machine (I2).
func (m *machine) changePassword() error {
	unread := m.refresh()
	demand := resource.DemandOf(unread)
	if demand != "" || resource.Status(unread) == http.StatusForbidden {
		m.by.Pin = nil
	} else if unread != nil {
		return unread
	}

	account := object{"@odata.id": m.Root + dellPasswordPath}
	body := object{"Attributes": object{dellPasswordAttribute: m.newPassword}}
	if demand != resource.DellDemand || m.User != dellDefaultUser {
		found, err := m.ownAccount(resource.DemandedAccount(unread))
		if err != nil {
			return err
		}
		account, body = found, object{"Password": m.newPassword}
	}
	answer, err := m.modify(account, body)
	if err != nil {
		return err
	}
	return m.rejection(answer)
}

// ownAccount reads the account that the BMC has named, or else searches for it. A user may be forbidden to read the others.
func (m *machine) ownAccount(named string) (object, error) {
	paths := []string{named}
	if named == "" {
		service, _ := m.hasty().Get(m.Root + "AccountService") // the usual path will do
		all, err := m.AllPages(cmp.Or(service.Link("Accounts"), m.Root+"AccountService/Accounts"))
		if err != nil {
			return nil, err
		}
		paths = all.Links("Members")
	}

	for _, path := range paths {
		account, err := m.Get(path)
		hidden := resource.Status(err) == http.StatusForbidden || resource.Absent(err)
		switch {
		case hidden && path == named:
			return object{"@odata.id": path}, nil
		case err != nil && !hidden:
			return nil, err
		case err == nil && account.Text("UserName") == m.User:
			return account, nil
		}
	}
	return nil, errNoAccount
}
