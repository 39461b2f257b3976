// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"math/rand/v2"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/standin"
	"ferrite/test/safety/internal/timeline"
)

// Shape says how the other nodes of a rack are related to the first.
type Shape string

// The shapes.
const (
	Alone      Shape = "one machine"
	Family     Shape = "a parent and its child"
	Twins      Shape = "two nodes of one machine"
	Neighbours Shape = "two machines of one BMC"
	Apart      Shape = "machines side by side"
	// Wild has a machine whose BMC and agent may lie, and a user who takes promises back. No law can hold there, but all promises must.
	Wild Shape = "one node with arbitrary outcomes"
)

// Rack is what a story begins with.
type Rack struct {
	Shape    Shape
	Nodes    []Setup
	Settings uint64 // seeds those of the conductors
	Thorough bool   // the costly promises are checked too

	GUIDs, Serials model.Labels
	Stranger       bool // a further machine has a tenant and no node
	Repairs        bool // boards and disks change
	Unattended     bool // all repairs are ordinary, and no operator helps (H7)
}

// Setup is one node and its machine.
type Setup struct {
	standin.Spec
	model.Traits
	State       node.State // enroll stands for a machine that is enrolled as in use
	Forgotten   bool       // the node is available by a backup, and its machine has been deployed since
	StaysOn     bool       // disable_power_off
	Unseen      bool       // the record is of a release that has learned neither the identity nor the root disk
	Inspected   bool
	Volume      bool // the machine has one on a SAN
	SeesVolumes bool // those of the earlier machines were mapped to it before its inspection
}

func drawRack(dice *rand.Rand) Rack {
	r := Rack{Shape: pick(dice, Alone, Alone, Alone, Family, Twins, Neighbours, Wild, Apart, Apart, Apart), Settings: dice.Uint64(), Thorough: oneIn(dice, 16)}
	r.GUIDs = pick(dice, model.Unique, model.Unique, model.Unique, model.Missing, model.Equal)
	r.Serials = pick(dice, model.Unique, model.Unique, model.Unique, model.Missing, model.Equal)
	r.Nodes = []Setup{drawSetup(dice, r.Shape)}
	switch r.Shape {
	case Family:
		child := drawSetup(dice, r.Shape)
		child.Parent = standin.Name(0)
		r.Nodes[0].State, r.Nodes[0].Forgotten = pick(dice, node.Active, node.Active, node.Enroll), false
		r.Nodes = append(r.Nodes, child)
	case Twins:
		r.Repairs = oneIn(dice, 4)
		twin := r.Nodes[0]
		twin.Media, twin.Portless, twin.Forgotten = true, true, false
		twin.State = pick(dice, node.Manageable, node.Available)
		if r.Nodes[0].runs() && oneIn(dice, 2) {
			twin.State = pick(dice, node.Active, node.Active, node.Enroll)
		}
		r.Nodes = append(r.Nodes, twin)
	case Neighbours:
		r.Nodes = append(r.Nodes, drawSetup(dice, r.Shape))
	case Apart:
		r.Stranger, r.Repairs = oneIn(dice, 3), true
		for range pick(dice, 1, 1, 2) {
			next := drawSetup(dice, r.Shape)
			next.Driver, next.Media = r.Nodes[0].Driver, r.Nodes[0].Media
			r.Nodes = append(r.Nodes, next)
		}
	case Wild:
		r.Thorough = oneIn(dice, 4)
		r.Nodes[0].Deploy = pick(dice, "direct", "ramdisk", "fake")
		if r.Nodes[0].Deploy == "fake" {
			r.Nodes[0].Spec = standin.Spec{Driver: "fake-hardware", Deploy: "fake"}
		}
	case Alone:
	}
	if (r.Shape == Alone || r.Shape == Apart) && oneIn(dice, 5) {
		r.leaveUnattended()
	}
	return r
}

// leaveUnattended takes from a rack what needs an operator even without a repair.
func (r *Rack) leaveUnattended() {
	r.Unattended, r.Repairs = true, true
	for k := range r.Nodes {
		s := &r.Nodes[k]
		s.Forgotten, s.SeesVolumes, s.StaysOn = false, false, false
		s.Volume = s.Volume && s.Inspected
		if s.Spares == "name" {
			s.Spares = "serial"
		}
	}
}

func drawSetup(dice *rand.Rand, shape Shape) Setup {
	s := Setup{
		Spec:   standin.Spec{Driver: pick(dice, "ipmi", "redfish", "redfish"), Deploy: "direct"},
		Traits: model.Traits{Stages: oneIn(dice, 2), AsksRestart: oneIn(dice, 2), InstallerReboots: oneIn(dice, 3)},
		State:  pick(dice, node.Manageable, node.Available, node.Available, node.Active, node.Active, node.Enroll),
	}
	if shape == Twins || shape == Neighbours {
		s.Driver = "redfish"
	}
	s.Forgotten = s.State == node.Available && oneIn(dice, 3)
	s.Media = s.Driver == "redfish" && oneIn(dice, 4)
	s.Switched = shape != Twins && oneIn(dice, 2)
	s.StaysOn = !s.Switched && oneIn(dice, 6) // Neutron's driver refuses flows of a machine that stays on
	s.HidesBMC, s.Unseen, s.Inspected = oneIn(dice, 4), oneIn(dice, 8), !oneIn(dice, 3)
	if shape == Apart {
		s.Spares, s.Volume, s.SeesVolumes = pick(dice, "", "", "serial", "name"), oneIn(dice, 2), oneIn(dice, 4)
	}
	return s
}

