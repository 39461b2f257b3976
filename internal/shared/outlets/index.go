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

	if number, err := strconv.Atoi(name); err == nil {
		name = strconv.Itoa(number)
	}
	return outlet{device[:colon], name}, strings.TrimLeft(device[colon+1:], "0")
}

// HasPort reports whether the place names a port.
func (p Place) HasPort() bool {
	_, port := p.parse()
	return port != ""
}

// Index holds the places of nodes by their names or UUIDs. The zero value is empty.
type Index struct {
	places map[string]Place
	users  map[outlet][]user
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

	left, _ := x.places[id].parse()
	x.users[left] = slices.DeleteFunc(x.users[left], func(u user) bool { return u.id == id })
	if len(x.users[left]) == 0 {
		delete(x.users, left)
	}
	delete(x.places, id)

	if p != "" {
		taken, port := p.parse()
		x.places[id] = p
		x.users[taken] = append(x.users[taken], user{id, port})
	}
}

// Others returns the other nodes that have the outlet of a node at p, but whose place is spelled differently.
func (x *Index) Others(id string, p Place) (found []string) {
	o, port := p.parse()
	for _, u := range x.users[o] {
		sameDevice := u.port == port || u.port == "" || port == ""
		if sameDevice && u.id != id && x.places[u.id] != p {
			found = append(found, u.id)
		}
	}
	slices.Sort(found)
	return found
}
