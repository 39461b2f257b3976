// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/google/uuid"

	"ferrite/node"
	"ferrite/node/enroll/intake"
	"ferrite/node/inventory/hostaddr"
	"ferrite/node/inventory/outlets"
	"ferrite/node/inventory/wire"
)

// anyNode stands for the UUID of a node that does not exist yet.
const anyNode = "00000000-0000-4000-8000-000000000000"

// Machine is a node to create, with its ports.
type Machine struct {
	Source   string
	Name     string           // the UUID for a nameless node
	BMC      string           // what its power commands reach, in one spelling; "" = the driver has no BMC
	Body     map[string]any   // of POST /v1/nodes
	Ports    []map[string]any // bodies of POST /v1/ports, without node_uuid
	UUID     string           // of the node if it is already enrolled
	Origin   *Origin          // nil unless it comes from Ironic
	Warnings []string         // about input that is taken as it is, but may not be meant so

	// WasVerified says that the node is enrolled, and was past its verification when the plan was made.
	WasVerified bool

	// Login holds the members of driver_info with the BMC user and password.
	Login map[string]any

	IPs    []netip.Prefix // of the column ip
	Link   hostaddr.Link  // of the columns bond and vlan
	Serial string         // of the column serial
	Traits []string
	InUse  string // what the input says of its use; "" = nothing, or that it is free

	// Protection holds the requests that mark an enrolled node as in use, with paths below the node's.
	Protection []intake.Request
	Refusal    error // why its lease is of no use, or why its node cannot be marked although the user has allowed it. This machine fails, and the others go on

	notMarked               string // why the enrolled node does not get the mark that the input gives it
	file                    *input
	power                   string // its interface
	endpoint                string // host and port of the BMC
	host, protocol          string // of the BMC, as node.Drivers.HostOf and SourceOf give them
	maintenance             string // the reason
	lacksBMC, lacksPassword bool
	outlets                 outlets.Place
	addsBMC                 bool // its node was enrolled without one
	leased                  bool // the address of its BMC is from a lease
}

// MACs returns the addresses of Ports.
func (m *Machine) MACs() []string {
	macs := make([]string, len(m.Ports))
	for i, port := range m.Ports {
		macs[i] = textOf(port, "address")
	}
	return macs
}

// Arrival returns what the conductor is told of the machine. It chooses the UUID of a new node, so that the request can be repeated.
func (m *Machine) Arrival(manage bool) wire.Arrival {
	a := wire.Arrival{
		UUID: cmp.Or(m.UUID, strings.ToLower(textOf(m.Body, "uuid")), uuid.NewString()),
		Node: m.Body, Ports: m.Ports, Traits: m.Traits, Maintenance: m.maintenance,
		Serial: m.Serial, Advisory: m.SerialIsAdvisory() || m.ignoresSerial(),
		Mark: len(m.Protection) > 0, AddBMC: m.addsBMC,
		Manage: manage && m.Unverified() == "",
	}
	if manage { // also for a machine in use, which its operator verifies
		a.Login = m.Login
	}
	if o := m.Origin; o != nil {
		a.Ironic = &o.InIronic
		a.Maintenance = o.Maintenance
		a.Traits = strings.Fields(words(o.Traits))
	}
	return a
}

// newMachine builds the requests of a record. Its own values take precedence over the defaults.
func newMachine(r Record, defaults map[string]any, drivers node.Catalog) (*Machine, error) {
	m := &Machine{Source: r.Source, Origin: r.Origin, Warnings: slices.Concat(r.warnings, r.readOnlyWarnings()), file: r.file}
	probe, err := probeNode(drivers.Types, strings.ToLower(cmp.Or(textOf(r.Values, "driver"), textOf(defaults, "driver"))),
		strings.ToLower(cmp.Or(textOf(r.Values, "power_interface"), textOf(defaults, "power_interface"))))
	if err != nil {
		return nil, err
	}
	reach := drivers.Of(probe, "power").Reach
	if reach.Address == "" && probe.Driver != textOf(defaults, "driver") { // the login is meant for the other machines
		defaults = maps.Clone(defaults)
		maps.DeleteFunc(defaults, func(key string, _ any) bool { return DependsOnDriver(key) })
	}
	leasePort, defaults := r.takeLeasePort(defaults, reach)
	fields, err := m.read(defaults, reach)
	if err != nil {
		return nil, err
	}
	row, err := m.readOwn(r.writable(), reach)
	if err != nil {
		return nil, err
	}
	fields.overlay(row)
	m.Body, m.Warnings = fields, append(m.Warnings, fields.warnings(reach)...)
	m.readLease(r, reach, leasePort)
	if err := cmp.Or(checkCreatable(fields), m.tolerated(fields.checkHints()), m.readDerived(r, defaults)); err != nil {
		return nil, err
	}
	n, err := wire.NewNode(m.Body, wire.MaxMinor)
	if err != nil {
		return nil, err
	}
	if n.Name == "" && n.UUID == "" {
		return nil, errors.New("the name is missing")
	}
	probe.DriverInfo = n.DriverInfo
	m.Name, m.BMC = cmp.Or(n.Name, n.UUID), drivers.MachineOf(probe)
	m.outlets = outlets.Of(drivers.Drivers, probe)
	m.power, m.endpoint = probe.Interfaces["power"], drivers.Endpoint(probe)
	m.host, m.protocol = drivers.HostOf(probe), drivers.SourceOf(probe)
	if reach.Address != "" {
		err = m.readLogin(r, row, probe, drivers)
	}
	return m, cmp.Or(err, m.tolerated(fields.checkMasks()))
}

