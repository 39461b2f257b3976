// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// Hardware describes a machine. An empty text and a zero are unknown.
type Hardware struct {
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

// Component is a part of a machine that has firmware. An empty text is unknown.
type Component struct {
	Name     string `json:"name"`  // for selectors and updates
	Label    string `json:"label"` // the BMC's own name, or the model of a network adapter
	Version  string `json:"version"`
	Pending  string `json:"pending"`   // a version that waits to be activated
	ReadOnly bool   `json:"read_only"` // the BMC says that it cannot update it
	Stale    bool   `json:"stale"`     // the last reading did not show it
	URI      string `json:"uri"`       // in the BMC's firmware inventory
}

// FirmwareReport is the firmware of many nodes. Groups with several versions come first.
type FirmwareReport struct {
	Groups     []FirmwareGroup `json:"groups"`
	Unknown    NodeRange       `json:"unknown"`    // nodes without any known version
	Incomplete NodeRange       `json:"incomplete"` // other nodes, whose BMC has a firmware inventory that was not read in full
}

// FirmwareGroup is one component of one model. Its odd versions come first, the rarest at the top.
type FirmwareGroup struct {
	Vendor    string            `json:"vendor"`
	Model     string            `json:"model"`
	Component string            `json:"component"` // "nic" for network adapters whose IDs differ
	Device    string            `json:"device"`    // model of a network adapter
	Count     int               `json:"count"`
	Versions  []FirmwareVersion `json:"versions"`
	ReadOnly  bool              `json:"read_only,omitempty"` // all BMCs say that they cannot update it
}

// FirmwareVersion is the nodes of a group that run one version.
type FirmwareVersion struct {
	Version        string `json:"version"`
	Count          int    `json:"count"`
	Nodes          string `json:"nodes"`     // host ranges
	Odd            bool   `json:"odd"`       // another version is more common, or as common and newer
	Updatable      int    `json:"updatable"` // nodes that a firmware job would accept now
	UpdatableNodes string `json:"updatable_nodes"`
	Active         int    `json:"active"` // of the updatable ones
}

// NodeRange is a set of nodes as host ranges.
type NodeRange struct {
	Count int    `json:"count"`
	Nodes string `json:"nodes"`
}

// Hardware returns what verification, inspection and firmware updates have stored about a machine. It asks no BMC.
func (c *Client) Hardware(ctx context.Context, ident string) (h Hardware, err error) {
	err = c.call(ctx, http.MethodGet, extensionPath(ident, "hardware"), nil, &h)
	return h, err
}

// RefreshHardware has model, serial number and firmware versions read from the BMC again. The machine is not touched.
func (c *Client) RefreshHardware(ctx context.Context, ident string) error {
	return c.call(ctx, http.MethodPost, extensionPath(ident, "hardware/refresh"), nil, nil)
}

// FleetFirmware returns the versions of BIOS, BMC and network adapters of the nodes that a selector picks; "*" picks all.
func (c *Client) FleetFirmware(ctx context.Context, selector string) (r FirmwareReport, err error) {
	err = c.call(ctx, http.MethodGet, "/v1/x/firmware?selector="+url.QueryEscape(selector), nil, &r)
	return r, err
}

// AllFleetFirmware is FleetFirmware with GPUs, disks and all other components, which can make the answer a hundred times as large.
func (c *Client) AllFleetFirmware(ctx context.Context, selector string) (r FirmwareReport, err error) {
	err = c.call(ctx, http.MethodGet, "/v1/x/firmware?all=true&selector="+url.QueryEscape(selector), nil, &r)
	return r, err
}

// BriefFleetFirmware is AllFleetFirmware for an overview, and is much quicker in a large fleet. A host range of more than 120 characters
// may lack the later nodes, and the fields about updates may be zero.
func (c *Client) BriefFleetFirmware(ctx context.Context, selector string) (r FirmwareReport, err error) {
	err = c.call(ctx, http.MethodGet, "/v1/x/firmware?all=true&brief=true&selector="+url.QueryEscape(selector), nil, &r)
	return r, err
}

// IncomparableFirmware returns sentences that name the nodes which a selector leaves out because their versions cannot be compared with
// its own.
func (c *Client) IncomparableFirmware(ctx context.Context, selector string) (warnings []string, err error) {
	var out struct {
		Warnings []string `json:"warnings"`
	}
	err = c.call(ctx, http.MethodGet, "/v1/x/firmware/incomparable?selector="+url.QueryEscape(selector), nil, &out)
	return out.Warnings, err
}
