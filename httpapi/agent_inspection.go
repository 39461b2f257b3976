// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// Discovery says whether an inventory from an unknown machine enrolls a node.
type Discovery struct {
	Enabled  bool   `setting:"auto_discovery.enabled"`
	Driver   string `setting:"auto_discovery.driver"`
	MaxNodes int    `setting:"auto_discovery.max_nodes"` // limit on nodes in enroll; the endpoint has no authentication
}

var getInventory = policy.Must("node:inventory:get")

func inspectionRoutes() []route {
	description := openapi.For[hardware.Description]("Hardware")
	return []route{{
		method: get, path: "/nodes/{node}/inventory", since: 81, rule: getInventory, handle: strict(withNode(showInventory)),
		doc: openapi.OK("Show the result of inspection", openapi.Object("inventory!", "object", "plugin_data!", "object")),
	}, {
		method: get, path: "/x/nodes/{node}/hardware", rule: getInventory, handle: strict(withNode(showHardware)),
		doc: openapi.OK("Show a machine's hardware", description),
	}, {
		method: post, path: "/x/nodes/{node}/hardware/refresh", rule: policy.Must("node:hardware:refresh"), handle: strict(withNode(refreshHardware)),
		doc: openapi.NoContent("Read model, serial number and firmware from the BMC", nil),
	}, {
		method: post, path: "/x/nodes/{node}/hardware/compare", rule: policy.Must("node:hardware:refresh"), handle: compareSerial,
		doc: openapi.Call("Compare a serial number with the BMC's, and hold the node if it differs", http.StatusOK,
			openapi.Object("serial!", "string"), openapi.For[wire.SerialVerdict]("SerialVerdict")),
	}, {
		method: post, path: "/continue_inspection", handle: continueInspection, // public (isPublic), so it names no rule
		doc: openapi.Call("Deliver an agent's inventory", http.StatusAccepted, openapi.Object("inventory!", "object"), openapi.Object(), "node_uuid"),
	}}
}

func showInventory(r *request, n *node.Node) error {
	h, ok := persistence.One[inventory.Hardware](r.s.cfg.Store, n.UUID)
	if !ok {
		return refuse(node.NotFound, "No inventory of node %s: it has not been inspected.", n.UUID)
	}
	shown, _ := node.Conceal(map[string]any{"inventory": h.WithAgentTypes(), "plugin_data": h.PluginData}, true)
	r.json(http.StatusOK, wire.AppendValue(r.buffer(), shown))
	return nil
}

func showHardware(r *request, n *node.Node) error {
	store := r.s.cfg.Store
	inspected, _ := persistence.One[inventory.Hardware](store, n.UUID)

	var firmware *inventory.Firmware
	if policy.Must("node:firmware:get").Allows(r.who, targetOf(n)) {
		firmware, _ = persistence.One[inventory.Firmware](store, n.UUID)
	}
	var cards []*inventory.Port
	if policy.Must("port:list").Allows(r.who, targetOf(n)) {
		cards = persistence.Of[inventory.Port](store, n.UUID)
	}
	return r.marshal(http.StatusOK, hardware.Describe(n, inspected, firmware, cards))
}

func refreshHardware(r *request, n *node.Node) error {
	return r.submit(n, node.RefreshHardware{}, http.StatusNoContent)
}

func compareSerial(r *request) error {
	args, err := r.arguments("serial")
	if err != nil {
		return err
	}
	serial, _ := args["serial"].(string)
	if strings.TrimSpace(serial) == "" {
		return invalid("Invalid serial: wanted the machine's serial number, found %s", wire.Shown(args["serial"]))
	}

	n, err := r.theNode()
	if err != nil {
		return err
	}
	verdict, err := r.caller().CompareSerial(context.Background(), n, serial)
	if err != nil {
		return err
	}
	return r.marshal(http.StatusOK, verdict)
}

// continueInspection takes an agent's inventory (spec agent.md section 8). Agents send no version, so 1.1 is served too.
func continueInspection(r *request) error {
	if r.minor() > wire.MinMinor && r.minor() < 84 {
		return refuse(node.NotFound, "API version does not allow continue_inspection: wanted 1.84 or later.")
	}
	if err := r.allow("node_uuid"); err != nil {
		return err
	}
	id, _ := r.arg("node_uuid")
	if id != "" && !wire.IsUUID(id) {
		return invalid("Expected UUID for node_uuid: %s", wire.Shown(id))
	}
	report, err := wire.ParseReport(r.ctx.PostBody())
	if err != nil {
		r.s.cfg.Logger.Info("an inventory was refused", "reason", err.Error(), "from", r.ctx.RemoteIP().String())
		return err
	}
	if id == "" && len(report.MACs)+len(report.BMCs) == 0 {
		return invalid("No lookup information provided: wanted a valid MAC address, a BMC address or node_uuid.")
	}
	n, err := r.inspectedNode(strings.ToLower(id), report)
	if err != nil {
		return err
	}
	token := node.Masked
	if r.minor() >= 84 && n.Inspects() {
		if token, err = r.agentToken(n, true); err != nil {
			return err
		}
	}
	if _, err := r.do(n.UUID, report.ContinueInspection); err != nil {
		return err
	}
	if r.s.cfg.RamdiskLogs != nil {
		r.s.cfg.RamdiskLogs.Inspected(n, report.Logs)
	}
	if r.minor() >= 84 {
		r.showToAgent(http.StatusAccepted, n, token)
	} else {
		r.json(http.StatusAccepted, wire.AppendValue(r.buffer(), map[string]any{"uuid": n.UUID}))
	}
	return nil
}

