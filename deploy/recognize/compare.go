// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recognize

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/inventory"
	"ferrite/node"
)

// AcceptKey is the key of driver_info by which an operator accepts a machine. Its value stands for that one machine, so it can stay.
const AcceptKey = "accept_agent_of"

// evidence is what one kind of fact says about the machine.
type evidence int

const (
	silent evidence = iota
	agrees
	differs
)

// comparison is one agent's report beside the record of its node.
type comparison struct {
	inventory.Around
	drivers  node.Drivers
	now, was report

	serial, address, cards, disks evidence
}

// Compare refuses an agent that runs on another machine than that of at.Node. reported is its inventory. The note is for the node's
// history; "" = there is nothing to say.
func Compare(at inventory.Around, drivers node.Drivers, reported map[string]any) (note string, _ error) {
	c := &comparison{Around: at, drivers: drivers, now: read(reported)}
	if at.Hardware != nil && !at.Hardware.ByBMC() {
		c.was = read(at.Hardware.Inventory)
	}
	c.serial, c.address, c.cards, c.disks = c.compareSerial(), c.compareAddress(), c.compareCards(), c.compareDisks()
	atOwnBMC := c.address == agrees || c.now.bmcs == nil
	if c.contradictions() == 0 && atOwnBMC { // the usual case needs no other node
		return "", nil
	}
	switch foreign, owner := c.judge(); {
	case foreign && c.endangers(owner):
		return "", c.refusal(owner)
	case at.Node.DriverInfo[AcceptKey] == c.now.mark():
		return "", nil
	case foreign:
		return "", c.refusal(owner)
	case c.serial == differs:
		return fmt.Sprintf("The machine is taken to have a new board. Its agent reports %s; the inventory has %s.", c.now, c.was), nil
	default:
		return "", nil
	}
}

// endangers reports whether the agent may see the disks of a node in use, so that no acceptance counts. owner may be nil.
func (c *comparison) endangers(owner *node.Node) bool {
	return owner != nil && owner.InUse() && c.disks != agrees
}

// judge weighs the evidence, the strongest first. owner is the node that the machine seems to belong to; nil = it is not known.
func (c *comparison) judge() (foreign bool, owner *node.Node) {
	twins, twin := c.others(c.hasSerial)
	withOwn := twins == 1 && c.serial == agrees
	if twins > 1 || withOwn { // a number that several machines have
		c.serial = silent
	}
	_, neighbour := c.others(c.hasBMC)
	atNeighbour := neighbour != nil && c.atStrangeBMC()
	switch {
	case c.serial == differs && twin != nil:
		return true, twin
	case c.disks == differs && atNeighbour: // an equal serial number is then a default that no other record has yet
		return true, neighbour
	case c.serial == agrees && c.was.serial != "":
		return false, nil
	case c.cards == differs && c.cardHolder() != nil: // the node's BMC has started the machine of another node's ports
		return true, c.cardHolder()
	case c.serial == agrees, c.disks == agrees:
		return false, nil
	case c.address == agrees && c.cards == agrees: // the board and the disks may both be new
		return false, nil
	case atNeighbour, neighbour != nil && c.disks == differs && c.address != agrees: // the inventory's address may have been exchanged since
		return true, neighbour
	}
	// One part that differs is a repair.
	return c.serial == differs || c.contradictions() > 1, nil
}

func (c *comparison) contradictions() int {
	all := []evidence{c.serial, c.address, c.cards, c.disks}
	return len(slices.DeleteFunc(all, func(e evidence) bool { return e != differs }))
}

// compareSerial lets the BMC's serial number confirm a machine that no agent has reported yet, but never contradict one.
func (c *comparison) compareSerial() evidence {
	switch {
	case c.now.serial == "":
		return silent
	case strings.EqualFold(c.now.serial, c.was.serial):
		return agrees
	case c.was.serial != "":
		return differs
	case strings.EqualFold(c.now.serial, c.Node.Summary().Serial):
		return agrees
	default:
		return silent
	}
}

