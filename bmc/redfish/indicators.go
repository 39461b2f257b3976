// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"ferrite/bmc"
	"ferrite/node"
)

var ledValues = map[string]string{"on": "Lit", "off": "Off", "blinking": "Blinking"}

// led is an indicator and the resource that has it.
type led struct {
	node.Indicator
	on object
}

// appendLED adds a resource's IndicatorLED, or its successor LocationIndicatorActive.
func appendLED(all []led, o object, id, component string) []led {
	l := led{node.Indicator{Name: id + "@" + component, Component: component, States: []string{"blinking", "off", "on"}, State: "unknown"}, o}
	for state, value := range ledValues {
		if o.Text("IndicatorLED") == value {
			l.State = state
		}
	}
	if o.Text("IndicatorLED") == "" {
		active, ok := o.Value("LocationIndicatorActive").(bool)
		if !ok {
			return all
		}
		l.States, l.State = []string{"off", "on"}, map[bool]string{true: "on", false: "off"}[active]
	}
	return append(all, l)
}

func (m *machine) leds(withDrives bool) ([]led, error) {
	all := appendLED(nil, m.system, cmp.Or(m.system.Text("UUID"), m.system.Text("Id")), "system")
	chassis, err := m.All(m.system.Links("Links", "Chassis"))
	for _, c := range chassis {
		all = appendLED(all, c, cmp.Or(c.Text("UUID"), c.Text("Id")), "chassis")
	}
	if err != nil || !withDrives {
		return all, err
	}
	storage, err := m.Storage(m.system)
	for _, s := range storage {
		for _, drive := range s.Drives {
			all = appendLED(all, drive, s.Text("Id")+":"+drive.Text("Id"), "disk")
		}
	}
	return all, err
}

// Indicators lists the LEDs of system, chassis and drives.
func (d driver) Indicators(ctx context.Context, n *node.Node) ([]node.Indicator, error) {
	return query(ctx, d, n, "get indicators", func(m *machine) (out []node.Indicator, err error) {
		all, err := m.leds(true)
		for _, l := range all {
			out = append(out, l.Indicator)
		}
		return out, err
	})
}

// SetIndicator sets one LED.
func (d driver) SetIndicator(ctx context.Context, n *node.Node, name, state string, p bmc.Permit) error {
	return d.call(ctx, n, "set indicator", p, func(m *machine) error {
		id, component, _ := strings.Cut(name, "@")
		all, err := m.leds(component == "disk")
		switch i := slices.IndexFunc(all, func(l led) bool { return l.Name == name }); {
		case i < 0:
			return cmp.Or(err, m.invalid("Unknown indicator %s for component %s of node %s", id, component, n.UUID))
		case !slices.Contains(all[i].States, state):
			return m.invalid("Invalid state %q for indicator %s: wanted one of %s.", state, name, strings.Join(all[i].States, ", "))
		case all[i].on.Text("IndicatorLED") == "":
			return m.set(all[i].on, object{"LocationIndicatorActive": state == "on"})
		default:
			return m.setLED(all[i].on, ledValues[state])
		}
	})
}

// setLED accepts a light that blinks for one that is lit, and the reverse: many machines know only one way to shine.
func (m *machine) setLED(o object, value string) error {
	r, err := m.modify(o, object{"IndicatorLED": value})
	return m.confirm(r, err, func() error {
		now, err := m.Get(o.Link())
		switch found := now.Text("IndicatorLED"); {
		case err != nil:
			return err
		case found == "" || found == "Unknown":
			return errNotShown
		case (found == "Off") != (value == "Off"):
			return differs("IndicatorLED", found, value)
		default:
			return nil
		}
	})
}
