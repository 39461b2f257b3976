// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"cmp"
	"slices"

	"ferrite/deploy/recognize"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/test/safety/internal/model"
)

// This file has what agents say about their machines, and the records that this is compared with.

// listing is what an agent reports. It is never changed.
type listing struct {
	all    map[string]any // in the agent's layout
	serial string
	disks  []*model.Disk
	own    *node.AgentSeen // nil = it was not compared, or refused
}

// A volume is larger than the local disks, which are all alike. So an agent without hints takes the local disk with the first name.
const (
	diskSize   = float64(480 << 30)
	volumeSize = 2 * diskSize
)

func list(m *model.Machine, disks []*model.Disk) *listing {
	var cards, devices []any
	for _, card := range m.Cards {
		cards = append(cards, map[string]any{"mac_address": card})
	}
	for place, d := range disks {
		device := map[string]any{"name": model.DeviceName(place), "serial": d.Serial, "size": diskSize}
		if d.Owner != nil {
			device["size"], device["tran"] = volumeSize, "iscsi"
		}
		devices = append(devices, device)
	}
	all := map[string]any{"system_vendor": map[string]any{"serial_number": m.Board.Serial}, "interfaces": cards, "disks": devices}
	if !m.HidesBMC {
		all["bmc_address"] = m.Address
	}
	return &listing{all: all, serial: m.Board.Serial, disks: slices.Clone(disks)}
}

// devices returns the disks in the agent's layout. The listing may be nil.
func (l *listing) devices() []any {
	if l == nil {
		return nil
	}
	devices, _ := l.all["disks"].([]any)
	return devices
}

// Inspected gives a node the inventory that an inspection before the story has stored.
func (n *Node) Inspected() {
	n.inventory = list(n.Machine, n.Machine.Disks)
	n.noteListing(n.inventory)
}

// recognize compares an agent with a node, and returns what it has listed.
func (s *Site) recognize(n *Node, a *model.Agent) (*listing, error) {
	l := list(a.Machine, a.Disks)
	own, refusal := recognize.Compare(s.around(n), skills, l.all)
	l.own = own
	if refusal != nil {
		s.Reached["foreign agent"]++
	}
	return l, refusal
}

func (s *Site) around(n *Node) inventory.Around {
	at := inventory.Around{Node: n.summarized(), Machines: index{s}}
	if n.card != "" {
		at.Ports = []*inventory.Port{{Address: n.card}}
	}
	if n.inventory != nil {
		at.Hardware = &inventory.Hardware{Inventory: n.inventory.all}
	}
	at.PortHolder = func(card string) *node.Node {
		if holder := s.holderOf(card); holder != nil {
			return holder.Node
		}
		return nil
	}
	return at
}

// summarized returns the node with the serial number that an actor derives from the BMC's nameplate and the inventory.
func (n *Node) summarized() *node.Node {
	record := *n.Node
	record.Hardware = &node.Summary{Serial: cmp.Or(n.plate, cmp.Or(n.inventory, &listing{}).serial)}
	return &record
}

// holderOf returns the node that has a port for a card; nil = there is none.
func (s *Site) holderOf(card string) *Node {
	for _, n := range s.Nodes {
		if n.Node != nil && n.card == card {
			return n
		}
	}
	return nil
}

// CorrectPorts gives the port of each node the first card of its machine.
func (s *Site) CorrectPorts() {
	for _, n := range s.Nodes {
		if !n.Spec.Portless {
			n.card = n.Machine.Cards[0]
		}
	}
}
