// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"

	"ferrite/node"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
)

// Arguments of a request that ends maintenance.
const (
	EvenIfInUseArg = "even_if_in_use"
	RestoreHoldArg = "restore_hold" // it ends only the hold of a restore
)

// BeginMaintenance adds a reason for maintenance. suspect says that the machine may be in use.
func (c Caller) BeginMaintenance(ctx context.Context, n *node.Node, reason string, suspect bool) error {
	m := node.SetMaintenance{On: true, Reason: reason, Suspect: suspect}
	if c.Meta.Batch {
		m.Author = cmp.Or(c.From.User, "anonymous")
	}
	return c.Command(ctx, n, m)
}

// MaintenanceEnd returns the message for the body of a request that ends maintenance. It does not read the reason.
func MaintenanceEnd(body []byte) node.SetMaintenance {
	args, _ := wire.DecodeObject(body) // Ironic ignores any body
	if args[RestoreHoldArg] == true {
		return node.SetMaintenance{Only: &node.Reasons{Restore: true}}
	}
	return node.SetMaintenance{EvenIfInUse: args[EvenIfInUseArg] == true}
}

// EndMaintenance ends the reasons that m names, else those by which the node was selected, else all.
func (c Caller) EndMaintenance(ctx context.Context, n *node.Node, m node.SetMaintenance) (err error) {
	if m.Only == nil {
		m.Only, err = c.selectedReasons(n)
	}
	if err != nil {
		return err
	}
	return c.Command(ctx, n, m)
}

// selectedReasons returns the reasons for maintenance by which a job or a client has selected a node; nil = it has not.
func (c Caller) selectedReasons(n *node.Node) (*node.Reasons, error) {
	terms, err := c.SelectedBy()
	if err != nil {
		return nil, err
	}
	return ReasonsIn(terms, n)
}

// ReasonsIn returns the reasons for maintenance of a node that the field terms of a selector ask for; nil = they ask for none.
func ReasonsIn(fieldTerms string, n *node.Node) (*node.Reasons, error) {
	if fieldTerms == "" {
		return nil, nil
	}

	s, err := selector.Parse(fieldTerms)
	if err != nil {
		return nil, invalid("Invalid selector: %s", err)
	}
	return s.Reasons(n), nil
}
