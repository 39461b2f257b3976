// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drivers

import (
	"slices"

	"ferrite/bmc"
	"ferrite/node"
)

// List is the drivers of one conductor.
type List []bmc.Descriptor

// Catalog returns what is known of the drivers before any has started: nodes are placed by the addresses of their BMCs, and shown,
// from the beginning.
func (l List) Catalog() node.Catalog {
	c := node.Catalog{Drivers: node.Drivers{}}
	for _, d := range l {
		c.Types = append(c.Types, d.Types...)
		for _, in := range d.Interfaces {
			if in.Skills != nil {
				c.Drivers[in.Name] = in.Skills
			}
		}
	}
	return c
}

// Policy returns node.NewPolicy with the hardware types, and with the interfaces that are enabled by default.
func (l List) Policy() node.Policy {
	p := node.NewPolicy()
	p.Types, p.Enabled = l.Catalog().Types, map[string][]string{}
	for _, kind := range node.InterfaceKinds {
		known, late := p.Types.Interfaces(kind), []string(nil)
		for _, d := range l {
			for _, in := range d.Interfaces {
				switch {
				case in.OptIn || in.OptInAs == kind || !slices.Contains(known, in.Name):
				case in.Late:
					late = append(late, in.Name)
				default:
					p.Enabled[kind] = append(p.Enabled[kind], in.Name)
				}
			}
		}
		p.Enabled[kind] = append(p.Enabled[kind], late...)
	}
	return p
}

// Skills returns the built-in hardware types, and what their drivers can do.
func Skills() node.Catalog { return Builtin().Catalog() }

// Validate reports the first invalid setting of a driver.
func (l List) Validate() (err error) {
	for _, d := range l {
		if err == nil && d.Validate != nil {
			err = d.Validate()
		}
	}
	return err
}

// Start starts the drivers, and returns them by the names of their interfaces.
func (l List) Start(h bmc.Host) (map[string]*bmc.Driver, error) {
	all := map[string]*bmc.Driver{}
	for _, d := range l {
		if d.Start != nil {
			if err := d.Start(h); err != nil {
				return nil, err
			}
		}
		for _, in := range d.Interfaces {
			if in.Skills == nil {
				continue
			}
			driver := &bmc.Driver{}
			if in.New != nil {
				driver = in.New()
			}
			driver.Skills, all[in.Name] = in.Skills, driver
		}
	}
	return all, nil
}