// readLogin sets Login, and checks how the BMC is reached. row has the record's own fields.
func (m *Machine) readLogin(r Record, row body, n *node.Node, drivers node.Catalog) error {
	reach := drivers.Of(n, "power").Reach
	own, _ := row["driver_info"].(map[string]any)
	for _, short := range []string{"bmc_user", "bmc_password"} {
		if key := infoKey(reach, short); n.DriverInfo[key] != nil {
			m.Login = node.With(m.Login, key, n.DriverInfo[key])
		}
		if other := keyOfOtherDriver(own, short, drivers.Drivers, reach); other != "" {
			m.Warnings = append(m.Warnings, fmt.Sprintf("driver %s does not log in with %s: name the column %s, or choose another driver", n.Driver, other, short))
		}
	}
	switch {
	case m.lacksBMC: // it has no lease
		return nil
	case r.noBMC != "" && n.DriverInfo[reach.Address] == nil:
		m.lacksBMC, m.Warnings = true, append(m.Warnings, "the file has no BMC address, so the node stays in state enroll: "+r.noBMC)
		return nil
	case r.Origin == nil:
	case m.BMC == "" && r.Origin.State == node.Enroll: // discovered, and not configured yet
		return nil
	case n.DriverInfo[infoKey(reach, "bmc_password")] == nil:
		return errors.New("the BMC password is not in Ironic's answer: wanted the node in --bmc-passwords, or --bmc-password-file for all nodes")
	}
	if err := checkLogin(n, drivers.Drivers, m.file.isUploaded()); errors.Is(err, errNoPassword) {
		m.lacksPassword, m.Login = true, nil // an enrolled node needs none
		return nil
	} else if err != nil {
		return err
	}
	return m.tolerated(checkByDriver(n.DriverInfo, reach))
}

// tolerated turns a problem into a warning for a node from Ironic, which is copied as it is and has no file to correct.
func (m *Machine) tolerated(err error) error {
	if err == nil || m.Origin == nil {
		return err
	}
	m.Warnings = append(m.Warnings, err.Error())
	return nil
}

// probeNode returns a node with just enough of a driver to ask how its BMC is reached.
func probeNode(types node.HardwareTypeList, driver, power string) (*node.Node, error) {
	h, ok := types.Find(driver)
	if !ok {
		return nil, fmt.Errorf("driver %.40q: wanted one of %s", driver, strings.Join(types.Names(), ", "))
	}
	return &node.Node{Driver: driver, Interfaces: map[string]string{"power": cmp.Or(power, cmp.Or(h.Interfaces["power"]...))}}, nil
}

// read turns the values of a row, or the defaults, into fields and ports.
func (m *Machine) read(values map[string]any, reach node.Reach) (body, error) {
	fields := body{}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		var err error
		switch value := values[key]; {
		case isDerived(key):
		case (key == "driver" || strings.HasSuffix(key, "_interface") && !strings.Contains(key, ".")) && textOf(values, key) != "":
			fields[key] = strings.ToLower(textOf(values, key))
		case holdsPorts(key):
			err = m.addPorts(value)
		case key == "bmc_port" && reach.URL || key == "driver_info."+infoKey(reach, "bmc_port") && reach.URL:
			err = errPortInURL
		case isObjectText(key, value):
			err = fields.setJSON(key, textOf(values, key))
		case loginKeys[key] != "":
			err = fields.set("driver_info."+infoKey(reach, key), value)
		default:
			err = fields.set(key, value)
		}
		if err != nil {
			return nil, err
		}
	}
	info, _ := fields["driver_info"].(map[string]any)
	if address, ok := info[reach.Address].(string); ok {
		fields["driver_info"] = node.With(info, reach.Address, withoutPrefixLength(address))
	}
	return fields, nil
}

// readOwn is read for a record. The objects of a node from Ironic keep their spelling, and the flags among its values replace their members.
func (m *Machine) readOwn(values map[string]any, reach node.Reach) (body, error) {
	if m.Origin == nil {
		return m.read(values, reach)
	}
	fields, others := body{}, map[string]any{}
	for key, value := range values {
		if _, isObject := value.(map[string]any); isObject {
			fields[key] = value
		} else {
			others[key] = value
		}
	}
	replacing, err := m.read(others, reach)
	fields.overlay(replacing)
	return fields, err
}

// PowerInterface names the interface by which the machine is switched.
func (m *Machine) PowerInterface() string { return m.power }
