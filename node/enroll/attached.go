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

// tenantVIF is the key of a port's internal_info that Nova reads. The ports that Ironic creates for its ramdisk have keys with the same ending.
const tenantVIF = "tenant_vif_port_id"

// addVIFs notes the VIFs of ports or port groups.
func (o *Origin) addVIFs(places []map[string]any) {
	for _, place := range places {
		info, _ := place["internal_info"].(map[string]any)
		if vif := textOf(info, tenantVIF); vif != "" {
			o.VIFs[textOf(place, "uuid")] = vif
		}
		for _, key := range slices.Sorted(maps.Keys(info)) {
			if key != tenantVIF && strings.HasSuffix(key, "_vif_port_id") && textOf(info, key) != "" {
				o.drop("a port's " + key)
			}
		}
	}
}

// addVolumes notes volume connectors and targets.
func (o *Origin) addVolumes(connectors, targets []map[string]any) {
	for _, c := range connectors {
		o.Connectors = append(o.Connectors, creatable(wire.VolumeConnectors, c))
	}
	for _, t := range targets {
		body := creatable(wire.VolumeTargets, t)
		if properties, ok := body["properties"].(map[string]any); ok {
			body["properties"] = o.withoutMasked("a volume target's properties", properties)
		}
		o.Targets = append(o.Targets, body)
		if fmt.Sprint(t["boot_index"]) == "0" && textOf(t, "volume_type") == "iscsi" {
			o.Notes = append(o.Notes, "boots from a volume: its first reboot must be requested from Ferrite, which then renews its DHCP options and CHAP password")
		}
	}
}

// addAllocation notes the request that gives a node its allocation again. The search is over, so the request names this node alone.
func (o *Origin) addAllocation(n map[string]any, allocations []map[string]any) {
	id := textOf(n, "allocation_uuid")
	if id == "" {
		return
	}
	i := slices.IndexFunc(allocations, func(a map[string]any) bool { return textOf(a, "uuid") == id })
	if i < 0 || o.Goal != node.Active && (o.Goal != node.Available || o.Maintenance != "") {
		o.drop("allocation_uuid")
		return
	}
	body := creatable(wire.Allocations, allocations[i])
	traits, _ := body["traits"].([]any)
	// The node's traits and class may have changed since it was chosen.
	body["traits"] = slices.DeleteFunc(append([]any{}, traits...), func(t any) bool {
		return !slices.ContainsFunc(o.Traits, func(has any) bool { return fmt.Sprint(has) == fmt.Sprint(t) })
	})
	delete(body, "candidate_nodes")
	delete(body, "resource_class")
	if o.Goal == node.Active {
		body["node"] = n["uuid"]
	} else {
		body["candidate_nodes"], body["resource_class"] = []any{n["uuid"]}, n["resource_class"]
		delete(o.Instance, "instance_uuid") // only a free node is allocated, which sets this again
	}
	o.Allocation = body
}

// markAutomaticLessee keeps a lessee that Ironic would remove at undeploy from becoming a permanent one.
func (o *Origin) markAutomaticLessee(n map[string]any) {
	if internal, _ := n["driver_internal_info"].(map[string]any); internal[node.AutomaticLessee] != true || o.Instance["lessee"] == nil {
		return
	}
	if o.Goal != node.Active {
		delete(o.Instance, "lessee")
		o.drop("the automatic lessee")
		return
	}
	info, _ := o.Instance["instance_info"].(map[string]any)
	o.Instance["instance_info"] = node.With(info, node.AutomaticLessee, true)
}

func (o *Origin) drop(what string) {
	if !slices.Contains(o.Dropped, what) {
		o.Dropped = append(o.Dropped, what)
	}
}

// redacted names what Ironic's policy hides from the account. A copy without it would look complete.
func redacted(n map[string]any, targets []map[string]any) (problems []string) {
	const hidden = "Ironic hides %s from this account: use the token of a system-scoped admin"
	for _, field := range []string{"driver_info", "driver_internal_info"} {
		if info, _ := n[field].(map[string]any); strings.HasPrefix(textOf(info, "content"), "** Redacted") {
			problems = append(problems, fmt.Sprintf(hidden, field))
		}
	}
	if slices.ContainsFunc(targets, func(t map[string]any) bool {
		properties, _ := t["properties"].(map[string]any)
		return properties["redacted_contents"] != nil
	}) {
		problems = append(problems, fmt.Sprintf(hidden, "the properties of volume targets"))
	}
	return problems
}

// Notes returns what the operator must know about the move as a whole. records are those that Records has returned.
func (im *Import) Notes(records []Record) (notes []string) {
	var waiting []string
	for _, a := range im.Allocations {
		if textOf(a, "node_uuid") == "" {
			waiting = append(waiting, cmp.Or(textOf(a, "name"), textOf(a, "uuid")))
		}
	}
	if len(waiting) > 0 {
		notes = append(notes, fmt.Sprintf("not copied: allocations without a node (%d, such as %s)", len(waiting), waiting[0]))
	}
	if !slices.ContainsFunc(im.Nodes, DeployedByNova) {
		return notes
	}
	if !im.TakeOver || len(records) < len(im.Nodes) {
		notes = append(notes, fmt.Sprintf("Nova deletes the hypervisors that it does not find: switch it to Ferrite only after all %d nodes are taken over with --wait", len(im.Nodes)))
	}
	if slices.ContainsFunc(records, func(r Record) bool { return r.Origin.State == node.Available && r.Origin.Goal != node.Available }) {
		notes = append(notes, "without --keep-available, available nodes become manageable, and Nova schedules no server on them until they are cleaned")
	}
	return notes
}

// DeployedByNova reports whether a node, as the API returns it, has one of Nova's servers.
func DeployedByNova(n map[string]any) bool {
	info, _ := n["instance_info"].(map[string]any)
	return textOf(n, "instance_uuid") != "" && info["nova_host_id"] != nil
}
