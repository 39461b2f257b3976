// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"

	"ferrite/node"
	"ferrite/node/inventory/outlets"
)

// outletBook holds the outlets of nodes by their labels.
type outletBook struct{ outlets.Index }

func newOutletBook(enrolled []Enrolled, drivers node.Catalog) *outletBook {
	book := &outletBook{}
	for i := range enrolled {
		book.Put(enrolled[i].label(), outlets.Of(drivers.Drivers, enrolled[i].probe()))
	}
	return book
}

// claim gives a node its outlet, and fails if another node has it under another spelling.
func (b *outletBook) claim(label string, p outlets.Place) error {
	if b.Place(label) == p {
		return nil
	}
	b.Put(label, p)

	others := b.Others(label, p)
	if len(others) == 0 {
		return nil
	}
	return fmt.Errorf("BMC %s shares an outlet with node %s (BMC %s): correct plugin_system, or give both nodes "+
		"their bmc_port if these are two devices", p, others[0], b.Place(others[0]))
}

// checkOutlets refuses a row that moves its node to such an outlet.
func (u *updater) checkOutlets(rows []*rowUpdate) {
	book := newOutletBook(u.enrolled, u.Drivers)
	for _, m := range u.New {
		book.Put(m.Name, m.outlets)
	}
	for _, r := range rows {
		if r.moved == nil {
			continue
		}
		if err := book.claim(r.node.label(), outlets.Of(u.Drivers.Drivers, r.moved.probe())); err != nil {
			r.refuse("%s", err)
		}
	}
}
