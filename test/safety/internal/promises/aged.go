// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package promises

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"ferrite/node"
	"ferrite/node/rules"
)

// Aged tries what would become of a record if it were found in a backup or an older folder (L6). A story meets few such moments by
// itself, and this covers all of its commits. flashing says that the node has sent an update which has not ended.
func Aged(env node.Env, n *node.Node, flashing bool) error {
	env.Self.Incarnation += 1000
	env.Meta, env.Facts.Trust = node.Meta{}, node.Trust{}
	err := cmp.Or(startsNothing(env, n), besideATenant(env, n, false), besideATenant(env, n, true))
	if err != nil || !flashing {
		return err
	}
	return keepsGuard(env, n)
}

// startsNothing wants a restored or recovered node to command nothing until a person asks.
func startsNothing(env node.Env, n *node.Node) error {
	restored, errRestore := rules.FromBackup(node.Env{Now: env.Now}, n)
	outdated := env
	outdated.Facts.Outdated = true
	recovered, errRecover := rules.Step(outdated, n, node.Activated{})
	if err := errors.Join(errRestore, errRecover); err != nil {
		return fmt.Errorf("L6: an old record is refused: %w", err)
	}
	open := cmp.Or(n.Paused, n.Intent) != nil && !isOfConsole(n.Intent) // a console comes back by itself (N4)
	for _, d := range []node.Decision{restored, recovered} {
		explained := d.Node.LastError != "" && len(d.History) > 0
		if open && !explained {
			return errors.New("L6: the work of an old record ends without a reason")
		}
		if len(d.Effects) > 0 || d.Node.Intent != nil {
			return errors.New("L6: the work of an old record goes on")
		}
		if err := staysIdle(env, d.Node); err != nil {
			return err
		}
	}
	return nil
}

// isOfConsole reports whether an operation starts or stops a console, or is the release of one that does. The operation may be nil.
func isOfConsole(i *node.Intent) bool {
	if i != nil && i.Released != nil {
		return i.Released.Verb == node.VerbConsole
	}
	return i != nil && i.Verb == node.VerbConsole
}

// staysIdle sends a node everything that comes without a person's request.
func staysIdle(env node.Env, n *node.Node) error {
	n = n.Clone()
	n.ConsoleWanted = false
	env.Self.Incarnation++
	state, other := n.ProvisionState, node.PowerOn
	if n.PowerState == node.PowerOn {
		other = node.PowerOff
	}
	for _, m := range []node.Msg{
		node.Activated{},
		node.SetMaintenance{},
		node.Lookup{Token: "t"},
		node.Heartbeat{Callback: "https://192.0.2.10:9999", Token: "t"},
		node.ContinueInspection{},
		node.Activated{},
		node.SyncSample{Rev: n.Rev, State: other},
	} {
		env.Now = env.Now.Add(24 * time.Hour)
		d, _ := rules.Step(env, n, m) // a refusal has no node
		if d.Node == nil {
			continue
		}
		n = d.Node
		goesOn := n.Intent != nil || n.ProvisionState != state
		for _, e := range d.Effects {
			goesOn = goesOn || node.Commands(e)
		}
		if goesOn {
			return fmt.Errorf("L6: %s continues the work of an old record", m.MsgName())
		}
	}
	return nil
}

// keepsGuard wants a restore to guard an update, also if the record is of 0.2.0, which has a flow's task only in its steps.
func keepsGuard(env node.Env, n *node.Node) error {
	older := n.Clone()
	if _, kept := n.KeptBMCTask(); !kept {
		older.Guard.Forget()
	}
	for _, record := range []*node.Node{n, older} {
		d, err := rules.FromBackup(node.Env{Now: env.Now}, record)
		if err != nil {
			return fmt.Errorf("L6: an old record is refused: %w", err)
		}
		if d.Node.Guarded() == "" || !d.Node.Maintenance {
			return errors.New("S17: a restore drops the guard")
		}
	}
	return nil
}
