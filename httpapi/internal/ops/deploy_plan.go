// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/netip"

	"ferrite/deploy/instance"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hostaddr"
	"ferrite/node/inventory/wire"
	"ferrite/node/rootdevice"
	"ferrite/persistence"
)

// PlanInstallation returns what a deployment or a rebuild would do to a node, and the message that does it. There is no message if the
// answer is Unchanged.
func (c Caller) PlanInstallation(ctx context.Context, n *node.Node, q instance.Request) (instance.Answer, node.SetProvision, error) {
	if err := c.authorizeLease(n, q); err != nil {
		return instance.Answer{}, node.SetProvision{}, err
	}
	plan, err := c.planInstance(ctx, n, q)
	if err != nil {
		return plan.Answer, node.SetProvision{}, CannotInstall(q, n, err)
	}
	if plan.Unchanged {
		return plan.Answer, node.SetProvision{}, nil
	}

	for _, rule := range furtherRules(q, c.Hardware.Drivers().Of(n, "network")) {
		if err := c.Require(rule, TargetOf(n)); err != nil {
			return plan.Answer, node.SetProvision{}, err
		}
	}

	m, err := wire.Provision(q.Verb(), map[string]any{"configdrive": plan.Drive}, wire.MaxMinor, nil)
	if err != nil {
		return plan.Answer, m, err
	}
	m.Project = c.Who.Project
	m.Lessee = q.Lessee
	m.Installer = plan.Installer
	if len(plan.Patch) > 0 || m.Installer != nil {
		m.Changes, err = c.instanceChanges(n, plan.Patch)
	}
	return plan.Answer, m, err
}

// authorizeLease holds a deployment that names a lessee to the rules of a PATCH that sets one.
func (c Caller) authorizeLease(n *node.Node, q instance.Request) error {
	if q.Lessee == "" {
		return nil
	}
	return cmp.Or(
		c.Require(policy.Must("node:update:lessee"), TargetOf(n)),
		c.RequireCall(http.MethodPatch, n.UUID, n.Name, ""),
	)
}

// CannotInstall is the refusal of a deployment or a rebuild of one node.
func CannotInstall(q instance.Request, n *node.Node, cause error) error {
	return errcode.Mark(errcode.Marked(cause),
		invalid("Cannot %s %s: %s.", node.VerbEvent(q.Verb()), cmp.Or(n.Name, n.UUID), cause))
}

// instanceChanges checks the patch of a plan like a client's PATCH.
func (c Caller) instanceChanges(n *node.Node, patch []instance.Op) (*node.UpdateNode, error) {
	body, err := json.Marshal(patch)
	if err != nil {
		return nil, err
	}
	parsed, err := wire.Nodes.ParsePatch(body, wire.MaxMinor)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(c.RequireCall(http.MethodPatch, n.UUID, n.Name, ""), c.AuthorizePatch(n, parsed)); err != nil {
		return nil, err
	}

	changes, err := wire.PatchNode(n, parsed, wire.MaxMinor)
	return &changes, err
}

// planInstance gathers what the caller may know of a machine and of the image, and applies the request to that.
func (c Caller) planInstance(ctx context.Context, n *node.Node, q instance.Request) (instance.Plan, error) {
	image, err := q.Source(c.Images.Find)
	if err != nil {
		return instance.Plan{}, err
	}

	skills := c.Hardware.Drivers().Of(n, "deploy")
	m := instance.Machine{
		Node: n, WritesDisks: !skills.Pretends && !skills.Netboot, FromMemory: skills.Netboot, OwnSteps: skills.Install != nil,
		Ports: persistence.Of[inventory.Port](c.Store, n.UUID), Groups: persistence.Of[inventory.Portgroup](c.Store, n.UUID),
		Holder: func(ip netip.Addr) string { return c.holderOf(ip, n, q.Replaces) },
	}

	asked := image.On(n)
	barred := cmp.Or(c.Require(policy.Must("node:update_instance_info"), TargetOf(n)), c.guardMembers("instance_info", nil, asked.InstanceInfo))
	if barred == nil && m.WritesDisks && image.URL != "" { // nothing is fetched for a caller who will be refused
		c.Leave()
		m.Image = c.Preflight.Content(ctx, asked)
	}
	if !m.Image.Seen && q.Found != nil {
		m.Image = q.Found.Content
	}

	if c.Require(policy.Must("node:inventory:get"), TargetOf(n)) == nil {
		addHardware(&m, c.Store, q)
	} else if q.RootDisk != "" {
		return instance.Plan{}, errors.New("only those who may read its inventory can choose a disk from it")
	}
	return q.Plan(image, m)
}

// furtherRules returns the rules that a deployment needs beyond those of a PATCH and a provision request.
func furtherRules(q instance.Request, network node.Skills) (rules []*policy.Rule) {
	if q.SetsNetwork() { // an address or a VLAN on the site's network is not a lessee's to choose
		rules = append(rules, policy.Must("node:update:network_data"))
	}
	if q.Installer != nil { // its PATCH may be empty
		rules = append(rules, policy.Must("node:update_instance_info"))
	}
	if q.Installer != nil && network.Isolates { // what runs in the provisioning network, as deploy_kernel says
		rules = append(rules, policy.Must("node:update:driver_info"))
	}
	if q.Installer != nil && q.Installer.RiskProtectedDisks { // the end of skip_block_devices
		rules = append(rules, policy.Must("node:update:properties"))
	}
	return rules
}

// addHardware gives a machine its disks and network cards. The inventory is read only for what the record lacks.
func addHardware(m *instance.Machine, store persistence.DiskReader, q instance.Request) {
	known := m.KnownDisks()
	if known == "" || q.SetsNetwork() {
		if h := persistence.InventoryOf(store, m.UUID, "disks", "interfaces"); h != nil {
			found := h.WithAgentTypes()
			m.Disks, _ = found["disks"].([]any)
			m.NICs, _ = found["interfaces"].([]any)
		}
	}
	if known != "" {
		m.Disks = known.Devices()
	}
	if rootdevice.AgentDisks(m.Disks) != nil {
		m.Root = func(n *node.Node) (map[string]any, bool) {
			root := flowplan.ForecastDisks(n, m.Disks).Root()
			return root.Disk, root.Recorded
		}
	}
}

// holderOf names another node with an address. Only nodes of the same owner count: projects may use the same networks (A2, A6).
func (c Caller) holderOf(ip netip.Addr, n *node.Node, except string) (name string) {
	c.Store.Nodes(nil, func(other *node.Node) bool {
		if other.UUID == n.UUID || other.UUID == except || other.PlacedOwner != n.PlacedOwner {
			return true
		}
		remark, taken := hostaddr.Taken(other.NetworkData, other.InstanceInfo, other.FormerNetwork())[ip]
		if taken && c.Require(policy.Must("node:get"), TargetOf(other)) == nil {
			name = cmp.Or(other.Name, other.UUID) + remark
		}
		return name == ""
	})
	return name
}

// ForecastDisks reads the record of a node's disks, or else its inventory.
func ForecastDisks(store persistence.DiskReader, n *node.Node) *flowplan.DiskForecast {
	if n.KnownDisks() != "" {
		return flowplan.ForecastDisks(n, nil)
	}
	return flowplan.ForecastDisks(n, persistence.DisksOf(store, n.UUID))
}
