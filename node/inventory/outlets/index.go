// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outlets

import (
	"slices"
	"strconv"
	"strings"

	"ferrite/node"
)

// Place is the result of node.Drivers.MachineOf for a node of a driver program; "" = any other node.
type Place string

// Of returns the place of a node, which may be nil.
func Of(d node.Drivers, n *node.Node) Place {
	if n == nil || !d.Of(n, "power").Program {
		return ""
	}
	return Place(d.MachineOf(n))
}

type outlet struct{ host, name string }

// parse returns the outlet of a place, and its port; "" = the program's default.
func (p Place) parse() (_ outlet, port string) {
	device, name, _ := strings.Cut(string(p), "/")
	colon := strings.LastIndexByte(device, ':')
	if colon < 0 {
		return outlet{}, ""
	}

	return outlet{device[:colon], plain(name)}, strings.TrimLeft(device[colon+1:], "0")
}

// listed returns the outlets of a place, if its commas separate them.
func (p Place) listed() (all []outlet) {
	whole, _ := p.parse()
	for name := range strings.SplitSeq(whole.name, ",") {
		all = append(all, outlet{whole.host, plain(name)})
	}
	return all
}

// plain returns the name of an outlet without leading zeros.
func plain(name string) string {
	if number, err := strconv.Atoi(name); err == nil {
		return strconv.Itoa(number)
	}
	return name
}

// SameSystem reports whether two places have one host and, compared whole, one system.
func (p Place) SameSystem(other Place) bool {
	a, _ := p.parse()
	b, _ := other.parse()
	return a == b
}

// HasPort reports whether the place names a port.
func (p Place) HasPort() bool {
	_, port := p.parse()
	return port != ""
}

// Index holds the places of nodes by their names or UUIDs. The zero value is empty.
type Index struct {
	places map[string]Place
	users  map[outlet][]user // by each outlet that a place would have as a list
}

type user struct{ id, port string }

// Place returns where a node was put.
func (x *Index) Place(id string) Place { return x.places[id] }

// Put moves a node to a place.
func (x *Index) Put(id string, p Place) {
	if x.places[id] == p {
		return
	}
	if x.places == nil {
		x.places, x.users = map[string]Place{}, map[outlet][]user{}
	}

	for _, left := range x.places[id].listed() {
		x.users[left] = slices.DeleteFunc(x.users[left], func(u user) bool { return u.id == id })
		if len(x.users[left]) == 0 {
			delete(x.users, left)
		}
	}
	delete(x.places, id)
	if p == "" {
		return
	}

	_, port := p.parse()
	x.places[id] = p
	for _, taken := range p.listed() {
		x.users[taken] = append(x.users[taken], user{id, port})
	}
}

// Others returns the other nodes that have the outlet of a node at p, but whose place is spelled differently.
func (x *Index) Others(id string, p Place) (found []string) {
	for _, other := range x.Overlapping(id, p) {
		if p.SameSystem(x.places[other]) {
			found = append(found, other)
		}
	}
	return found
}

// Overlapping is Others for a program whose systems are lists of outlets.
func (x *Index) Overlapping(id string, p Place) (found []string) {
	_, port := p.parse()
	for _, o := range p.listed() {
		for _, u := range x.users[o] {
			sameDevice := u.port == port || u.port == "" || port == ""
			if sameDevice && u.id != id && x.places[u.id] != p {
				found = append(found, u.id)
			}
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}
