// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"slices"
	"time"

	"ferrite/node"
)

// CreateMachine stores a new node and its parts in one commit. Reply: *node.Node, or TooBig.
type CreateMachine struct {
	Node       *node.Node
	Groups     []*Portgroup
	Ports      []*Port
	Connectors []*VolumeConnector
	Targets    []*VolumeTarget
}

// TooBig answers a CreateMachine that the rules accept, but that does not fit into one log entry. Nothing was stored.
type TooBig struct{}

// MsgName names the message.
func (CreateMachine) MsgName() string { return "CreateMachine" }

// Handling says how the request is handled.
func (CreateMachine) Handling() node.Handling { return node.CreateNode{}.Handling() }

// Parts returns the creations of the parts, with the groups before their ports.
func (m CreateMachine) Parts() []Change {
	return slices.Concat(creations(m.Groups), creations(m.Ports), creations(m.Connectors), creations(m.Targets))
}

func creations[T any](parts []*T) (all []Change) {
	for _, x := range parts {
		all = append(all, rulesOf[T]().Change(Create[T]{New: x}))
	}
	return all
}

// NewPart is the decided creation of a part.
type NewPart struct {
	Change Change
	Outcome
}

// Existing is what new parts may clash with.
type Existing struct {
	Record func(Change) any // the one that a change is about; nil = there is none
	Holds  func(uniqueKey string) bool
}

// StepParts decides the parts of the new node n as if they were created one after another. With a refusal, the last part is the refused
// one, and only the notices count.
func (m CreateMachine) StepParts(env node.Env, n *node.Node, existing Existing) (parts []NewPart, _ error) {
	a := assembly{existing: existing, at: Around{Node: n}, made: map[any]map[string]any{}, claimed: map[string]bool{}}
	for _, change := range m.Parts() {
		env.Now = env.Now.Add(time.Microsecond) // the records of one commit are listed by their time of creation
		d, err := a.add(env, change)
		parts = append(parts, NewPart{change, d})
		if err != nil {
			return parts, err
		}
	}
	return parts, nil
}

// assembly holds the parts that were accepted so far.
type assembly struct {
	existing Existing
	at       Around
	made     map[any]map[string]any // by kind and UUID
	claimed  map[string]bool        // unique keys
}

func (a *assembly) add(env node.Env, change Change) (Outcome, error) {
	if a.made[change.Kind()] == nil {
		a.made[change.Kind()] = map[string]any{}
	}
	ofKind := a.made[change.Kind()]
	old, repeated := ofKind[change.UUID()]
	if !repeated {
		old = a.existing.Record(change)
	}

	d, err := change.Step(env, a.at, old)
	if err != nil {
		return d, err
	}
	for _, key := range d.Unique {
		if a.claimed[key] || a.existing.Holds(key) {
			return d, change.Refusal(change.MsgName(), key)
		}
		a.claimed[key] = true
	}

	switch x := d.Next.(type) {
	case *Portgroup:
		a.at.Groups = append(a.at.Groups, x)
	case *Port:
		isItsGroup := func(g *Portgroup) bool { return g.UUID == x.PortgroupUUID }
		if x.PortgroupUUID != "" && !slices.ContainsFunc(a.at.Groups, isItsGroup) {
			return d, no(node.Invalid, "Portgroup %s could not be found: wanted one of node %s.", x.PortgroupUUID, x.NodeUUID)
		}
		a.at.Ports = append(a.at.Ports, x)
	}
	ofKind[change.UUID()] = d.Next
	return d, CheckCount(d.Notices[0].Object, a.at.Node.UUID, len(ofKind))
}
