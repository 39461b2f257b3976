// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/deploy/recognize"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory"
)

// Config says how inventories are processed.
type Config struct {
	Hooks     []string                    `setting:"inspector.hooks"`
	AddPorts  string                      `setting:"inspector.add_ports"`  // all, active, pxe, disabled
	KeepPorts string                      `setting:"inspector.keep_ports"` // all, present, added
	UpdatePXE bool                        `setting:"inspector.update_pxe_enabled"`
	RulesFile string                      `setting:"inspection_rules.built_in_rules"`
	BuiltIn   []*inventory.InspectionRule // read from RulesFile by the caller

	Networks         []string         `setting:"inspector.physical_network_cidr_map"` // CIDR:NAME
	PCIAliases       string           `setting:"inspector.pci_device_alias"`
	AcceleratorsFile string           `setting:"inspector.known_accelerators"`
	Accelerators     []map[string]any // read from AcceleratorsFile by the caller

	Drivers node.Drivers // to find the address of a node's BMC
}

// Limits that keep the result within one log entry.
const (
	maxInterfaces = 256
	maxStored     = 320 << 10 // bytes of JSON of inventory and plugin data
	maxLog        = 20        // history entries
	maxWebhooks   = 16
	maxText       = 1000 // characters of an error or a history entry
)

// run is one inventory being processed. It never writes to the maps and ports that it was given.
type run struct {
	inventory.Inspected
	cfg       Config
	inventory map[string]any
	plugin    map[string]any
	previous  *inventory.Hardware // nil = this is the first inspection
	nics      []nic               // set by hook validate-interfaces
	expanded  int                 // bytes that interpolation has produced

	staged      staged
	pluginDraft *draft                    // holds plugin once a rule has edited it
	shown       map[string]map[string]any // results of nodeField since the node last changed
	reread      int                       // bytes that nodeField has encoded
	portIndex   map[string]int            // a hint for port
}

// Process runs the hooks, for an in-band inspection, and then the rules.
func (c Config) Process(at inventory.Around, report node.Inspection, inBand bool, rules []*inventory.InspectionRule) inventory.Inspected {
	r := &run{cfg: c, previous: at.Hardware, inventory: report.Inventory, plugin: node.Without(report.PluginData, node.AutoDiscovered)} // the sender cannot claim it
	r.Want, r.Ports = at.Node.Clone(), slices.Clone(at.Ports)
	if at.Node.Discovered() {
		r.plugin = node.With(r.plugin, node.AutoDiscovered, true)
	}
	var err error
	if inBand && at.Machines != nil { // without the other nodes, a serial number that many machines have would count
		r.Machine, err = recognize.Compare(at, r.cfg.Drivers, r.inventory) // D1
	}
	if err == nil {
		err = r.merge(report)
	}
	if err == nil && inBand {
		err = r.runHooks()
	}
	if err == nil && !report.PortsOnly {
		err = r.runRules(slices.Concat(rules, c.BuiltIn))
	}
	if err == nil && len(r.Ports) > len(at.Ports) {
		err = inventory.CheckCount("port", at.Node.UUID, len(r.Ports))
	}
	if err == nil && r.inventory != nil {
		err = r.store()
	}
	if err != nil {
		return inventory.Inspected{Findings: node.Findings{Err: printable(err.Error()), Stray: node.StrayOf(err)}}
	}
	return r.Inspected
}

// merge takes over what a driver has worked out itself.
func (r *run) merge(report node.Inspection) error {
	var missing []any
	for _, part := range report.Missing {
		r.log("The inventory is incomplete: " + part)
		missing = append(missing, printable(part))
	}
	if missing != nil {
		r.plugin = node.With(r.plugin, "missing", missing)
	}
	for _, key := range slices.Sorted(maps.Keys(report.Properties)) {
		if err := r.setProperty(key, report.Properties[key]); err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(report.Capabilities)) {
		if err := r.setCapability(name, report.Capabilities[name]); err != nil {
			return err
		}
	}
	if len(report.NICs) > maxInterfaces {
		return fmt.Errorf("the machine reports %d network cards: wanted at most %d", len(report.NICs), maxInterfaces)
	}
	for _, card := range report.NICs {
		if mac, ok := usableMAC(card.Address); ok && r.cfg.AddPorts != "disabled" && r.port(mac) < 0 {
			r.addPort(mac, card.PXE)
		}
	}
	return nil
}

// store fits the data into the record. Optional collectors can be verbose, so their largest parts give way first.
func (r *run) store() error {
	room := maxStored - size(r.inventory)
	if room < 0 {
		return fmt.Errorf("the inventory has %d bytes: wanted at most %d", maxStored-room, maxStored)
	}
	r.plugin = (&inventory.Hardware{Inventory: r.inventory, PluginData: r.plugin}).WithEarlierParts(r.previous)
	sizes, kept := map[string]int{}, map[string]any{}
	for key, v := range r.plugin {
		sizes[key] = size(key) + size(v) + 2
	}
	bySize := func(a, b string) int { return cmp.Or(sizes[a]-sizes[b], strings.Compare(a, b)) }
	for _, key := range slices.SortedFunc(maps.Keys(sizes), bySize) {
		if room -= sizes[key]; room >= 0 {
			kept[key] = r.plugin[key]
			continue
		}
		r.log(fmt.Sprintf("Plugin data %.60q (%d bytes) is not stored: an inventory holds at most %d bytes.", key, sizes[key], maxStored))
	}
	r.Hardware = &inventory.Hardware{UUID: r.Want.UUID, Inventory: r.inventory, PluginData: kept}
	return nil
}

func (r *run) log(line string) {
	if len(r.Log) < maxLog {
		r.Log = append(r.Log, printable(line))
	}
}

func size(v any) int {
	data, _ := json.Marshal(v) // JSON values always encode
	return len(data)
}

// printable shortens a text that may quote the agent and removes control characters.
func printable(s string) string { return prose.Printable(fmt.Sprintf("%.*s", maxText, s)) }
