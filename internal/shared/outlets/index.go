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

// parse returns the outlets of a place, and its port; "" = the program's default.
func (p Place) parse() (all []outlet, port string) {
	device, names, _ := strings.Cut(string(p), "/")
	colon := strings.LastIndexByte(device, ':')
	if colon < 0 {
		return nil, ""
	}

	for name := range strings.SplitSeq(names, ",") {
		name = strings.TrimSpace(name)
		if number, err := strconv.Atoi(name); err == nil {
			name = strconv.Itoa(number)
		}
		all = append(all, outlet{device[:colon], name})
	}
	return all, strings.TrimLeft(device[colon+1:], "0")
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
	for _, o := range left {
		x.users[o] = slices.DeleteFunc(x.users[o], func(u user) bool { return u.id == id })
		if len(x.users[o]) == 0 {
			delete(x.users, o)
		}
	}
	delete(x.places, id)

	taken, port := p.parse()
	for _, o := range taken {
		x.places[id] = p
		x.users[o] = append(x.users[o], user{id, port})
	}
}

// Others returns the other nodes that share an outlet with a node at p, but whose place is spelled differently.
func (x *Index) Others(id string, p Place) (found []string) {
	all, port := p.parse()
	for _, o := range all {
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
