// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unique"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// IPMI v2.0, sections 22.20, 22.29 and 22.30.
const (
	cmdSessionInfo = 0x3d
	cmdUserName    = 0x46
	cmdSetPassword = 0x47

	operationSet = 2
	passwordSize = 16 // some BMCs silently cut the form with 20 bytes
)

// TryLogin implements bmc.Password.
func (d driver) TryLogin(ctx context.Context, n *node.Node, password string) error {
	return d.inTrial(ctx, n, "login", &password, func(*engine.Trial, engine.BMC) error { return nil })
}

// SetPassword implements bmc.Password.
func (d driver) SetPassword(ctx context.Context, n *node.Node, password string, p bmc.Permit) error {
	if len(password) > passwordSize {
		return &bmc.PasswordError{Failure: bmc.LoginUnsent, Err: fmt.Errorf("the new password is too long: wanted %d bytes at most", passwordSize)}
	}
	return d.inTrial(ctx, n, "user set password", nil, func(t *engine.Trial, k engine.BMC) error {
		user, err := d.ownUser(ctx, n, t, k)
		if err == nil {
			err = bmc.CheckPermit(ctx, p)
		}
		if err != nil {
			return &bmc.PasswordError{Failure: bmc.ChangeRefused, Err: err}
		}

		data := [2 + passwordSize]byte{user, operationSet}
		copy(data[2:], password)
		err = t.Tell(ctx, rmcp.Request{NetFn: rmcp.NetApp, Cmd: cmdSetPassword, Data: data[:]})
		code, answered := errors.AsType[rmcp.Completion](err)
		switch {
		case err == nil:
			return nil
		case answered && !code.Vague():
			return &bmc.PasswordError{Failure: bmc.ChangeRefused, Err: err}
		default:
			return &bmc.PasswordError{Failure: bmc.ChangeUnknown, Err: err}
		}
	})
}

// inTrial runs do in a new session. A nil password stands for the stored one. do must fail with a *bmc.PasswordError.
func (d driver) inTrial(ctx context.Context, n *node.Node, name string, password *string, do func(*engine.Trial, engine.BMC) error) error {
	k, err := d.key(ctx, n, name)
	if err != nil {
		return &bmc.PasswordError{Failure: bmc.LoginUnsent, Err: err}
	}
	if password != nil {
		who := k.Login.Value()
		who.Password = *password
		k.Login = unique.Make(who)
	}

	t, err := d.e.Try(ctx, k)
	if err == nil {
		defer t.Close()
		err = do(t, k)
	}
	if e, failed := errors.AsType[*bmc.PasswordError](err); failed {
		e.Err = &bmc.Error{
			By: engine.Protocol, Command: name, Address: k.Addr.String(), Err: e.Err,
			Auth: e.Failure == bmc.LoginRefused, Unknown: e.Failure == bmc.ChangeUnknown,
		}
	}
	return err
}

// ownUser makes sure of the machine (I2) and of the right to change a password, and returns the ID of the session's user.
func (d driver) ownUser(ctx context.Context, n *node.Node, t *engine.Trial, k engine.BMC) (byte, error) {
	err := bmc.ForMachine(ctx, d.e.cfg.Witness, n, func(expected node.Identity) error {
		if (node.Identity{GUID: sessionGUID(k, expected)}).Conflicts(node.Identity{GUID: t.GUID()}) {
			return bmc.ErrOtherMachine
		}
		return nil
	})
	if err != nil {
		return 0, err
	}

	ask := func(cmd, argument byte) ([]byte, error) {
		return t.Ask(ctx, rmcp.Request{NetFn: rmcp.NetApp, Cmd: cmd, Data: []byte{argument}})
	}
	if _, err := ask(rmcp.CmdSetPrivilege, rmcp.PrivAdmin); err != nil {
		return 0, fmt.Errorf("only an administrator can change a password: check the user's role, ipmi_priv_level and ipmi_cipher_suite (%w)", err)
	}
	const thisSession, idAt, idBits = 0, 3, 0x3f
	const byHand = "the BMC does not say which account is ipmi_username's: change the password on the BMC itself"
	info, err := ask(cmdSessionInfo, thisSession)
	var name []byte
	if len(info) > idAt {
		name, err = ask(cmdUserName, info[idAt]&idBits)
	}
	if err != nil {
		return 0, fmt.Errorf("%s (%w)", byHand, err)
	}
	shown, _, _ := strings.Cut(string(name), "\x00")
	if name == nil || shown != strings.TrimRight(k.Login.Value().User, "\x00") {
		return 0, errors.New(byHand)
	}
	return info[idAt] & idBits, nil
}