// runs reports whether the machine begins with a tenant.
func (s Setup) runs() bool { return s.State == node.Active || s.State == node.Enroll || s.Forgotten }

func (s Setup) String() string {
	words := []string{string(s.State), s.Driver, s.Deploy}
	for _, trait := range []struct {
		has  bool
		word string
	}{
		{s.Media, "virtual media"},
		{s.Switched, "Neutron"},
		{s.StaysOn, "disable_power_off"},
		{s.Stages, "stages BIOS images"},
		{s.AsksRestart, "asks for a restart of its BMC"},
		{s.HidesBMC, "hides its BMC from agents"},
		{s.Unseen, "never seen"},
		{s.Inspected, "inspected"},
		{s.Volume, "has a volume"},
		{s.Spares != "", "spares a disk by its " + s.Spares},
	} {
		if trait.has {
			words = append(words, trait.word)
		}
	}
	return strings.Join(words, ", ")
}

// build makes the machines and nodes of the rack.
func (p *play) build() {
	dice, policy := rand.New(rand.NewPCG(p.rack.Settings, 0)), &p.site.Policy
	policy.ForcePower, policy.MaxRetries = !oneIn(dice, 4), dice.IntN(4)
	policy.OffInCleanFail, policy.OffInServiceFail, policy.NoServiceFault = oneIn(dice, 2), oneIn(dice, 2), oneIn(dice, 3)
	policy.BootRetry = pick(dice, 0, 2*time.Minute)
	if p.rack.Unattended { // with fewer tries, a machine that was switched off for its repair may end in maintenance
		policy.MaxRetries = 3
	}
	p.world.GUIDs, p.world.Serials = p.rack.GUIDs, p.rack.Serials
	for place, setup := range p.rack.Nodes {
		m := p.machineFor(place, setup)
		p.addDisks(m, setup)
		p.users = append(p.users, &user{play: p, place: place, Node: p.site.Add(m, setup.Spec)})
	}
	for place, setup := range p.rack.Nodes {
		p.users[place].arrive(setup)
	}
	if p.rack.Stranger {
		m := p.world.Add(model.Traits{}, p.site)
		m.Install()
		m.Write()
	}
}

func (p *play) addDisks(m *model.Machine, setup Setup) {
	if setup.Spares != "" {
		m.AddDisk(timeline.SparedDisk)
	}
	for _, other := range p.world.Machines {
		if setup.SeesVolumes && other.Volume != nil {
			m.ToggleVolume(other.Volume)
		}
	}
	if setup.Volume {
		m.AddVolume()
	}
}

func (p *play) machineFor(place int, setup Setup) *model.Machine {
	if place == 0 || p.rack.Shape == Apart {
		return p.world.Add(setup.Traits, p.site)
	}
	first := p.world.Machines[0]
	if p.rack.Shape == Twins {
		return first
	}
	m := p.world.Add(setup.Traits, p.site)
	if p.rack.Shape == Family {
		m.Parent = first
	} else {
		m.BMC, m.Address, m.Slot = first.BMC, first.Address, 1
	}
	return m
}

// arrive gives the user a node in the state of its setup.
func (u *user) arrive(setup Setup) {
	w := u.play.world
	if shape := u.play.rack.Shape; shape == Family || shape == Twins {
		w.Log(u.Machine, timeline.Related)
	}
	if setup.StaysOn {
		w.Log(u.Machine, timeline.StaysOn)
	}
	backup := w.Stamp()
	if setup.runs() && !u.Machine.On {
		u.Machine.Install()
		u.Machine.Write()
	}
	if setup.State == node.Available && !u.Machine.HasSystem {
		u.Machine.Clean()
	}
	if setup.Forgotten {
		w.Log(u.Machine, timeline.Rewound{How: "restore without the hold", From: backup, To: backup})
		w.Log(u.Machine, timeline.Seen{Record: timeline.Record{State: string(node.Available)}})
	}
	if setup.State == node.Enroll {
		u.enrollInUse()
		return
	}
	u.play.site.Create(u.place, func(n *node.Node) {
		n.ProvisionState, n.DisablePowerOff, n.PowerState = setup.State, setup.StaysOn, node.PowerOff
		n.Unread = setup.Forgotten
		if u.Machine.On && !setup.Forgotten {
			n.PowerState = node.PowerOn
		}
	})
	u.recall(setup)
	if setup.State == node.Active && setup.Switched {
		u.try(timeline.Request{Text: "attach the VIF in red", Intent: timeline.Attaches, Network: "red"}, func() error {
			u.VIF = "red"
			u.Machine.Bind(model.Port{Tenant: "red"}, 0)
			return nil
		})
	}
}

// recall gives a new record what Ferrite has learned before the story.
func (u *user) recall(setup Setup) {
	if setup.Inspected {
		u.Inspected()
	}
	if setup.Unseen {
		return
	}
	u.play.site.Refresh(u.Node)
	if setup.State == node.Active {
		u.RecordRoot()
	}
}
