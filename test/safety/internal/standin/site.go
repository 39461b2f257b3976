// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"ferrite/node"
	"ferrite/node/rules"
	"ferrite/test/safety/internal/laws"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/promises"
)

// Site is the conductors, of which one owns all nodes.
type Site struct {
	Policy   node.Policy
	Trust    node.Trust
	Nodes    []*Node
	Thorough bool // the costly promises are checked too
	Traces   bool // the timeline shows each commit
	// Garble, if set, replaces the next outcome. Machines and records need not agree afterwards.
	Garble func(node.Effect, *node.Done)

	Failure     error // a broken promise
	Mistaken    bool  // a node has taken another machine, or its agent, for its own
	Stops       map[laws.Row]int
	Commits     int
	Deployments int
	Reached     map[string]int  // how often the states and the rare paths were reached
	Accepted    map[string]bool // the names of the messages that have led to a commit

	world       *model.World
	self        node.Owner
	rev         node.Rev
	ids         int
	findings    node.Findings // of the inventory that is being delivered
	restartedAt time.Duration
}

// Node is a node with what its owner keeps in memory.
type Node struct {
	Record
	Spec       Spec
	Machine    *model.Machine // the one that its users mean, wherever its address leads
	LooksAlike bool           // it was stopped at the first sight of its own machine, which has no unique value

	unwatched   []*model.Task // updates of its machine that it has looked for on another BMC
	quietAt     time.Duration // when the fence ends (S11)
	writeSeen   string        // the unanswered write to the switch that this owner knows
	writeSeenAt time.Duration
	confirmedAt time.Duration // of the last reading that matched the record
}

// Record is what the log holds of a node and its port.
type Record struct {
	*node.Node        // nil = it is deleted
	OwnPort    bool   // the port names a Neutron port of ours
	VIF        string // it is named as its network; "" = none
	ledger     promises.Ledger

	card      string   // the port's MAC address; "" = it has no port
	plate     string   // the serial number that the BMC has reported
	inventory *listing // nil = it has none

	past
}

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// New returns a site without nodes, and starts its timers.
func New(w *model.World) *Site {
	s := &Site{Policy: policy, world: w, self: node.Owner{Name: "c1", Incarnation: 1}, Reached: map[string]int{}}
	s.Stops, s.Accepted = laws.NoStops(), map[string]bool{}
	s.every(tendPause, s.tend)
	s.every(syncPause, s.Sync)
	return s
}

// Fail records a broken promise.
func (s *Site) Fail(n *Node, err error) {
	if err == nil || s.Failure != nil {
		return
	}
	s.Failure = err
	s.world.Log(n.Machine, note{"END", err.Error()})
}

// note is a line of the timeline that the laws do not read.
type note struct{ source, text string }

func (n note) Source() string { return n.source }
func (n note) String() string { return n.text }

func (s *Site) newID() string {
	s.ids++
	return "op" + strconv.Itoa(s.ids)
}

func (s *Site) env(n *Node, meta node.Meta) node.Env {
	return node.Env{
		Now: start.Add(s.world.Stamp()), Self: s.self, ID: s.newID(), Meta: meta, Policy: s.Policy, Facts: s.facts(n),
		Quiet: s.world.Now() >= n.quietAt,
	}
}

// Send steps a node, commits the decision, and runs its effects. It returns the refusal.
func (s *Site) Send(n *Node, meta node.Meta, m node.Msg) error {
	_, err := s.send(n, meta, m, nil)
	return err
}

// tell sends a message of the conductor's own, whose refusal nobody waits for.
func (s *Site) tell(n *Node, m node.Msg) { _, _ = s.send(n, node.Meta{}, m, nil) }

// send is Send with edit, which changes the port in the same commit. It may be nil.
func (s *Site) send(n *Node, meta node.Meta, m node.Msg, edit func(*Record)) (node.Decision, error) {
	env := s.env(n, meta)
	if n.Node == nil {
		return rules.Step(env, nil, m)
	}
	s.addFacts(&env.Facts, n, m)
	step := promises.Step{Env: &env, Old: n.Node, Msg: m, AtNewAddress: n.atNewAddress()}
	if s.Thorough {
		s.Fail(n, promises.Pure(&env, n.Node, m))
	}
	step.Decision, step.Refusal = rules.Step(env, n.Node, m)
	if s.Traces && step.Node != nil {
		s.world.Log(n.Machine, note{"commit", describe(&step)})
	}
	s.Fail(n, n.ledger.Check(&step))
	if s.Thorough {
		s.Fail(n, promises.Outer(&step))
	}
	if step.Node == nil {
		return step.Decision, step.Refusal
	}
	if step.Refusal != nil { // the record remembers a refused teardown (P15)
		s.commit(n, step.Decision)
		return step.Decision, step.Refusal
	}
	s.Accepted[m.MsgName()] = true
	if edit != nil {
		edit(&n.Record)
	}
	s.commit(n, step.Decision)
	if s.Thorough && n.Node != nil {
		s.Fail(n, promises.Aged(s.env(n, node.Meta{}), n.Node, n.flashing()))
	}
	return step.Decision, nil
}

func (s *Site) commit(n *Node, d node.Decision) {
	s.Commits++
	if d.Evidence != "" && !s.Trust.Doubt {
		s.Trust.Doubt, s.Trust.Doubted = true, s.rev+1
	}
	if d.Delete {
		n.Record = Record{}
		return
	}
	old := n.Node
	s.store(n, d.Node)
	if n.Fenced != 0 && n.Fenced != old.Fenced {
		n.quietAt = s.world.Now() + s.Policy.Valid + s.Policy.Valid/10
	}
	leftDeleting := old.ProvisionState == node.Deleting && n.ProvisionState != node.Deleting
	tornDown := leftDeleting && n.ProvisionState != node.ErrorState
	if tornDown || d.VIF != nil {
		n.VIF = ""
	}
	if leftDeleting || n.Installing() {
		n.imageDisk = nil
	}
	if n.OtherMachine() != nil && old.OtherMachine() == nil {
		s.Reached["other machine"]++
		s.countStop(n, s.addressed(n, n.Node))
	}
	if old.ProvisionState != n.ProvisionState {
		s.Reached[string(n.ProvisionState)]++
	}
	if old.ProvisionState == node.Deploying && n.ProvisionState == node.Active {
		s.Deployments++
	}
	s.checkGuard(n)
	for _, e := range d.Effects {
		s.run(n, e)
	}
}

// store writes a copy, because notices and replies keep the decision's own node.
func (s *Site) store(n *Node, record *node.Node) {
	s.rev++
	n.Node = new(*record)
	n.Rev, n.Created = s.rev, cmp.Or(record.Created, s.rev)
}

func describe(s *promises.Step) string {
	text := s.Node.UUID + " " + s.Msg.MsgName()
	if done, outcome := s.Msg.(node.Done); outcome && done.Err+done.ReadErr != "" {
		text += fmt.Sprintf(" (%.60s)", done.Err+done.ReadErr)
	}
	text += " -> " + string(s.Node.ProvisionState)
	for _, e := range s.Effects {
		text += fmt.Sprintf(", %s: %s", e.Kind, e.Phase)
	}
	return text
}
