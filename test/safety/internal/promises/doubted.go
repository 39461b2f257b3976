// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package promises

import (
	"fmt"
	"time"

	"ferrite/node"
	"ferrite/node/rules"
)

// doubted is a record from an older folder, whose machine runs a tenant's system by now.
type doubted struct {
	env     node.Env
	n       *node.Node
	effects []node.Effect
}

// besideATenant wants neither doubt nor its lifting to harm that tenant.
func besideATenant(env node.Env, n *node.Node, liftsAtOnce bool) error {
	setsBoot := n.Intent != nil && n.Intent.Verb == node.VerbBoot // a plain request rests on no record
	if setsBoot || env.Facts.NoMachine {
		return nil
	}
	env.Facts.Trust = node.Trust{Doubt: true, Doubted: n.Rev + 1}
	d := &doubted{env: env, n: n.Clone()}
	d.send(node.Activated{})
	d.n.Rev++
	sideSteps := d.n.Intent != nil && d.n.Intent.Verb == node.VerbSteps
	if sideSteps && len(d.effects) == 1 && d.effects[0].Kind == node.None { // nobody lifts doubt before an empty phase has ended
		empty := d.effects[0]
		d.effects = nil
		d.send(empty.Done())
	}
	if !liftsAtOnce {
		if err := d.passHours(); err != nil {
			return err
		}
	}
	d.env.Facts.Trust.Doubt = false
	return d.passHours()
}

func (d *doubted) send(m node.Msg) {
	d.env.Now = d.env.Now.Add(time.Minute)
	d.env.ID += "+"
	decision, _ := rules.Step(d.env, d.n, m) // a refusal has no node
	if decision.Node != nil {
		d.n = decision.Node
		d.effects = append(d.effects, decision.Effects...)
	}
}

// passHours handles effects as an actor does, and lets time pass when there are none.
func (d *doubted) passHours() error {
	tenant := node.Sight{Power: node.PowerOn, BootsDisk: true}
	for range 12 {
		if len(d.effects) == 0 {
			before := d.n
			d.env.Now = d.env.Now.Add(time.Hour)
			d.send(node.Activated{})
			d.send(node.SyncSample{Rev: d.n.Rev, State: node.PowerOn})
			if d.n == before && d.n.Paused == nil { // no deadline is left, so more time changes nothing
				return nil
			}
			continue
		}
		e := d.effects[0]
		d.effects = d.effects[1:]
		m := e.Done()
		m.State = e.Want
		if d.n.LooksFirst(e) {
			m.Sight = &tenant
			m.NotBegun = d.n.Objection(tenant).Why != ""
		}
		if harms(e) && !m.NotBegun {
			return fmt.Errorf("L6: an older folder with this record would harm a tenant in phase %q", e.Phase)
		}
		if e.Kind == node.FollowStep && !e.Step.PreparesFile() {
			m.Gone, m.Err = true, "connection refused"
		}
		d.send(m)
	}
	return nil
}
