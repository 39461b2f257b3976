// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"cmp"
	"strconv"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/rules"
)

// ProtectedNode is a node that a restore has put into maintenance, because a job may have deployed its machine (L6).
type ProtectedNode struct {
	Name string // or its UUID, if it has none
	Job  string // UUID of the open job that had yet to finish it
}

// openJobs collects the pending targets of the open jobs in a backup. A backup is sorted by key, so jobs come before their targets, but
// after the nodes.
type openJobs struct {
	jobs    map[string]*inventory.Job   // by UUID
	pending map[string][]*inventory.Job // by the UUID of the node
}

func newOpenJobs() *openJobs {
	return &openJobs{jobs: map[string]*inventory.Job{}, pending: map[string][]*inventory.Job{}}
}

// pair takes one pair of the first pass. That pass reports a record that cannot be read.
func (o *openJobs) pair(p pair) {
	if p.record == nil || p.err != nil {
		return
	}
	switch x := p.record.Value.(type) {
	case *inventory.Job:
		if x.State.Active() || x.State == inventory.JobCreating {
			o.jobs[x.UUID] = x
		}
	case *inventory.JobTargets:
		id, number, _ := strings.Cut(p.record.Key.ID, "/")
		page, _ := strconv.Atoi(number)
		for i, target := range x.Nodes {
			if j := o.jobs[id]; j != nil && j.Pending(page*inventory.JobPageSize+i) {
				o.pending[target.UUID] = append(o.pending[target.UUID], j)
			}
		}
	}
}

// protect returns a restored node, in maintenance if it is available or a job calls for that.
func (t *transplant) protect(n *node.Node) *node.Node {
	for _, j := range t.jobs.pending[n.UUID] {
		if j.Endangers(n) {
			t.protected = append(t.protected, ProtectedNode{Name: cmp.Or(n.Name, n.UUID), Job: j.UUID})
			n = rules.Protect(n, j.ProtectionReason())
			break
		}
	}
	if t.cfg.ProtectAvailable && n.ProvisionState == node.Available {
		t.held++
		n = rules.HoldAvailable(n)
	}
	return n
}
