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

// ConsoleSkills is what ConsoleDriver can do.
var ConsoleSkills = node.Skills{Kinds: []string{"console"}}

// ConsoleDriver is the console interface that Ironic calls "ipmitool-socat": Serial over LAN, here without either program.
func (e *Client) ConsoleDriver() *bmc.Driver {
	d := driver{e}
	return &bmc.Driver{Skills: &ConsoleSkills, Validate: validateConsole, Console: d, Serial: d}
}

// StartConsole only checks driver_info: OpenLine talks to the BMC.
func (driver) StartConsole(_ context.Context, n *node.Node, _ bmc.Permit) error {
	return validateConsole(n)
}

func validateConsole(n *node.Node) error {
	err := validate(n)
	if err == nil && bridged(n) {
		err = invalid(n, "%s.", engine.ErrBladeConsole)
	}
	return err
}

// StopConsole has nothing to do: closing the line releases the BMC.
func (driver) StopConsole(context.Context, *node.Node, bmc.Permit) error { return nil }

// ConsoleInfo is empty, because the conductor serves the line.
func (driver) ConsoleInfo(*node.Node) map[string]any { return map[string]any{} }

// OpenLine activates Serial over LAN in a session of its own.
func (d driver) OpenLine(ctx context.Context, n *node.Node, p bmc.Permit, s bmc.LineSink, force bool) (bmc.Line, error) {
	k, err := d.key(ctx, n, engine.SOLActivate)
	if err != nil {
		return nil, err
	}
	var l bmc.Line
	reconsidered := false
	err = bmc.ForMachine(ctx, d.e.cfg.Witness, n, func(expected node.Identity) (err error) {
		if reconsidered && d.vouchedFor(n) {
			expected = node.Identity{}
		}
		reconsidered = true
		l, err = d.e.OpenLine(ctx, k, &engine.Call{Permit: p, Known: n.Refused, By: requester(ctx, n), For: expected.GUID}, s, force)
		return err
	})
	if errors.Is(err, rmcp.ErrAnswered) {
		user, _ := str(n.DriverInfo["ipmi_username"])
		err = fmt.Errorf("%w (ipmi_username is %q)", err, user)
	}
	return l, err
}

// vouchedFor reports whether another protocol identifies the machine at the console's host. Its GUID need not be that of IPMI (I2).
func (d driver) vouchedFor(n *node.Node) bool {
	host := node.Host(node.Text(n.DriverInfo["ipmi_address"]))
	return n.Interfaces["power"] != "ipmitool" && strings.TrimSuffix(host, ".") == d.e.cfg.Witness.Host(n)
}
