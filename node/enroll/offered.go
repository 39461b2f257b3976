// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"slices"

	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// Offered reads the answer of GET /v1/drivers?detail=true.
func Offered(objects []map[string]any) []wire.Driver {
	offered := make([]wire.Driver, len(objects))
	for i, object := range objects {
		offered[i] = wire.Driver{Name: textOf(object, "name"), Enabled: map[string][]string{}}
		for _, kind := range node.InterfaceKinds {
			names, _ := object["enabled_"+kind+"_interfaces"].([]any)
			for _, name := range names {
				offered[i].Enabled[kind] = append(offered[i].Enabled[kind], fmt.Sprint(name))
			}
		}
	}
	return offered
}

// WithOffered returns a catalog that also has the hardware types which only the cluster knows.
func WithOffered(drivers node.Catalog, offered []wire.Driver) node.Catalog {
	for _, d := range offered {
		if _, known := drivers.Types.Find(d.Name); !known {
			drivers.Types = append(slices.Clip(drivers.Types), node.HardwareType{Name: d.Name, Interfaces: d.Enabled})
		}
	}
	return drivers
}

// CheckOffered refuses the new machines that the service would refuse for their driver or an interface.
func CheckOffered(machines []*Machine, offered []wire.Driver) error {
	var found problems
	for _, m := range machines {
		if m.UUID != "" {
			continue
		}
		for _, problem := range unsupported(m.Body, offered, false) {
			found.add(m.Source, problem)
		}
	}
	return found.err()
}

// unsupported names the driver and interfaces that Ferrite does not offer. Replacing them silently could, for example, turn off
// network isolation.
func unsupported(values map[string]any, offered []wire.Driver, uploaded bool) (problems []string) {
	driver := textOf(values, "driver")
	i := slices.IndexFunc(offered, func(d wire.Driver) bool { return d.Name == driver })
	if i < 0 {
		return []string{fmt.Sprintf("driver %.40q is not enabled in Ferrite: add it to enabled_hardware_types, or choose another%s", driver, advice(uploaded, " with --driver", ""))}
	}
	for _, kind := range node.InterfaceKinds {
		key, enabled := kind+"_interface", offered[i].Enabled[kind]
		if name := textOf(values, key); name != "" && !slices.Contains(enabled, name) {
			how := advice(uploaded, " with --set "+key+"=NAME", "")
			problems = append(problems, fmt.Sprintf("%s %.40q is not enabled in Ferrite: add it to enabled_%ss, or choose %s%s", key, name, key, prose.Or(enabled), how))
		}
	}
	return problems
}
