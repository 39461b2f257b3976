// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// An iDRAC that demands a change takes it only as an attribute of its default user (Dell's ChangeIdracUserPasswordREDFISH.py).
const (
	dellDefaultUser       = "root"
	dellPasswordPath      = "Managers/iDRAC.Embedded.1/Oem/Dell/DellAttributes/iDRAC.Embedded.1"
	dellPasswordAttribute = "Users.2.Password"
)

// accountKey names the path of the own account among the facts of a client.
const accountKey = "account"

var errNoAccount = errors.New("the BMC shows no account with the name in redfish_username: check its spelling, or change the password on the BMC itself")

// LogIn implements bmc.Password.
func (d driver) LogIn(ctx context.Context, n *node.Node) error {
	return d.callUnread(ctx, n, "login", nil, func(m *machine) error {
		m.by.Query, m.by.Pin = false, nil // it gets its one try
		if err := m.client.LogIn(m.ctx, m.by); err != nil {
			return err
		}
		err := m.readSystem() // some BMCs make their demand only now
		if resource.DemandOf(err) != "" || errors.Is(err, bmc.ErrLogin) {
			return err
		}
		return nil
	})
}

// SetPassword implements bmc.Password.
func (d driver) SetPassword(ctx context.Context, n *node.Node, password string, p bmc.Permit) error {
	return d.callUnread(ctx, n, "set password", p, func(m *machine) error {
		m.by.Secret, m.by.Partial = password, true
		m.by.Request, m.by.Query = cmp.Or(m.by.Request, any(m)), false // it is no reading
		return m.changePassword(password)
	})
}

// changePassword changes nothing but the password of the own account. A BMC that demands the change does not show its machine (I2).
func (m *machine) changePassword(password string) error {
	unread := m.refresh()
	demand := resource.DemandOf(unread)
	if demand != "" || resource.Status(unread) == http.StatusForbidden {
		m.by.Pin = nil
	} else if unread != nil {
		return unread
	}

	account := object{"@odata.id": m.Root + dellPasswordPath}
	body := object{"Attributes": object{dellPasswordAttribute: password}}
	if demand != resource.DellDemand || m.User != dellDefaultUser {
		found, err := m.ownAccount(resource.DemandedAccount(unread))
		if err != nil {
			return err
		}
		account, body = found, object{"Password": password}
	}
	m.client.Retire()
	answer, err := m.modify(account, body)
	if err != nil {
		return err
	}
	m.client.PassOn(password)
	return m.rejection(answer)
}

// ownAccount takes the account that the BMC has named, which it may forbid to read, or else searches for it.
func (m *machine) ownAccount(named string) (object, error) {
	if named != "" {
		return object{"@odata.id": named, "@odata.etag": "*"}, nil
	}
	if account, err := m.accountAmong(m.client.Recall(accountKey, time.Time{})); !errors.Is(err, errNoAccount) { // its slot may be reused
		return account, err
	}

	service, _ := m.hasty().Get(m.client.AccountService()) // the usual path will do
	all, err := m.AllPages(cmp.Or(service.Link("Accounts"), strings.TrimSuffix(m.client.AccountService(), "/")+"/Accounts"))
	if err != nil {
		return nil, err
	}
	return m.accountAmong(all.Links("Members"))
}

// accountAmong reads accounts until one has the user's name. A user may be forbidden to read the others.
func (m *machine) accountAmong(paths []string) (object, error) {
	for _, path := range paths {
		account, err := m.Get(path)
		hidden := resource.Status(err) == http.StatusForbidden || resource.Absent(err)
		switch {
		case err != nil && !hidden:
			return nil, err
		case err == nil && account.Text("UserName") == m.User:
			m.client.Remember(accountKey, []string{path})
			return account, nil
		}
	}
	return nil, errNoAccount
}
