// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"ferrite/httpapi/wire"
	"ferrite/inventory"
	"ferrite/node"
)

// Machine is a node to create, with its ports.
type Machine struct {
	Source string
	Name   string           // the UUID for a nameless node from Ironic
	BMC    string           // what its power commands reach, in one spelling; "" = the driver has no BMC
	Body   map[string]any   // of POST /v1/nodes
	Ports  []map[string]any // bodies of POST /v1/ports, without node_uuid
	UUID   string           // of the node if it is already enrolled
	Origin *Origin          // nil unless it comes from Ironic

	// Login holds the members of driver_info with the BMC user and password.
	Login map[string]any
}

// loginKeys map the short keys to the endings of their keys in driver_info.
var loginKeys = map[string]string{"bmc": "address", "bmc_port": "port", "bmc_user": "username", "bmc_password": "password"}

// newMachine builds the requests of a record. Its own values take precedence over the defaults.
func newMachine(r Record, defaults map[string]any, drivers node.Drivers) (*Machine, error) {
	m := &Machine{Source: r.Source, Body: map[string]any{}, Origin: r.Origin}
	text := func(key string) string {
		own, _ := r.Values[key].(string)
		other, _ := defaults[key].(string)
		return cmp.Or(own, other)
	}
	probe, err := probeNode(text("driver"), text("power_interface"))
	if err != nil {
		return nil, err
	}
	reach := drivers.Of(probe, "power").Reach
	for _, values := range []map[string]any{defaults, r.Values} {
		for _, key := range slices.Sorted(maps.Keys(values)) {
			if err := m.set(key, values[key], reach); err != nil {
				return nil, err
			}
		}
	}
	n, err := wire.NewNode(m.Body, wire.MaxMinor)
	if err != nil {
		return nil, err
	}
	if n.Name == "" && r.Origin == nil {
		return nil, errors.New("the name is missing")
	}
	probe.DriverInfo = n.DriverInfo
	m.Name, m.BMC = cmp.Or(n.Name, n.UUID), drivers.MachineOf(probe)
	if reach.Address == "" {
		return m, nil
	}
	for _, key := range []string{infoKey(reach, "bmc_user"), infoKey(reach, "bmc_password")} {
		if value := n.DriverInfo[key]; value != nil {
			m.Login = node.With(m.Login, key, value)
		}
	}
	password := n.DriverInfo[infoKey(reach, "bmc_password")]
	switch {
	case r.Origin == nil:
	case m.BMC == "" && r.Origin.State == node.Enroll: // discovered, and not configured yet
		return m, nil
	case password == nil:
		return nil, errors.New("the BMC password is not in Ironic's answer: wanted the node in --bmc-passwords, or --bmc-password-file for all nodes")
	}
	return m, checkLogin(drivers.Endpoint(probe), password)
}

// probeNode returns a node with just enough of a driver to ask how its BMC is reached.
func probeNode(driver, power string) (*node.Node, error) {
	h, ok := node.FindHardware(driver)
	if !ok {
		var known []string
		for _, h := range node.HardwareTypes {
			known = append(known, h.Name)
		}
		return nil, fmt.Errorf("driver %.40q: wanted one of %s", driver, strings.Join(known, ", "))
	}
	return &node.Node{Interfaces: map[string]string{"power": cmp.Or(power, cmp.Or(h.Interfaces["power"]...))}}, nil
}

func infoKey(reach node.Reach, short string) string {
	return strings.TrimSuffix(reach.Address, "address") + loginKeys[short]
}

func (m *Machine) set(key string, value any, reach node.Reach) error {
	switch name, member, dotted := strings.Cut(key, "."); {
	case holdsPorts(key):
		return m.addPorts(value)
	case key == "bmc_port" && reach.URL:
		return errPortInURL
	case loginKeys[key] != "":
		key, value = "driver_info", map[string]any{infoKey(reach, key): value}
	case dotted:
		key, value = name, map[string]any{member: value}
	}
	if object, ok := value.(map[string]any); ok {
		merged, _ := m.Body[key].(map[string]any)
		for k, v := range object {
			merged = node.With(merged, k, v)
		}
		value = merged
	}
	m.Body[key] = value
	return nil
}

var macSeparators = strings.NewReplacer(",", " ", ";", " ")

// roundedNumber matches what a spreadsheet makes of a MAC address without separators.
var roundedNumber = regexp.MustCompile(`^\s*\d([.,]\d+)?[eE]\+\d+\s*$`)

// addPorts takes addresses in a string, the body of a port, or a list of either.
func (m *Machine) addPorts(value any) (err error) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			err = cmp.Or(err, m.addPorts(item))
		}
	case string:
		if roundedNumber.MatchString(v) {
			return fmt.Errorf("wanted a MAC address like 52:54:00:12:34:56, found %.40q, which a spreadsheet has rounded: format the column as text and enter it again", v)
		}
		addresses := strings.Fields(macSeparators.Replace(v))
		for _, address := range addresses {
			err = cmp.Or(err, m.addPorts(map[string]any{"address": address}))
		}
		if err != nil && len(addresses) > 1 {
			return fmt.Errorf("%w in %.120q", err, v)
		}
	case map[string]any:
		text, _ := v["address"].(string)
		mac, err := net.ParseMAC(text)
		if err != nil || len(mac) != 6 {
			return fmt.Errorf("wanted a MAC address like 52:54:00:12:34:56, found %.40q", text)
		}
		port := node.With(v, "address", mac.String())
		m.Ports = append(m.Ports, port)
		const anyNode = "00000000-0000-4000-8000-000000000000"
		return wire.Ports.Create(&inventory.Port{}, node.With(port, "node_uuid", anyNode), wire.MaxMinor)
	default:
		return errors.New("wanted MAC addresses or ports with an address")
	}
	return err
}

var hostName = regexp.MustCompile(`^[a-z0-9_.-]*[a-z][a-z0-9_.-]*$`)

// checkLogin catches what would otherwise fail only when the BMC is first asked, or lock its account.
func checkLogin(endpoint string, password any) error {
	if endpoint == "" {
		return errors.New("the BMC address is missing: wanted --bmc or the column bmc")
	}
	host, port, _ := net.SplitHostPort(endpoint)
	_, notIP := netip.ParseAddr(host)
	_, notPort := strconv.ParseUint(port, 10, 16)
	switch {
	case !strings.ContainsAny(endpoint, "[@/") && strings.Count(endpoint, ":") == 2:
		return errors.New("the BMC address has a port: wanted the host alone, and the port in the column bmc_port or in --set bmc_port=PORT")
	case notPort != nil || notIP != nil && !hostName.MatchString(host):
		return fmt.Errorf("BMC %.80q: wanted a host name or an IP address without leading zeros, and an IPMI port in bmc_port", endpoint[strings.LastIndexByte(endpoint, '@')+1:])
	case password == nil:
		return errors.New("the BMC password is missing: wanted --bmc-user and --bmc-password-file, or the column bmc_password (--user and --password-file are for the API)")
	case password == node.Masked:
		return errors.New("the BMC password is masked, as in an answer of the API: wanted the real one")
	}
	return nil
}
