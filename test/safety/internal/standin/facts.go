// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"time"

	"ferrite/node"
)

var (
	powerTargets = []node.PowerState{node.PowerOn, node.PowerOff, node.Rebooting, node.SoftRebooting, node.SoftPowerOff}
	bootDevices  = []string{"pxe", "disk", "cdrom"}
	fakeCleaning = []node.StepSpec{{Interface: "deploy", Step: "one", Priority: 2}, {Interface: "deploy", Step: "two", Priority: 1}}
)

// unconfirmedFor is how long after a restart a record needs a reading that matches it.
const unconfirmedFor = time.Hour

func (s *Site) facts(n *Node) node.Facts {
	f := node.Facts{Drivers: skills, Kin: kin{s}, Trust: s.Trust, PowerTargets: powerTargets, PowerSync: true, BootDevices: bootDevices}
	f.Now = start.Add(s.world.Now())
	if n.Node == nil {
		return f
	}
	f.Portless, f.Findings = n.Spec.Portless, &node.Findings{}
	f.Disks = n.inventory.devices()
	if n.Spec.Deploy == "fake" {
		f.CleanSteps, f.NoMachine = fakeCleaning, true
	}
	recent := n.Created < s.Trust.Restarted && s.world.Now() < s.restartedAt+unconfirmedFor
	f.Unconfirmed = recent && n.confirmedAt < s.restartedAt
	for _, other := range f.Kin.SameMachine(n.Node) {
		if other.Contends() {
			f.Shared = "node " + other.UUID + " has the same BMC"
		}
	}
	for _, child := range f.Kin.Children(n.Node) {
		if child.PowerState == node.PowerOn {
			f.ChildrenOn = append(f.ChildrenOn, child.UUID)
		}
	}
	if n.Spec.Switched {
		f.Wiring = s.wiring(n)
	}
	if n.OwnPort {
		f.InNeutron = "a port of ours is bound"
	}
	return f
}

// addFacts adds those that only some messages need.
func (s *Site) addFacts(f *node.Facts, n *Node, m node.Msg) {
	if _, inspects := m.(node.ContinueInspection); inspects {
		f.Findings = new(s.findings)
	}
	if seen, judges := n.JudgedBy(m); judges {
		f.Holders = index{s}.Holders(n.Node, n.Node.Machine.Copy().Identity, seen)
		if n.card != "" {
			f.Cards = []string{n.card}
		}
	}
}

func (s *Site) wiring(n *Node) node.Wiring {
	if write := n.CleanUp().Write; write != n.writeSeen {
		n.writeSeen, n.writeSeenAt = write, s.world.Now()
	}
	w := node.Wiring{Cabled: true, OwnPorts: n.OwnPort, Waited: s.world.Now() - n.writeSeenAt}
	if n.VIF != "" {
		w.VIFs = []string{n.VIF}
	}
	return w
}

// kin implements node.Kin.
type kin struct{ s *Site }

func (k kin) Parent(n *node.Node) *node.Node {
	if parent := k.s.find(n.ParentNode); parent != nil {
		return parent.Node
	}
	return nil
}

func (k kin) Children(n *node.Node) []*node.Node {
	return k.pick(n, func(_, other *Node) bool { return other.ParentNode == n.UUID })
}

func (k kin) SameMachine(n *node.Node) []*node.Node {
	return k.pick(n, func(own, other *Node) bool { return sameBMC(own, other) && other.Machine.Slot == own.Machine.Slot })
}

func (k kin) SameBMC(n *node.Node) []*node.Node {
	return k.pick(n, func(own, other *Node) bool {
		return sameBMC(own, other) && other.Machine.Slot != own.Machine.Slot
	})
}

// sameBMC goes by the records, as a conductor does.
func sameBMC(a, b *Node) bool { return a.address(a.Node) == b.address(b.Node) }

func (k kin) pick(n *node.Node, related func(own, other *Node) bool) (found []*node.Node) {
	own := k.s.find(n.UUID)
	for _, other := range k.s.Nodes {
		if other != own && other.Node != nil && related(own, other) {
			found = append(found, other.Node)
		}
	}
	return found
}
