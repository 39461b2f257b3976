// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/enroll/intake"
	"ferrite/node/inventory/wire"
)

// Ranges and defaults multiply in the memory of a conductor, so they are limited more than on the command line.
const (
	maxRequestMachines = 10_000
	maxRequestDefaults = 32
	maxDefaultBytes    = 1024
	maxRangeBytes      = 2048
)

// Planner returns PlanRequest for a conductor's drivers.
func Planner(drivers node.Catalog) func(wire.Enrollment, []*node.Node, map[string][]string, []wire.Driver) (wire.Plan, error) {
	return func(q wire.Enrollment, nodes []*node.Node, macs map[string][]string, offered []wire.Driver) (wire.Plan, error) {
		return PlanRequest(q, nodes, macs, drivers, offered)
	}
}

// PlanRequest is Plan for a request to the API. macs are the addresses of the existing ports by node UUID. A machine whose
// driver or interface is not offered has an error of its own, as it will have when it is created.
func PlanRequest(q wire.Enrollment, nodes []*node.Node, macs map[string][]string, drivers node.Catalog, offered []wire.Driver) (wire.Plan, error) {
	records, err := requestRecords(q)
	if err != nil {
		return wire.Plan{}, err
	}
	if len(records) > maxRequestMachines {
		return wire.Plan{}, fmt.Errorf(`wanted at most %d machines, found %d: split the file or use "ferrite node enroll"`, maxRequestMachines, len(records))
	}
	defaults := map[string]any{"driver": "ipmi"}
	for column, value := range q.Defaults {
		if len(q.Defaults) > maxRequestDefaults || len(column)+len(value) > maxDefaultBytes {
			return wire.Plan{}, fmt.Errorf("wanted at most %d defaults of %d bytes each: put the others in a file", maxRequestDefaults, maxDefaultBytes)
		}
		defaults[TypedKey(column)] = value
	}
	enrolled, byUUID := make([]Enrolled, len(nodes)), make(map[string]*node.Node, len(nodes))
	for i, n := range nodes {
		byUUID[n.UUID] = n
		enrolled[i] = Enrolled{
			UUID: n.UUID, Name: n.Name, Power: n.Interfaces["power"], DriverInfo: n.DriverInfo, MACs: macs[n.UUID],
			State: n.ProvisionState, PowerState: n.PowerState, NetworkData: n.NetworkData, InstanceInfo: n.InstanceInfo, Traits: n.Traits,
			Retired: n.Retired, RetiredReason: n.RetiredReason, InstanceUUID: n.InstanceUUID, Maintenance: n.Maintenance, MaintenanceReason: n.MaintenanceReason,
		}
		enrolled[i].Internal.Released = n.DriverInternalInfo[node.ReleasedKey] == true
		enrolled[i].Internal.FormerNetwork = n.DriverInternalInfo[node.FormerNetworkKey]
	}
	var allow []Risk
	for _, word := range q.Allow {
		if Risk(word) != RiskMark {
			return wire.Plan{}, fmt.Errorf("allow has %.40q: wanted %s", word, RiskMark)
		}
		allow = []Risk{RiskMark}
	}
	planned, err := Plan(records, defaults, enrolled, WithOffered(drivers, offered), allow...)
	if err != nil {
		return wire.Plan{}, err
	}
	machines, rows := make([]wire.Machine, len(planned)), RowsOfSerials(planned)
	for i, m := range planned {
		machines[i] = wire.Machine{
			Name: m.Name, BMC: m.BMC, MACs: m.MACs(), UUID: m.UUID, Unverified: m.Unverified(),
			Arrival: m.Arrival(q.Manage), Refusal: m.Refusal, RowOfSerial: rows,
		}
		switch {
		case m.UUID == "":
			machines[i].Error = strings.Join(unsupported(m.Body, offered, true), "; ")
		case m.Refusal != nil:
			machines[i].Error = m.Refusal.Error()
		default:
			judge(&machines[i], byUUID[m.UUID])
		}
		for _, ip := range m.IPs {
			machines[i].IPs = append(machines[i].IPs, ip.String())
		}
	}
	return wire.Plan{Machines: machines, Warnings: Warnings(planned)}, nil
}

// judge gives a machine the verdict on its node as that is now.
func judge(m *wire.Machine, n *node.Node) {
	m.Take(intake.Enroll(m.Arrival, intake.Records{Node: n}).Outcome)
	m.Verifying = n.ProvisionState == node.Verifying
	if n.ProvisionState == node.Enroll {
		m.VerificationError = n.LastError
	}
}

func requestRecords(q wire.Enrollment) ([]Record, error) {
	if (q.File == nil) == (q.Names == "") || q.File != nil && q.BMCs != "" {
		return nil, errors.New("wanted either names with bmcs, or a file")
	}
	if q.File == nil {
		if size := len(q.Names) + len(q.BMCs); size > maxRangeBytes {
			return nil, fmt.Errorf("wanted host ranges of at most %d bytes, found %d: use a file", maxRangeBytes, size)
		}
		names, err := hostrange.Expand(q.Names, maxRequestMachines)
		if err != nil {
			return nil, err
		}
		records, err := FromRanges(names, q.BMCs)
		form := &input{uploaded: true}
		for i := range records {
			records[i].file = form
		}
		return records, err
	}
	name := cmp.Or(q.Filename, "file")
	name = name[max(0, len(name)-255):] // each record repeats it
	mapping := Mapping{IgnoreOthers: q.IgnoreOtherColumns, uploaded: true}
	for _, heading := range slices.Sorted(maps.Keys(q.Columns)) {
		if err := mapping.Map(heading, q.Columns[heading]); err != nil {
			return nil, err
		}
	}
	return mapping.records(name, q.File)
}
