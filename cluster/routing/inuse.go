// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"fmt"
	"strings"

	"ferrite/cluster/command"
	"ferrite/node"
)

// refuseMark refuses to mark a machine as in use while a conductor that may own its node would erase it anyway. Such versions, 0.2.0
// and 0.1.0, are those that announce no NewerNames.
func (p *Placement) refuseMark(n *node.Node, group string, m node.Msg) error {
	if !n.SetsMark(m) {
		return nil
	}
	v := p.Newest()
	if self, _ := v.Find(p.self); self.NewerNames == "" { // a lone conductor announces nothing
		return nil
	}
	for _, other := range v.Members {
		if mayOwn := strings.EqualFold(other.Group, group) && !other.Draining; mayOwn && other.NewerNames == "" {
			return &node.Error{
				Op: m.MsgName(), Node: n.UUID, Kind: node.Unavailable, Outcome: node.NotDone, Err: command.ErrOlderOwner,
				Text: fmt.Sprintf("The machine is in use, and conductor %s runs a version that cannot protect it", other.Name),
			}
		}
	}
	return nil
}
