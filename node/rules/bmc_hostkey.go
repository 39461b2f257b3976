// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"reflect"
	"regexp"

	"ferrite/node"
)

// This file decides which SSH host key gets the BMC's password (S23).

var hostKeyForm = regexp.MustCompile(`^SHA256:[A-Za-z0-9+/]{43}$`)

// onSSHSeen remembers the first key of each board. The driver waits for the commit before it logs in.
func (s *step) onSSHSeen(m node.SSHSeen) (node.Decision, error) {
	known := cmp.Or(s.n.SSH, &node.SSHConsole{})
	board := s.n.Machine.Copy().Identity
	next := &node.SSHConsole{HostKey: m.HostKey, Board: board, Shell: m.Shell, Refused: m.Refused}
	if !s.mine(s.n.Owner) || reflect.DeepEqual(known, next) {
		return node.Decision{}, nil
	}

	if known.HostKey != "" && known.HostKey != m.HostKey {
		repaired := known.Board.Conflicts(board) && !board.Drawn
		if !repaired {
			return node.Decision{}, nil
		}
		s.history("console", "The SSH host key "+m.HostKey+" was accepted, because the node has a new board.", false)
	}

	s.n.SSH = next
	return s.commit()
}

// acceptHostKey takes AcceptHostKey out of driver_info, and remembers the key that it names.
func (s *step) acceptHostKey(op string) error {
	n := s.n
	key := node.Text(n.DriverInfo[node.AcceptHostKey])
	switch {
	case key == "" || key == node.Text(s.old.DriverInfo[node.AcceptHostKey]): // a project may have stored it with 0.6.0
		return nil
	case n.SSH == nil:
		return node.Refuse(op, n, node.Invalid, "Node %s has no host key to replace. Enable its console first.", n.UUID)
	case !hostKeyForm.MatchString(key):
		return node.Refuse(op, n, node.Invalid, "Invalid host key %.80q: wanted SHA256: and 43 characters.", key)
	}

	n.DriverInfo = node.Without(n.DriverInfo, node.AcceptHostKey)
	n.SSH = new(*n.SSH)
	n.SSH.HostKey = key
	s.history("console", "The SSH host key "+key+" was accepted by "+by(s.env.Meta.By)+".", false)
	return nil
}
