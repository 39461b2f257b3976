// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// setPassword is ipmitool's word for the command.
const setPassword = "user set password"

// IPMI v2.0, sections 22.20, 22.29 and 22.30.
const (
	cmdSessionInfo = 0x3d
	cmdUserName    = 0x46
	cmdSetPassword = 0x47

	operationSet = 2
	passwordSize = 16 // some BMCs silently cut the form with 20 bytes
)

// LogIn implements bmc.Password.
func (d driver) LogIn(ctx context.Context, n *node.Node) error {
	k, err := d.key(ctx, n, "login")
	if err != nil {
		return err
	}
	call := &engine.Call{Anew: true, AsksGUID: true, Known: n.Refused, By: requester(ctx, n)}
	call.Request = rmcp.Request{NetFn: rmcp.NetApp, Cmd: rmcp.CmdDeviceID} // any answer will do
	_, err = d.e.Do(ctx, "login", k, call)
	return err
}

// SetPassword implements bmc.Password.
func (d driver) SetPassword(ctx context.Context, n *node.Node, password string, p bmc.Permit) error {
	if len(password) > passwordSize {
		return invalid(n, "The new password is too long: wanted %d bytes at most.", passwordSize)
	}
	user, err := d.ownUser(ctx, n)
	if err != nil {
		return err
	}

	data := [2 + passwordSize]byte{user, operationSet}
	copy(data[2:], password)
	call := &engine.Call{Priv: rmcp.PrivAdmin, Mutating: true, Careful: true, Retires: true, Permit: p}
	_, err = d.send(ctx, n, setPassword, call, rmcp.Request{NetFn: rmcp.NetApp, Cmd: cmdSetPassword, Data: data[:]})
	return err
}

// ownUser returns the ID of the session's user.
func (d driver) ownUser(ctx context.Context, n *node.Node) (byte, error) {
	ask := func(cmd, argument byte) ([]byte, error) {
		return d.send(ctx, n, setPassword, &engine.Call{Priv: rmcp.PrivAdmin}, rmcp.Request{NetFn: rmcp.NetApp, Cmd: cmd, Data: []byte{argument}})
	}
	const thisSession, idAt, idBits = 0, 3, 0x3f
	const byHand = "the BMC does not say which account is ipmi_username's: change the password on the BMC itself"
	info, err := ask(cmdSessionInfo, thisSession)
	var name []byte
	if len(info) > idAt {
		name, err = ask(cmdUserName, info[idAt]&idBits)
	}

	code, answered := errors.AsType[rmcp.Completion](err)
	switch {
	case errors.Is(err, rmcp.ErrPrivilege):
		return 0, fmt.Errorf("only an administrator can change a password: check the user's role and ipmi_priv_level (%w)", err)
	case answered && code.Final():
		return 0, fmt.Errorf("%s (%w)", byHand, err)
	case err != nil:
		return 0, err
	}
	t, err := d.e.target(n)
	if err != nil {
		return 0, err
	}
	shown, _, _ := strings.Cut(string(name), "\x00")
	if name == nil || shown != strings.TrimRight(t.Login.Value().User, "\x00") {
		return 0, errors.New(byHand)
	}
	return info[idAt] & idBits, nil
}
