// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// Import describes a move of nodes from Ironic. All objects are as the APIs return them with detail.
type Import struct {
	Nodes, Ports, Portgroups         []map[string]any // of Ironic
	Connectors, Targets, Allocations []map[string]any // of Ironic
	Drivers                          []map[string]any // of Ferrite
	Passwords                        Passwords
	Set                              map[string]any // columns that replace Ironic's values, except for the BMC's address and login
	TakeOver                         bool           // Ferrite will command the BMCs, so Ironic must have stopped doing so
	KeepAvailable                    bool           // available nodes become available again, without a cleaning
}

// Origin is what a node has in Ironic beyond the requests that create it and its ports.
type Origin struct {
	wire.InIronic

	Traits      []any
	Maintenance string   // the reason for staying in maintenance; "" = none
	Dropped     []string // what is not copied
	Notes       []string // what else the operator must know
}

// goals include available only with KeepAvailable, because the usual way there erases disks.
var goals = map[node.State]node.State{
	node.Enroll: node.Enroll, node.Active: node.Active, node.Available: node.Manageable, node.Manageable: node.Manageable,
	node.CleanFailed: node.Manageable, node.InspectFailed: node.Manageable, node.AdoptFailed: node.Manageable,
}

// Records returns the nodes with the given names or UUIDs, or all nodes if there are no names.
func (im *Import) Records(names []string, drivers node.Catalog) (records []Record, err error) {
	var found problems
	matched := map[string]bool{}
	for _, name := range names {
		matched[name] = false
	}
	ports, groups, offered := byNode(im.Ports), byNode(im.Portgroups), Offered(im.Drivers)
	connectors, targets, allocations := byNode(im.Connectors), byNode(im.Targets), byNode(im.Allocations)
	for _, n := range im.Nodes {
		id, name := textOf(n, "uuid"), textOf(n, "name")
		_, byID := matched[id]
		if _, byName := matched[name]; len(names) > 0 && !byID && !byName {
			continue
		}
		matched[id], matched[cmp.Or(name, id)] = true, true
		r := importNode(n, ports[id], groups[id])
		o := r.Origin
		if im.KeepAvailable && o.State == node.Available {
			o.Goal = node.Available
		}
		o.addVIFs(slices.Concat(ports[id], groups[id]))
		o.addVolumes(connectors[id], targets[id])
		o.addAllocation(n, allocations[id])
		o.markAutomaticLessee(n)
		held := notReleased(n, o)
		if !im.TakeOver {
			if held != nil {
				o.Notes = append(o.Notes, "cannot be taken over yet: "+held[0])
			}
			held = nil
		}
		maps.Copy(r.Values, im.Set)
		inspectorAsAgent(r)
		for key := range loginKeys { // these only fill gaps: one user for all would not fit the passwords of Ironic's nodes
			delete(r.Values, key)
		}
		im.Passwords.restore(r, drivers)
		for _, problem := range slices.Concat(redacted(n, targets[id]), unsupported(r.Values, offered, false), held) {
			found.add(r.Source, problem)
		}
		records = append(records, r)
	}
	for _, name := range names {
		if !matched[name] {
			found.add(name, "Ironic has no such node")
		}
	}
	if len(im.Nodes) == 0 {
		found.add("Ironic", "it lists no nodes; with Keystone, use a system-scoped token")
	}
	return records, found.err()
}

func importNode(n map[string]any, ports, groups []map[string]any) Record {
	values := creatable(wire.Nodes, n)
	state := node.State(textOf(n, "provision_state"))
	o := &Origin{InIronic: wire.InIronic{State: state, Goal: goals[state], Instance: map[string]any{}, VIFs: map[string]string{}}}
	o.Traits, _ = n["traits"].([]any)
	if info, ok := values["instance_info"].(map[string]any); ok {
		values["instance_info"] = o.withoutMasked("instance_info", info)
	}
	for _, key := range []string{"instance_uuid", "instance_name", "instance_info", "lessee"} {
		if values[key] != nil {
			o.Instance[key] = values[key]
		}
		delete(values, key)
	}
	for _, key := range []string{"chassis_uuid", "parent_node", "raid_config", "target_raid_config", "console_enabled"} {
		if object, _ := n[key].(map[string]any); len(object) > 0 || textOf(n, key) != "" || n[key] == true {
			o.Dropped = append(o.Dropped, key)
		}
		delete(values, key)
	}
	if n["protected"] == true {
		o.Protection = map[string]any{"protected": true, "protected_reason": n["protected_reason"]}
	}
	// Maintenance that names Ferrite marks the move. Any other reason is about the machine and moves with it.
	delete(values, "maintenance")
	if reason := textOf(n, "maintenance_reason"); n["maintenance"] == true && !strings.Contains(strings.ToLower(reason), "ferrite") {
		o.Maintenance = cmp.Or(reason, "was in maintenance in Ironic")
	}
	var bodies []any
	for _, port := range ports {
		bodies = append(bodies, creatable(wire.Ports, port))
	}
	values["ports"] = bodies
	for _, group := range groups {
		o.Portgroups = append(o.Portgroups, creatable(wire.Portgroups, group))
	}
	return Record{Source: cmp.Or(textOf(n, "name"), textOf(n, "uuid")), Values: values, Origin: o}
}

// inspectorAsAgent replaces the inspect interface that called the service ironic-inspector by its successor.
func inspectorAsAgent(r Record) {
	if textOf(r.Values, "inspect_interface") != "inspector" {
		return
	}
	r.Values["inspect_interface"] = "agent"
	r.Origin.Notes = append(r.Origin.Notes, "gets the inspect interface agent: the rules and data of ironic-inspector are not copied")
}

// notReleased says why Ironic may still command the BMC of a node that is to be taken over.
func notReleased(n map[string]any, o *Origin) []string {
	switch {
	case o.Goal == node.Enroll:
	case o.Goal == "":
		return []string{fmt.Sprintf("it is in state %.40q in Ironic: bring it to active, available or manageable first", o.State)}
	case n["maintenance"] != true:
		return []string{`Ironic still manages it, and both would switch the machine: run "baremetal node maintenance set --reason 'moved to Ferrite' NODE" against Ironic before --wait`}
	case textOf(n, "fault") == "power failure":
		return []string{"Ironic ends maintenance for a power failure by itself: unset maintenance there, then set it again"}
	case n["target_power_state"] != nil:
		return []string{"Ironic is switching its power: try again when that has ended"}
	}
	return nil
}

// withoutMasked returns an object without the members that hold a masked secret, and records them as dropped.
func (o *Origin) withoutMasked(field string, object map[string]any) map[string]any {
	kept := map[string]any{}
	for key, value := range object {
		if strings.Contains(fmt.Sprint(value), node.Masked) {
			o.drop(field + "." + key)
		} else {
			kept[key] = value
		}
	}
	return kept
}

// creatable returns the fields of an object that a POST accepts.
func creatable[T any](table *wire.Table[T], object map[string]any) map[string]any {
	body := map[string]any{}
	for key, value := range object {
		if f, ok := table.Field(key); ok && f.Create && value != nil {
			body[key] = value
		}
	}
	return body
}

func byNode(objects []map[string]any) map[string][]map[string]any {
	groups := map[string][]map[string]any{}
	for _, object := range objects {
		id := textOf(object, "node_uuid")
		groups[id] = append(groups[id], object)
	}
	return groups
}

func textOf(object map[string]any, key string) string {
	text, _ := object[key].(string)
	return text
}
