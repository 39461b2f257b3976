// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"ferrite/node"
)

const maxAccelerators = 256

// pciID spells vendor and product as "10de:1eb8".
func pciID(vendor, product any) string {
	return strings.ReplaceAll(strings.ToLower(text(vendor)+":"+text(product)), "0x", "")
}

// pciAliases returns capability names by PCI ID.
func (c Config) pciAliases() (map[string]string, error) {
	var list []map[string]string
	valid := json.Unmarshal([]byte("["+strings.Trim(c.PCIAliases, "[] \n")+"]"), &list) == nil
	names := map[string]string{}
	for _, a := range list {
		names[pciID(a["vendor_id"], a["product_id"])] = a["name"]
		valid = valid && a["vendor_id"] != "" && a["product_id"] != "" && a["name"] != "" && !strings.ContainsAny(a["name"], ",:")
	}
	if !valid {
		return nil, fmt.Errorf(`inspector.pci_device_alias is %q: wanted objects like {"vendor_id": "10de", "product_id": "1eb8", "name": "gpu"}, separated by commas`, c.PCIAliases)
	}
	return names, nil
}

// collected returns the list of an optional collector, and says in the history how to get a missing one.
func (r *run) collected(key, collector string) ([]any, bool) {
	list, ok := r.plugin[key].([]any)
	if !ok {
		r.log(fmt.Sprintf("The agent has sent no list %q: add %s to ipa-inspection-collectors in inspector.extra_kernel_params.", key, collector))
	}
	return list, ok
}

// countPCIDevices sets a capability to the number of devices that have its alias.
func (r *run) countPCIDevices() error {
	names, err := r.cfg.pciAliases()
	devices, _ := r.collected("pci_devices", "pci-devices")
	counts := map[string]int{}
	for _, d := range devices {
		if name := names[pciID(at(d, "vendor_id"), at(d, "product_id"))]; name != "" {
			counts[name]++
		}
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		err = cmp.Or(err, r.setCapability(name, strconv.Itoa(counts[name])))
	}
	return err
}

// accelerators lists the known devices, each with its PCI address, in a property.
func (r *run) accelerators() error {
	devices, ok := r.collected("pci_devices", "pci-devices")
	if !ok {
		return nil
	}
	known, found := map[string]map[string]any{}, []any{}
	for _, a := range r.cfg.Accelerators {
		known[pciID(a["vendor_id"], a["device_id"])] = a
	}
	for _, d := range devices {
		if a := known[pciID(at(d, "vendor_id"), at(d, "product_id"))]; a != nil {
			found = append(found, node.With(a, "pci_address", fmt.Sprintf("%.32s", text(at(d, "bus")))))
		}
	}
	if len(found) > maxAccelerators {
		return fmt.Errorf("the machine reports %d accelerators: wanted at most %d", len(found), maxAccelerators)
	}
	return r.setProperty("accelerators", found)
}

// extraHardware turns rows like ["disk", "sda", "size", "480"] into nested objects, which rules can address.
func (r *run) extraHardware() error {
	rows, ok := r.collected("data", "extra-hardware")
	if !ok {
		return nil
	}
	extra := map[string]any{}
	for _, item := range rows {
		row, _ := item.([]any)
		if len(row) < 4 {
			continue
		}
		value := row[3]
		if n, err := strconv.ParseInt(text(value), 10, 54); err == nil { // a longer one would lose digits
			value = float64(n)
		}
		branch(branch(extra, text(row[0])), text(row[1]))[text(row[2])] = value
	}
	r.plugin = node.With(node.Without(r.plugin, "data"), "extra", extra)
	return nil
}

func branch(m map[string]any, key string) map[string]any {
	if m[key] == nil {
		m[key] = map[string]any{}
	}
	return m[key].(map[string]any)
}

// raidDevice makes the one disk that is new since the last inspection the root device.
func (r *run) raidDevice() error {
	if r.previous == nil || r.Want.Properties["root_device"] != nil {
		return nil
	}
	added := serials(r.inventory)
	for serial := range serials(r.previous.Inventory) {
		delete(added, serial)
	}
	if len(added) != 1 {
		r.log(fmt.Sprintf("%d disks are new since the last inspection, wanted one: root_device is not set.", len(added)))
		return nil
	}
	return r.setProperty("root_device", map[string]any{"serial": slices.Collect(maps.Keys(added))[0]})
}

func serials(inventory map[string]any) map[string]bool {
	disks, _ := inventory["disks"].([]any)
	found := map[string]bool{}
	for _, disk := range disks {
		if serial, _ := at(disk, "serial").(string); serial != "" {
			found[serial] = true
		}
	}
	return found
}