// compareAddress does not hold the node's address against the agent's, since the conductor may reach the BMC through a proxy or NAT.
func (c *comparison) compareAddress() evidence {
	switch {
	case slices.Contains(c.now.bmcs, c.drivers.BMCAddress(c.Node)):
		return agrees
	case c.now.bmcs != nil && c.was.bmcs != nil && !overlap(c.now.bmcs, c.was.bmcs):
		return differs
	default:
		return silent
	}
}

// atStrangeBMC reports whether the agent's BMC has neither the node's address, nor one that an inspection has accepted.
func (c *comparison) atStrangeBMC() bool {
	return c.address != agrees && c.drivers.BMCAddress(c.Node).IsValid() && !overlap(c.now.bmcs, c.was.bmcs)
}

// compareCards leaves out the ports that were made from a BMC's list, because that BMC may be another machine's.
func (c *comparison) compareCards() evidence {
	provisional, _ := c.Node.DriverInternalInfo[node.PreCreatedPorts].([]any)
	var ports []string
	for _, p := range c.Ports {
		if p.Identifying() && !slices.Contains(provisional, any(p.Address)) {
			ports = append(ports, p.Address)
		}
	}
	switch {
	case overlap(ports, c.now.macs):
		return agrees
	case ports != nil && c.now.macs != nil:
		return differs
	default:
		return silent
	}
}

// compareDisks needs most of the disks to agree, because one may have been moved together with the card.
func (c *comparison) compareDisks() evidence {
	known := c.now.disks.KnownFrom(c.was.disks)
	switch {
	case 2*known > len(c.now.disks):
		return agrees
	case known == 0 && c.now.disks != nil && c.was.disks != nil:
		return differs
	default:
		return silent
	}
}

func overlap[T comparable](a, b []T) bool {
	return slices.ContainsFunc(a, func(x T) bool { return slices.Contains(b, x) })
}

// others counts the other nodes with some property, and returns one of them. A parent and its child may show the same facts.
func (c *comparison) others(has func(*node.Node) bool) (count int, one *node.Node) {
	n := c.Node
	count = c.Nodes(func(other *node.Node) bool {
		related := other.UUID == n.UUID || other.UUID == n.ParentNode || other.ParentNode == n.UUID
		if related || !has(other) {
			return false
		}
		one = other
		return true
	})
	return count, one
}

// hasSerial passes over a second node of the node's own machine.
func (c *comparison) hasSerial(other *node.Node) bool {
	if c.now.serial == "" || !strings.EqualFold(other.Summary().Serial, c.now.serial) {
		return false
	}
	own := c.drivers.BMCAddress(c.Node)
	second := own.IsValid() && own == c.drivers.BMCAddress(other)
	return c.Node.Trusts(other) && !second
}

func (c *comparison) hasBMC(other *node.Node) bool {
	hasSay := other.LoggedIn() || c.Node.Trusts(other) // A6; a machine that is enrolled as in use may never have been verified
	return hasSay && slices.Contains(c.now.bmcs, c.drivers.BMCAddress(other))
}

// cardHolder returns another node that has a port for one of the agent's cards; nil = there is none.
func (c *comparison) cardHolder() *node.Node {
	for _, mac := range c.now.macs {
		holder := c.PortHolder(mac)
		if holder != nil && holder.UUID != c.Node.UUID && c.Node.Trusts(holder) {
			return holder
		}
	}
	return nil
}

func (c *comparison) refusal(owner *node.Node) error {
	machine := "another machine"
	if owner != nil {
		machine = "the machine of " + c.Node.Mention(owner)
	}
	earlier := ""
	if c.was.macs != nil {
		earlier = "; the inventory has " + c.was.String()
	}
	if c.endangers(owner) {
		return fmt.Errorf("the agent seems to run on %s, which is in use, and stays in the ramdisk until it is restarted. "+
			"Correct this node's ports or its BMC's address; driver_info.%s cannot accept that machine. The agent reports %s%s", machine, AcceptKey, c.now, earlier)
	}
	return fmt.Errorf("the agent seems to run on %s, which stays in the ramdisk until it is restarted. Correct the node's ports or its BMC's address, "+
		`or accept the machine with "ferrite node set %s driver_info.%s=%s"; then repeat the request. The agent reports %s%s`,
		machine, c.Node.UUID, AcceptKey, c.now.mark(), c.now, earlier)
}
