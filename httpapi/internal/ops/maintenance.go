// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"strings"

	"ferrite/internal/errcode"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
)

// Arguments of a request that ends maintenance.
const (
	EvenIfInUseArg = "even_if_in_use"
	RestoreHoldArg = "restore_hold" // it ends only the hold of a restore
	AuthorArg      = "author"       // of the reason that ends, if several people have given it
)

// BeginMaintenance adds a reason for maintenance. suspect says that the machine may be in use.
func (c Caller) BeginMaintenance(ctx context.Context, n *node.Node, reason string, suspect bool) error {
	m := node.SetMaintenance{On: true, Reason: reason, Suspect: suspect}
	if c.Meta.Batch {
		m.Author = c.Author()
	}
	return c.Command(ctx, n, m)
}

// Author names the caller in the holds that it sets.
func (c Caller) Author() string { return cmp.Or(c.From.User, "anonymous") }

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
	m.Only = n.OwnFirst(m.Only, c.Author())
	if m.Only != nil {
		c.Tell("ends", redact.URLs(cmp.Or(m.Only.Fault, strings.Join(m.Only.Texts, "; "))))
	}
	return c.Command(ctx, n, m)
}

// CauseOf returns what ends one of the causes that a node's obstacle lists, also one that maintenance_reason does not show.
// checked says that its machine is known to be free.
func CauseOf(n *node.Node, kind node.HoldKind, reason string, checked bool) (*node.Reasons, error) {
	only := n.ReasonNamed(reason)
	for _, h := range n.Holds() {
		switch {
		case h.Kind != kind:
		case kind == node.HoldSuspect && checked: // that ends it
			return &node.Reasons{}, nil
		case kind == node.HoldSuspect:
			return nil, errcode.Mark(errcode.MayBeInUse, refuse(node.Conflict,
				`The node stays in maintenance, because its machine may be in use. Check the machine, and add {%q: true}.`, EvenIfInUseArg))
		case h.Fault != "":
			return &node.Reasons{Fault: h.Fault}, nil
		case len(only.Texts) > 0:
			return only, nil
		}
	}
	if !n.Maintenance { // as after a repeat
		return only, nil
	}
	return nil, errcode.Mark(errcode.UnknownReason, refuse(node.Conflict,
		"Nothing was changed: the maintenance no longer has that cause, or it can end only after the others. Read the node's obstacles again."))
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
