// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func driverRoutes() []route {
	texts := openapi.Map(wire.SchemaOf("string"))
	return []route{{
		method: get, path: "/drivers", rule: policy.Must("driver:get"), handle: strict(listDrivers), local: true,
		doc: openapi.OK("List hardware types", openapi.Object("drivers!", openapi.Array(openapi.Lazy(wire.Drivers.Schema))), "type", "detail", "fields"),
	}, {
		method: get, path: "/drivers/{driver}", rule: policy.Must("driver:get"), handle: strict(showDriver), local: true,
		doc: openapi.OK("Show a hardware type", openapi.Lazy(wire.Drivers.Schema), "fields"),
	}, {
		method: get, path: "/drivers/{driver}/properties", rule: policy.Must("driver:get_properties"), handle: showDriverProperties, local: true,
		doc: openapi.OK("Explain the keys of driver_info", texts),
	}, {
		method: get, path: "/drivers/properties", rule: policy.Must("driver:get_properties"), handle: showDriverProperties, local: true,
		doc: openapi.OK("Explain the keys of driver_info", texts, "driver_name"),
	}, {
		method: get, path: "/drivers/{driver}/raid/logical_disk_properties", since: 12, old: notMine, rule: policy.Must("driver:get_raid_logical_disk_properties"), handle: showDiskProperties, local: true,
		doc: openapi.OK("Explain the properties of logical disks", texts),
	}, {
		method: get, path: "/conductors", since: 49, old: gonePlain, rule: policy.Must("conductor:get"), handle: strict(listConductors),
		doc: listDoc("List conductors", "conductors", openapi.Lazy(wire.Conductors.Schema)),
	}, {
		method: get, path: "/conductors/{conductor}", since: 49, old: gonePlain, rule: policy.Must("conductor:get"), handle: strict(showConductor),
		doc: openapi.OK("Show conductor", openapi.Lazy(wire.Conductors.Schema), "fields"),
	}, {
		method: get, path: "/shards", since: 82, oldText: "The API version does not allow shards", rule: policy.Must("shards:get"), handle: strict(listShards), rank: node.RankBulk,
		doc: openapi.OK("Count nodes by shard", openapi.Object("shards!", openapi.Array(openapi.Object("name!", "string", "count!", "int")))),
	}}
}

// drivers are the enabled hardware types in order of their names, with the live conductors that serve them.
func (r *request) drivers() []wire.Driver {
	h, conductors := r.s.cfg.Hardware, r.s.cfg.Members.Conductors()
	var out []wire.Driver
	for _, t := range h.Types() {
		d := wire.Driver{Name: t.Name, Hosts: []string{}, Enabled: map[string][]string{}, Defaults: map[string]string{}}
		offered := h.Offered(t)
		for _, kind := range node.InterfaceKinds {
			d.Enabled[kind], d.Defaults[kind] = t.Supported(kind, offered.Enabled), offered.Default(t, kind)
		}
		for _, c := range conductors {
			if c.Alive && slices.Contains(c.Drivers, t.Name) {
				d.Hosts = append(d.Hosts, c.Hostname)
			}
		}
		slices.Sort(d.Hosts)
		out = append(out, d)
	}
	slices.SortFunc(out, func(a, b wire.Driver) int { return strings.Compare(a.Name, b.Name) })
	return out
}

func (r *request) driver(name string) (*wire.Driver, error) {
	for _, d := range r.drivers() {
		if d.Name == name {
			return &d, nil
		}
	}
	return nil, refuse(node.NotFound, "Could not find the following driver(s) or hardware type(s): %s.", name)
}

func listDrivers(r *request) error {
	kind, typed := r.arg("type")
	_, detailed := r.arg("detail")
	_, err := r.fields(77)
	switch {
	case err != nil:
		return err
	case (typed || detailed) && r.minor() < 30:
		return param.TooNew("type and detail", 30)
	case typed && kind != "classic" && kind != "dynamic":
		return invalid("Invalid driver type %q: wanted classic or dynamic.", kind)
	}
	var all []wire.Driver
	if kind != "classic" {
		all = r.drivers()
	}
	l := listing[wire.Driver]{table: wire.Drivers, envelope: "drivers", since: 77, detailSince: 30}
	return l.answerUnpaged(r, all)
}

func showDriver(r *request) error {
	d, fields, err := pick(r, wire.Drivers, 77, r.driver)
	if err != nil {
		return err
	}
	r.json(http.StatusOK, wire.Drivers.Append(r.buffer(), &r.view, d, fields))
	return nil
}

// showDriverProperties is drivers/{d}/properties and drivers/properties?driver_name=.
func showDriverProperties(r *request) error {
	if err := r.allow("driver_name"); err != nil {
		return err
	}
	name, named := r.arg("driver_name")
	if len(r.params) > 0 {
		name, named = r.param(0), true
	}
	if !named {
		return invalid("Missing mandatory parameter: driver_name")
	}
	props, ok := r.s.cfg.Hardware.Properties(name)
	if !ok {
		return refuse(node.NotFound, "The driver '%s' is unknown.", name)
	}
	r.json(http.StatusOK, wire.AppendValue(r.buffer(), props))
	return nil
}

// showDiskProperties describes the logical disk properties of a driver whose default interface supports RAID.
func showDiskProperties(r *request) error {
	d, err := r.driver(r.param(0))
	if err != nil {
		return err
	}
	if node.Absent(d.Defaults["raid"]) {
		return refuse(node.NotFound, "Driver %s does not support raid (disabled or not implemented).", d.Name)
	}
	r.json(http.StatusOK, wire.AppendValue(r.buffer(), wire.DiskProperties()))
	return nil
}

// conductors is the listing of the cluster's members, by name.
func (r *request) conductors() listing[wire.Conductor] {
	all := slices.Clone(r.s.cfg.Members.Conductors())
	byName := func(a, b *wire.Conductor) int { return strings.Compare(a.Hostname, b.Hostname) }
	slices.SortFunc(all, func(a, b wire.Conductor) int { return byName(&a, &b) })
	return listing[wire.Conductor]{
		table: wire.Conductors, envelope: "conductors", since: 49, older: byName,
		id: func(c *wire.Conductor) string { return c.Hostname },
		walk: func(after *wire.Conductor, fn func(*wire.Conductor) bool) {
			for i := range all {
				if (after == nil || byName(&all[i], after) > 0) && !fn(&all[i]) {
					return
				}
			}
		},
		find: func(name string) (*wire.Conductor, error) {
			for i := range all {
				if all[i].Hostname == name {
					return &all[i], nil
				}
			}
			return nil, refuse(node.NotFound, "Conductor %s could not be found.", name)
		},
	}
}

func listConductors(r *request) error {
	l := r.conductors()
	return l.answer(r)
}

func showConductor(r *request) error {
	c, fields, err := pick(r, wire.Conductors, 0, r.conductors().find)
	if err != nil {
		return err
	}
	r.json(http.StatusOK, wire.Conductors.Append(r.buffer(), &r.view, c, fields))
	return nil
}

// listShards counts nodes by shard, the largest first; nodes without one are in "None".
func listShards(r *request) error {
	counts := map[string]int{}
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		counts[n.Shard]++
		return true
	})
	shards := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], strings.Compare(a, b)) })
	b := appendList(append(r.buffer(), `{"shards":`...), shards, func(b []byte, name string) []byte {
		b = wire.AppendString(append(b, `{"name":`...), cmp.Or(name, "None"))
		return append(wire.AppendValue(append(b, `,"count":`...), counts[name]), '}')
	})
	r.json(http.StatusOK, append(b, '}'))
	return nil
}
