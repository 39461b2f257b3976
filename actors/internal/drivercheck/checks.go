// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drivercheck

import (
	"cmp"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory"
)

// Checks implements node.FlowChecks.
type Checks struct {
	Drivers map[string]*bmc.Driver // by interface name
	Skills  node.Drivers
	Policy  func() *node.Policy
	Records func(uuid string) inventory.Records
}

// Driver returns the driver of a node's interface kind; nil = there is none, or it is disabled.
func (c *Checks) Driver(n *node.Node, kind string) *bmc.Driver {
	if c.Policy().Off(n, kind) != "" {
		return nil
	}
	return c.Drivers[n.Interfaces[kind]]
}

// Missing says why an interface of a node has no driver.
func (c *Checks) Missing(n *node.Node, kind string) string {
	why := "is not built yet"
	if kind == "network" {
		why = "needs Neutron: set auth_url in the section [neutron]"
	}
	return cmp.Or(c.Policy().Off(n, kind), kind+" interface \""+n.Interfaces[kind]+"\" "+why)
}

// Info says why driver_info does not suit the driver of an interface.
func (c *Checks) Info(n *node.Node, kind string) string {
	d, served := c.Driver(n, kind), c.Skills.Serves(n, kind) && !c.Skills.Of(n, kind).Pretends
	if d == nil || d.Validate == nil || !served {
		return ""
	}
	return text(d.Validate(n))
}

// Ramdisk says why the node has no agent to boot.
func (c *Checks) Ramdisk(n *node.Node) string {
	return c.ramdisk(n, bmc.RamdiskValidator.ValidateRamdisk)
}

// AgentFiles implements node.FlowChecks.
func (c *Checks) AgentFiles(n *node.Node) string {
	return c.ramdisk(n, bmc.RamdiskValidator.ValidateFiles)
}

func (c *Checks) ramdisk(n *node.Node, check func(bmc.RamdiskValidator, *node.Node) error) string {
	if d := c.Driver(n, "deploy"); d != nil && d.Ramdisk != nil {
		return text(check(d.Ramdisk, n))
	}
	return ""
}

// Files implements node.FlowChecks.
func (c *Checks) Files(n *node.Node, u node.Use) []node.File {
	if d := c.Driver(n, u.Interface()); d != nil && d.Uses != nil {
		return d.Uses.Files(n, u)
	}
	return nil
}

// Use implements node.FlowChecks.
func (c *Checks) Use(n *node.Node, u node.Use) string {
	switch d := c.Driver(n, u.Interface()); {
	case d == nil:
	case u == node.UseAgent:
		return c.ramdisk(n, bmc.RamdiskValidator.ValidateBoot)
	case u == node.UseImage || u == node.UseInstance:
		if d.Image != nil {
			return text(d.Image.ValidateImage(n))
		}
	case d.Agent != nil && !c.Skills.Of(n, "boot").Pretends: // with fake boot the operator starts the agent
		return text(d.Agent.ValidateAgent(n, u.Interface()))
	}
	return ""
}

// Parts implements node.FlowChecks.
func (c *Checks) Parts(n *node.Node, kind string, flow node.FlowKind) string {
	d := c.Driver(n, kind)
	if d == nil || d.CheckFlow == nil || !c.Skills.Serves(n, kind) {
		return ""
	}
	return text(d.CheckFlow(n, string(flow), c.Records(n.UUID)))
}

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
