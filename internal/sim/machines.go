// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"
	"maps"
	"net"
	"net/http"
	"strconv"
)

// Machines is what runs on the machines behind the BMCs. Its methods are called while the BMC is locked: they return at once, and do
// not call it.
type Machines interface {
	Boot(i int, device string) // machine i has come on, or was reset; device is as in BMC.BootDevice
	Off(i int)
}

// Attach sets the software that the machines run. Call it before Run.
func (f *Fleet) Attach(m Machines) { f.machines = m }

// Handle adds a route to the control API, if there is one, before Run. The handler gets the number of the BMC that {i} of the
// pattern names.
func (f *Fleet) Handle(pattern string, h func(w http.ResponseWriter, r *http.Request, i int)) {
	if f.routes == nil {
		return
	}
	f.routes.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		if b := f.named(w, r); b != nil {
			h(w, r, b.index)
		}
	})
}

// Restart simulates a reboot by the operating system: the BMC reports power on throughout.
func (b *BMC) Restart() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.power {
		b.f.Report(b.index, Reboots, "")
		b.start()
	}
}

// MAC is the hardware address of machine i's network card, made from the address of its BMC: no two fleets on one host have the same.
func (f *Fleet) MAC(i int) string {
	a := add(f.cfg.AddressBase, i).As4()
	return net.HardwareAddr{0x52, 0x54, a[0], a[1], a[2], a[3]}.String()
}

// EnrollNode is a node as clients of Ironic create it from a file ("baremetal create FILE").
type EnrollNode struct {
	Name       string         `json:"name"`
	Driver     string         `json:"driver"`
	DriverInfo map[string]any `json:"driver_info"`
	Ports      []EnrollPort   `json:"ports"`
}

// EnrollPort is a network card of an EnrollNode.
type EnrollPort struct {
	Address string `json:"address"`
}

// name is the name of machine i, as a node and as a host.
func (f *Fleet) name(i int) string {
	return fmt.Sprintf("sim%0*d", len(strconv.Itoa(len(f.bmcs)-1)), i)
}

// Nodes describes all machines for their enrolment.
func (f *Fleet) Nodes() []EnrollNode {
	out := make([]EnrollNode, len(f.bmcs))
	for i := range out {
		a := f.Addr(i)
		out[i] = EnrollNode{
			Name: f.name(i), Driver: "ipmi", Ports: []EnrollPort{{f.MAC(i)}},
			DriverInfo: map[string]any{"ipmi_address": a.Addr().String(), "ipmi_port": int(a.Port()), "ipmi_username": f.cfg.User, "ipmi_password": f.cfg.Password},
		}
		maps.Copy(out[i].DriverInfo, f.Bridging(i))
	}
	return out
}