// inspectedNode finds the one node that a report is about, or enrolls it.
func (r *request) inspectedNode(id string, report wire.Report) (*node.Node, error) {
	found := r.candidates(id, report)
	switch {
	case len(found) == 1 && found[0].TakesInventory():
		return found[0], nil
	case len(found) == 1:
		r.reportStray(found[0])
		return nil, r.unmatched(report, fmt.Sprintf("node %s is in state %q and expects none", found[0].UUID, found[0].ProvisionState))
	case len(found) > 1:
		return nil, r.unmatched(report, fmt.Sprintf("its addresses belong to nodes %s and %s", found[0].UUID, found[1].UUID))
	case id != "" || !r.s.cfg.Discovery.Enabled || len(report.MACs) == 0:
		return nil, r.unmatched(report, "no node matches it")
	}
	return r.discover(report)
}

// candidates are the nodes that the UUID and the MAC addresses point to. A BMC address that belongs to exactly one node
// under inspection comes before the MAC addresses, which are not always unique.
func (r *request) candidates(id string, report wire.Report) (found []*node.Node) {
	if id != "" {
		n := r.machineOf(id, nil)
		if n == nil {
			return nil
		}
		found = append(found, n)
	}
	for _, n := range r.nodesOf(report.MACs) {
		if n.UUID != id {
			found = append(found, n)
		}
	}
	drivers := r.s.cfg.Hardware.Drivers()
	atBMC := func(n *node.Node) bool { return slices.Contains(report.BMCs, drivers.BMCAddress(n)) }
	if id != "" && atBMC(found[0]) {
		return found[:1]
	}
	if id != "" || len(report.BMCs) == 0 || len(found) == 1 && atBMC(found[0]) {
		return found
	}
	var behind []*node.Node
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		if atBMC(n) && (!n.Inspects() || !n.Unproven) { // an inspection begins with a login, so this address was written since
			behind = append(behind, n)
		}
		return true
	})
	if slices.ContainsFunc(behind, (*node.Node).LoggedIn) { // anybody can write an address into a node (A6)
		behind = slices.DeleteFunc(behind, func(n *node.Node) bool { return !n.LoggedIn() && !n.TakesInventory() })
	}
	if len(found) == 0 || len(behind) == 1 && behind[0].TakesInventory() {
		return behind
	}
	return found
}

// unmatched logs the reason for the operator. The anonymous sender learns nothing about which nodes exist.
func (r *request) unmatched(report wire.Report, why string) error {
	r.s.cfg.Logger.Info("an inventory was refused", "reason", why, "macs", report.MACs[:min(len(report.MACs), 8)], "bmc", report.BMCs)
	return refuse(node.NotFound, "Resource could not be found.")
}

// discover enrolls a machine. The UUID derives from its MAC addresses, so a repeated request finds the node instead of making a second.
func (r *request) discover(report wire.Report) (*node.Node, error) {
	id := uuid.NewSHA1(uuid.NameSpaceURL, []byte("ferrite:discovered:"+strings.Join(report.MACs, ","))).String()
	if n := r.machineOf(id, nil); n != nil {
		return n, nil
	}
	waiting := 0
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		if n.Discovered() {
			waiting++
		}
		return true
	})
	if waiting >= r.s.cfg.Discovery.MaxNodes {
		return nil, r.unmatched(report, fmt.Sprintf("%d discovered nodes are in enroll: manage or delete some, or raise auto_discovery.max_nodes", waiting))
	}
	n, err := wire.NewNode(map[string]any{"uuid": id, "driver": r.s.cfg.Discovery.Driver}, wire.MaxMinor)
	if err != nil {
		return nil, err
	}
	n.DriverInternalInfo = map[string]any{node.AutoDiscovered: true}
	return ask[*node.Node](r, id, node.CreateNode{Node: n})
}

// machineOf finds a node by its UUID, else by the MAC addresses of its ports; nil = no match or several.
func (r *request) machineOf(uuid string, macs []string) *node.Node {
	if uuid != "" {
		n, _ := r.s.cfg.Store.Node(strings.ToLower(uuid))
		return n
	}
	found := r.nodesOf(macs)
	if len(found) > 1 {
		r.s.cfg.Logger.Warn("a machine's MAC addresses belong to two nodes, so it is taken for neither: delete the wrong port",
			"nodes", []string{found[0].UUID, found[1].UUID}, "macs", macs[:min(len(macs), 8)])
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// nodesOf returns the nodes that the MAC addresses of one machine identify.
func (r *request) nodesOf(macs []string) (found []*node.Node) {
	var seen []string
	for _, mac := range macs {
		k, _ := r.s.cfg.Store.Holder("mac/" + mac)
		p, ok := persistence.One[inventory.Port](r.s.cfg.Store, k.ID)
		if !ok || inventory.SharedMAC(mac) || slices.Contains(seen, p.NodeUUID) {
			continue
		}
		seen = append(seen, p.NodeUUID)
		if !inventory.Identifies(macs, persistence.Of[inventory.Port](r.s.cfg.Store, p.NodeUUID)) {
			r.s.cfg.Logger.Warn("a machine has a locally administered MAC address of a node but none of its factory addresses, so it is not taken for that node: correct the node's ports",
				"node", p.NodeUUID, "mac", mac)
		} else if n, ok := r.s.cfg.Store.Node(p.NodeUUID); ok {
			found = append(found, n)
		}
	}
	return found
}
