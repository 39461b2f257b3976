// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"time"

	"ferrite/cluster/conductor/drivers"
	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/rules"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
)

// Spec says how a node reaches its machine.
type Spec struct {
	Driver   string // the hardware type
	Deploy   string // the deploy interface
	Media    bool   // ramdisks boot from a virtual CD
	Switched bool   // Neutron moves the machine between networks
	Portless bool   // another node has the machine's cards
	Parent   string // UUID
	Spares   string // how the skip list names the spared disk: "name" or "serial"; "" = there is none
}

var skills, policy = builtIn()

// builtIn returns the real drivers' skills and the default settings, with waits so short that a story can sit them out.
func builtIn() (node.Drivers, node.Policy) {
	var cfg drivers.Config
	cfg.Neutron.Account.Endpoint = "http://neutron.example" // it is never called, and makes the driver declare its parts
	all := cfg.Descriptors()
	p := config.Defaults(all.Policy())
	p.Enabled["network"] = append(p.Enabled["network"], "neutron")
	p.Defaults = map[string]string{"deploy": "direct"}
	for _, wait := range []*time.Duration{&p.DeployWait, &p.CleanWait, &p.ServiceWait, &p.RescueWait, &p.InspectWait, &p.InstallerTimeout} {
		*wait = 4 * time.Minute
	}
	p.SwitchTimeout, p.InstallerSettle = 30*time.Second, 20*time.Second
	return all.Catalog().Drivers, p
}

// Add makes a place for a node of a machine. Create then stores the node.
func (s *Site) Add(m *model.Machine, spec Spec) *Node {
	n := &Node{Machine: m, Spec: spec}
	s.Nodes = append(s.Nodes, n)
	return n
}

// Name returns the UUID of the node at a place of Site.Nodes.
func Name(place int) string { return fmt.Sprint("n", place) }

// Create stores a node. prepare changes its first record, so that a story need not bring it there.
func (s *Site) Create(place int, prepare func(*node.Node)) {
	n := s.Nodes[place]
	d, err := rules.Step(s.env(n, node.Meta{}), nil, node.CreateNode{Node: n.describe(Name(place))})
	if err != nil {
		s.Fail(n, fmt.Errorf("search: a node cannot be created: %w", err))
		return
	}
	s.Accepted[node.CreateNode{}.MsgName()] = true
	prepare(d.Node)
	if card := n.Machine.Cards[0]; !n.Spec.Portless && s.holderOf(card) == nil {
		n.card = card
	}
	s.store(n, d.Node)
	n.namedAt = n.Machine.Place(timeline.SparedDisk)
	n.ledger.Wiped = n.ProvisionState == node.Available
	n.ledger.Dirty = n.Spec.Deploy == "fake"
}

func (n *Node) describe(uuid string) *node.Node {
	spec, address := n.Spec, n.Machine.Address
	in := map[string]string{"deploy": spec.Deploy, "inspect": "agent", "rescue": "agent", "boot": "ipxe", "network": "noop"}
	info := map[string]any{"ipmi_address": address}
	switch spec.Driver {
	case "redfish":
		info = map[string]any{"redfish_address": address, "redfish_system_id": fmt.Sprint("/redfish/v1/Systems/m", n.Machine.Slot)}
		in["firmware"], in["raid"], in["vendor"] = "redfish", "redfish", "redfish"
	case "fake-hardware":
		in, info = map[string]string{"deploy": spec.Deploy}, nil
	}
	if spec.Media {
		in["boot"] = "redfish-virtual-media"
	}
	if spec.Switched {
		in["network"] = "neutron"
	}
	var properties map[string]any
	if spec.Spares != "" {
		properties = spare(n.Machine, spec.Spares)
	}
	return &node.Node{UUID: uuid, Properties: properties, Driver: spec.Driver, Interfaces: in, DriverInfo: info, ParentNode: spec.Parent}
}

func (s *Site) find(uuid string) *Node {
	for _, n := range s.Nodes {
		if n.Node != nil && n.UUID == uuid {
			return n
		}
	}
	return nil
}
