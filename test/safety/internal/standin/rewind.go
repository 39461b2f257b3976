// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/node/rules"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
)

// Copy is a backup, or a copy of the data folders.
type Copy struct {
	At      timeline.Time
	records []Record
	trust   node.Trust
	tasks   []*model.Task // the updates that the records know
}

// Copy makes one.
func (s *Site) Copy() *Copy {
	c := &Copy{At: s.world.Stamp(), trust: s.Trust}
	for _, n := range s.Nodes {
		c.records = append(c.records, n.Record)
		c.tasks = append(c.tasks, n.Machine.Tasks...)
	}
	return c
}

// TakeOver ends the conductor with its effects, and lets one with that name activate the nodes.
func (s *Site) TakeOver(name string) {
	s.self = node.Owner{Name: name, Incarnation: s.self.Incarnation + 1}
	for _, n := range s.Nodes {
		n.writeSeen = ""
		if n.Node != nil && n.Fenced != 0 {
			n.quietAt = s.world.Now() + s.Policy.Valid + s.Policy.Valid/10
		}
	}
	for _, n := range s.Nodes {
		if n.Node == nil {
			continue
		}
		s.tell(n, node.Activated{})
		if n.Intent != nil && n.Intent.Owner.Incarnation != s.self.Incarnation {
			s.Fail(n, fmt.Errorf("S4: operation %q is not claimed", n.Intent.Verb))
		}
	}
}

// Restart is a start that no running peer confirms. long says that the downtime was enough for a deployment.
func (s *Site) Restart(long bool) {
	s.Trust.Restarted, s.restartedAt = s.rev+1, s.world.Stamp()
	if long {
		s.Trust.Down = s.rev + 1
	}
	s.TakeOver(s.self.Name)
}

// Doubt is a start with evidence that the folders are older than the machines, whether they are or not.
func (s *Site) Doubt() {
	s.Trust.Doubt, s.Trust.Doubted = true, s.rev+1
	s.world.Log(nil, timeline.Doubt{})
	s.Restart(true)
}

// StartFrom starts from a copy of the folders.
func (s *Site) StartFrom(c *Copy) {
	s.rewind(c, "start from older folders")
	s.Doubt()
}

// Restore starts from a backup.
func (s *Site) Restore(c *Copy) {
	s.rewind(c, "restore")
	s.Trust = node.Trust{}
	for _, n := range s.Nodes {
		if n.Node == nil {
			continue
		}
		d, err := rules.FromBackup(node.Env{Now: start.Add(s.world.Stamp()), Self: node.Owner{Name: s.self.Name}, ID: s.newID()}, n.Node)
		if err != nil {
			s.Fail(n, fmt.Errorf("L6: a record cannot be restored: %w", err))
			return
		}
		if d.Node.ProvisionState == node.Available {
			d.Node = rules.HoldAvailable(d.Node)
		}
		s.store(n, d.Node)
		n.ledger.Restore(n.Node)
	}
	s.TakeOver(s.self.Name)
}

func (s *Site) rewind(c *Copy, how string) {
	s.world.Log(nil, timeline.Rewound{How: how, From: c.At, To: c.At})
	s.Trust = c.trust
	for k, n := range s.Nodes {
		n.Record = c.records[k]
		n.Machine.Finishing = false // the records may have lost that call
		for _, t := range n.Machine.Tasks {
			if !slices.Contains(c.tasks, t) { // the exception "changed since the backup"
				t.Sender = ""
			}
		}
	}
}
