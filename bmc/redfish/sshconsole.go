// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"

	"ferrite/bmc"
	"ferrite/bmc/internal/sshline"
	"ferrite/bmc/redfish/engine"
	"ferrite/node"
)

const (
	sshName     = "redfish-ssh"
	maxHostKeys = 6 // that one opening asks for

	maybeDSA = "The BMC also offers a DSA key, which Ferrite cannot check since 0.8.0. If that is the remembered one, " +
		"confirm the new fingerprint on the BMC, and run the same command"
)

var errOtherHostKey = errors.New("the BMC's SSH host key has changed")

var sshSkills = node.Skills{Kinds: []string{"console"}, SSH: true, OperatorKeys: []string{node.AcceptHostKey}}

// sshConsole is the console interface redfish-ssh. It logs in with the node's Redfish account.
type sshConsole struct{ d driver }

func (c *Client) sshDriver() *bmc.Driver {
	s := sshConsole{c.standard()}
	return &bmc.Driver{Skills: &sshSkills, Validate: s.d.validate, Console: s, Serial: s}
}

// StartConsole only checks that OpenLine can work.
func (s sshConsole) StartConsole(_ context.Context, n *node.Node, _ bmc.Permit) error {
	if s.d.cfg.SSHWitness == nil {
		return errors.New("a console over SSH needs a conductor, which remembers the host keys")
	}
	return s.d.validate(n)
}

// StopConsole has nothing to do: closing the line releases the BMC.
func (sshConsole) StopConsole(context.Context, *node.Node, bmc.Permit) error { return nil }

// ConsoleInfo is empty, because the conductor serves the line.
func (sshConsole) ConsoleInfo(*node.Node) map[string]any { return map[string]any{} }

// OpenLine implements bmc.Serial. Redfish first shows that the BMC has the node's machine (I2).
func (s sshConsole) OpenLine(
	ctx context.Context, n *node.Node, p bmc.Permit, sink bmc.LineSink, force bool,
) (bmc.Line, error) {
	var line bmc.Line
	var sshErr error // it is not worded as an error of Redfish
	err := s.d.call(ctx, n, "start console", nil, func(m *machine) error {
		line, sshErr = openSSH(m, p, sink, force)
		return nil
	})
	return line, cmp.Or(err, sshErr)
}

func openSSH(m *machine, p bmc.Permit, sink bmc.LineSink, force bool) (bmc.Line, error) {
	way, port, err := m.sshWay()
	if err != nil {
		return nil, err
	}

	// An update may add a key of a type that is preferred, so the remembered one is sought among the others.
	var tried sshline.KeyTypes
	var changed error
	for range maxHostKeys {
		line, err := connectSSH(m, port, way, &tried, func(l *sshline.Line) error { return l.Attach(m.ctx, way, p, sink, force) })
		switch {
		case errors.Is(err, errOtherHostKey):
			changed = cmp.Or(changed, err)
		case errors.Is(err, sshline.ErrDSA) && changed != nil:
			return nil, fmt.Errorf("%w. %s", changed, maybeDSA)
		case errors.Is(err, sshline.ErrNoOtherKey):
			return nil, cmp.Or(changed, err)
		default:
			return line, err
		}
	}
	return nil, changed
}

func connectSSH(m *machine, port uint16, way sshline.Way, tried *sshline.KeyTypes, attach func(*sshline.Line) error) (bmc.Line, error) {
	conn, err := m.client.DialSide(m.ctx, m.by, port)
	if err != nil {
		return nil, fmt.Errorf("%w: check that SSH is enabled on the BMC, and passes the firewall", err)
	}
	defer context.AfterFunc(m.ctx, func() { _ = conn.Close() })()

	line, err := logInOverSSH(m, conn, tried, !way.Direct)
	if err == nil {
		err = attach(line)
	}
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return line, nil
}

// logInOverSSH sends the password only to the committed host key, and only within the BMC's budget of refusals.
func logInOverSSH(m *machine, conn net.Conn, tried *sshline.KeyTypes, hasShell bool) (*sshline.Line, error) {
	n := m.node
	seen := node.SSHSeen{Shell: hasShell, Refused: cmp.Or(n.SSH, &node.SSHConsole{}).Refused}
	by := engine.Caller{Refused: seen.Refused}
	if n.Intent != nil && n.Intent.Verb == node.VerbConsole {
		by.Request = m.by.Request
	}

	var end func(accepted, refused bool) *node.Refusal
	line, err := sshline.Login(m.ctx, conn, m.User, m.Password, tried, func(hostKey string) error {
		seen.HostKey = hostKey
		known, err := m.cfg.SSHWitness(m.ctx, n, seen)
		if err != nil {
			return err
		}
		if known.HostKey != hostKey {
			return fmt.Errorf("%w from %s to %s, so it got no password. "+
				`If the BMC was reset, run "ferrite node accept %s --host-key %[3]s"`,
				errOtherHostKey, known.HostKey, hostKey, cmp.Or(n.Name, n.UUID))
		}
		end, err = m.client.BeginSideLogin(m.ctx, by)
		return err
	})
	if end == nil {
		return nil, err
	}

	if errors.Is(err, sshline.ErrHungUp) {
		m.client.NoteSideHangUp()
	}
	refused := errors.Is(err, sshline.ErrRefused)
	seen.Refused = end(err == nil, refused)
	if seen.Refused != by.Refused {
		_, _ = m.cfg.SSHWitness(m.ctx, n, seen) // if that is lost, this conductor still knows it
	}
	if refused {
		return nil, fmt.Errorf("%w: allow SSH and the console for its account in redfish_username", err)
	}
	return line, err
}
