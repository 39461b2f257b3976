// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/lldp"
	"ferrite/node/rootdevice"
)

// Description is a machine's hardware. An empty text and a zero are unknown.
type Description struct {
	Vendor       string        `json:"vendor"`
	Model        string        `json:"model"`
	Serial       string        `json:"serial"`
	CPUs         int           `json:"cpus"` // threads
	CPUModel     string        `json:"cpu_model"`
	Architecture string        `json:"architecture"`
	MemoryMB     int           `json:"memory_mb"`
	Disks        []Disk        `json:"disks"`
	NICs         []NIC         `json:"nics"`
	Accelerators []Accelerator `json:"accelerators"`
	Firmware     []Firmware    `json:"firmware"`   // BIOS, BMC and network adapters
	Components   []Component   `json:"components"` // those, and all others that have firmware
	Unknown      []string      `json:"unknown"`    // the lists that may lack something: disks, nics, accelerators, components
	Missing      []string      `json:"missing"`    // what could not be read, and why
	InspectedAt  time.Time     `json:"inspected_at,omitzero"`
	ReadAt       time.Time     `json:"read_at,omitzero"` // when the BMC last reported the model

	BoardID        string    `json:"board_id"`
	PartNumber     string    `json:"part_number"`
	FirmwareReadAt time.Time `json:"firmware_read_at,omitzero"` // when the BMC last reported its firmware inventory
}

// Disk is a drive of a machine.
type Disk struct {
	Name   string `json:"name"` // a device path only if an agent has reported it
	Model  string `json:"model"`
	Serial string `json:"serial"`
	WWN    string `json:"wwn"`
	Size   int64  `json:"size"` // bytes
	Type   string `json:"type"` // hdd, ssd or nvme

	Transport string `json:"transport"` // like sata, nvme, usb or iscsi
}

// NIC is a network interface and the switch port that it is connected to.
type NIC struct {
	Name       string `json:"name"`
	MAC        string `json:"mac"`
	SpeedMbps  int    `json:"speed_mbps"`
	Switch     string `json:"switch"`
	SwitchPort string `json:"switch_port"`
}

// Accelerator is a GPU or a similar PCI device.
type Accelerator struct {
	Vendor     string `json:"vendor"`
	Model      string `json:"model"`
	PCIID      string `json:"pci_id"`
	PCIAddress string `json:"pci_address"`
}

// Firmware is the version that a component runs.
type Firmware struct {
	Component string `json:"component"`
	Version   string `json:"version"`
	Device    string `json:"device"` // model of a network adapter
}

// Describe joins a node's records; h and f may be nil. Its lists are never nil.
func Describe(n *node.Node, h *inventory.Hardware, f *inventory.Firmware, ports []*inventory.Port) Description {
	h, f = cmp.Or(h, &inventory.Hardware{}), cmp.Or(f, &inventory.Firmware{})
	s := Summarize(h, f)
	d := Description{
		Vendor: s.Vendor, Model: s.Model, Serial: s.Serial, CPUs: s.CPUs, MemoryMB: s.MemoryMB,
		CPUModel: label(h.Inventory, "cpu", "model_name"), Architecture: text(h.Inventory, "cpu", "architecture"),
		Disks: disks(h.Best(inventory.PartDisks)), NICs: nics(h.Best(inventory.PartNICs), ports), Accelerators: accelerators(n, h.Best(inventory.PartAccelerators)),
		Firmware: []Firmware{}, Components: components(h, f), Unknown: []string{}, Missing: []string{},
		InspectedAt: h.CreatedAt, ReadAt: f.ReadAt, FirmwareReadAt: f.InventoryReadAt, BoardID: s.BoardID, PartNumber: s.PartNumber,
	}
	for _, v := range versions(h, f) {
		d.Firmware = append(d.Firmware, Firmware(v))
	}
	for _, item := range slices.Concat([]any{f.Nameplate.Missing, f.Inventory.Missing}, list(h.PluginData, "missing")) {
		if why, _ := item.(string); why != "" {
			d.Missing = append(d.Missing, node.MaskURLs(why))
		}
	}
	for _, part := range []inventory.Part{inventory.PartDisks, inventory.PartNICs, inventory.PartAccelerators} {
		if best := h.Best(part); best != h {
			d.Missing = append(d.Missing, fmt.Sprintf("%s: the last inspection could not list them, so they are from that of %s", part, best.CreatedAt.Format(time.DateOnly)))
		} else if !h.Lists(part) {
			d.Unknown = append(d.Unknown, string(part))
		}
	}
	if !s.Complete() {
		d.Unknown = append(d.Unknown, "components")
	}
	return d
}

func disks(h *inventory.Hardware) []Disk {
	all := []Disk{}
	for _, x := range list(h.WithAgentTypes(), "disks") {
		d := Disk{Name: text(x, "name"), Model: text(x, "model"), Serial: text(x, "serial"), WWN: text(x, "wwn"), Size: int64(count(x, "size"))}
		fields, _ := x.(map[string]any)
		d.Transport = text(rootdevice.Transport(fields))
		switch rotates, known := at(x, "rotational").(bool); {
		case strings.HasPrefix(d.Name, "/dev/nvme"):
			d.Type = "nvme"
		case rotates:
			d.Type = "hdd"
		case known:
			d.Type = "ssd"
		}
		all = append(all, d)
	}
	return all
}

// nics takes the switch from LLDP, whether or not a hook has parsed it, or else from the node's port.
func nics(h *inventory.Hardware, ports []*inventory.Port) []NIC {
	links := map[string]map[string]any{}
	for _, p := range ports {
		links[p.Address] = p.LocalLinkConnection
	}
	parsed, _ := h.PluginData["parsed_lldp"].(map[string]any)
	all, unmatched := []NIC{}, maps.Clone(parsed)
	for _, x := range list(h.Inventory, "interfaces") {
		c := NIC{Name: text(x, "name"), MAC: strings.ToLower(text(x, "mac_address")), SpeedMbps: count(x, "speed_mbps")}
		if !c.connect(parsed[c.Name]) && !c.connect(lldp.Received(x, h.PluginData).Facts()) {
			link := links[c.MAC]
			c.Switch, c.SwitchPort = cmp.Or(text(link, "switch_info"), text(link, "switch_id")), text(link, "port_id")
		}
		delete(unmatched, c.Name)
		all = append(all, c)
	}
	for _, name := range slices.Sorted(maps.Keys(unmatched)) { // a BMC may name its adapters' ports otherwise than the interfaces
		if c := (NIC{Name: text(name)}); c.connect(parsed[name]) {
			all = append(all, c)
		}
	}
	return all
}

// connect reports whether the facts of LLDP name a switch or its port.
func (c *NIC) connect(facts any) bool {
	c.Switch, c.SwitchPort = cmp.Or(text(facts, "switch_system_name"), text(facts, "switch_chassis_id")), text(facts, "switch_port_id")
	return c.Switch+c.SwitchPort != ""
}
