// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
	"ferrite/node/inventory/wire"
)

// comparePorts plans the ports of a row that lists any, and returns the MAC addresses that the node will have. A file by hand often has
// only the card that boots, so a port goes only if the export had listed it, or with ClearEmpty.
func (r *rowUpdate) comparePorts(given *Machine) (macs []string) {
	listed := given.MACs()
	var added []map[string]any
	var removed []string
	for i, port := range given.Ports {
		switch at := slices.Index(r.node.MACs, listed[i]); {
		case slices.Contains(listed[:i], listed[i]):
		case at >= 0:
			if !isSubset(port, r.node.ports[at].text) {
				r.note(`no file changes the settings of an existing port: "baremetal port set" does`)
			}
		case r.stamp.Has("mac", listed[i]):
			r.note("a port was deleted after the export, and is not created again")
		default:
			added = append(added, port)
		}
	}
	for _, mac := range r.node.MACs {
		switch {
		case len(listed) == 0 || slices.Contains(listed, mac):
			macs = append(macs, mac)
		case r.stamp.Has("mac", mac), r.stamp == nil && r.updater.ClearEmpty:
			removed = append(removed, mac)
		default:
			if macs = append(macs, mac); len(added) > 0 && r.stamp == nil {
				r.note("the ports that the file does not list stay; --clear-empty removes them")
			}
		}
	}
	for _, port := range added {
		r.ports, macs = append(r.ports, portEdit{body: port}), append(macs, textOf(port, "address"))
	}
	if len(added) == 1 && len(removed) == 1 { // a replaced card keeps its port, with the switch port and the port group
		r.ports[0].old, removed = removed[0], nil
	}
	for _, mac := range removed {
		r.ports = append(r.ports, portEdit{old: mac})
	}
	for _, p := range r.ports {
		r.Differences = append(r.Differences, Difference{Column: "mac", Old: p.old, New: p.mac(), key: "mac"})
	}
	return macs
}

func isSubset(given map[string]any, stored func(key string) string) bool {
	for key, value := range given {
		if cellText(value) != stored(key) && !lacksOnlySecrets(value, stored(key)) {
			return false
		}
	}
	return true
}

// lacksOnlySecrets reports whether a value is the stored object without secret members, as an export has it.
func lacksOnlySecrets(value any, stored string) bool {
	given, isObject := value.(map[string]any)
	members, err := wire.DecodeObject([]byte(stored))
	if !isObject || err != nil {
		return false
	}
	maps.DeleteFunc(members, func(key string, member any) bool {
		return given[key] == nil && (LooksSecret(key) || HoldsSecret(member))
	})
	return cellText(given) == cellText(members)
}

// compareNetwork plans network_data. listed are the MAC addresses of the row, and macs those that the node will have.
func (r *rowUpdate) compareNetwork(wanted map[string]any, listed, macs []string) error {
	after, changes := r.node.Enrolled, r.addressChanges(wanted, listed, macs)
	document, given := wanted["network_data"]
	if after.MACs = macs; given && r.isEdited("network_data", cellText(document)) {
		f, _ := wire.Nodes.Field("network_data")
		var probe node.Node
		if err := f.Set(&probe, document); err != nil {
			return err
		} else if after.NetworkData = probe.NetworkData; len(after.NetworkData) > 0 && len(changes) > 0 {
			return errors.New("ip, bond and vlan would replace network_data: edit one or the other")
		}
	}
	if len(changes) > 0 {
		n, err := changeNetwork(after, changes, r.updater.Cards)
		if err != nil {
			return err
		} else if len(n.data)+len(r.node.NetworkData) == 0 && (changes["gateway"] != nil || changes["dns"] != nil) {
			r.note("gateway and dns are ignored without an ip")
		}
		after.NetworkData = n.data
		for _, warning := range n.warnings {
			r.note("%s", warning)
		}
	}
	cells := map[string]string{}
	addNetworkCells(cells, after.NetworkData)
	for _, p := range r.ports {
		if p.old != "" && strings.Contains(strings.ToLower(cells["network_data"]), p.old) {
			return fmt.Errorf("its bond, ip_mac or network_data still has the card %s: change that too", p.old)
		}
	}
	r.setNetwork(after.NetworkData, cells)
	return nil
}

// addressChanges returns the edited address keys, for changeNetwork.
func (r *rowUpdate) addressChanges(wanted map[string]any, listed, macs []string) map[string]any {
	changes := map[string]any{}
	for _, key := range addressKeys {
		value, given := wanted[key]
		if given && key != "prefix" && (key != "ip" || !r.hasAddresses(words(value), wanted["prefix"] != nil)) && r.isEdited(key, words(value)) {
			changes[key] = value
		}
	}
	if changes["ip"] != nil {
		changes["prefix"] = wanted["prefix"]
	}
	if card := r.cells["ip_mac"]; changes["ip_mac"] == nil && card != "" && len(r.ports) == 1 && r.ports[0].old == card && r.ports[0].mac() != "" {
		changes["ip_mac"] = r.ports[0].mac() // the address follows its replaced card
	} else if card == "" && changes["ip_mac"] == nil && len(changes) > 0 && len(listed) > 0 && slices.Contains(macs, listed[0]) {
		changes["ip_mac"] = listed[0]
	}
	return changes
}

// hasAddresses reports whether a cell only lists addresses that the node or its instance has, as a report does. It cannot tell with a prefix.
func (r *rowUpdate) hasAddresses(text string, hasPrefix bool) bool {
	given := strings.Fields(betweenItems.ReplaceAllString(text, " "))
	same := func(addresses []hostaddr.Address) bool {
		addresses = slices.CompactFunc(addresses, func(a, b hostaddr.Address) bool { return a.IP == b.IP })
		return slices.EqualFunc(given, addresses, func(ip string, a hostaddr.Address) bool { return ip == a.IP.String() || ip == a.IP.Addr().String() })
	}
	own, instance := r.node.NetworkData, hostaddr.OfInstance(nil, r.node.InstanceInfo)
	if hasPrefix || len(given) == 0 {
		return false
	}
	return same(hostaddr.Addresses(own)) || r.stamp == nil && (same(hostaddr.Addresses(instance)) || same(hostaddr.Held(own, r.node.InstanceInfo)))
}

// setNetwork records a new network_data with its cells. It is shown by the address keys as far as they can say it.
func (r *rowUpdate) setNetwork(data map[string]any, cells map[string]string) {
	const key = "network_data"
	if cells[key] == r.cells[key] {
		return
	}
	r.edits = append(r.edits, edit{key: key, old: r.cells[key], text: cells[key], value: data})
	isCustom := func(c map[string]string) bool { return c[key] != "" && c["ip"] == "" }
	if isCustom(cells) || isCustom(r.cells) {
		r.differ(key, cells[key])
		return
	}
	for _, column := range addressKeys {
		if cells[column] != r.cells[column] {
			r.differ(column, cells[column])
		}
	}
}

// withEdits returns a copy of one of a node's objects with the edits of its members.
func withEdits(object map[string]any, field string, edits []edit) map[string]any {
	edited := map[string]any{}
	maps.Copy(edited, object)
	for _, e := range edits {
		if member, ok := strings.CutPrefix(e.key, field+"."); ok && e.text == "" {
			delete(edited, member)
		} else if ok {
			edited[member] = e.value
		}
	}
	return edited
}
