// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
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
		default:
			return m.setLED(all[i].on, ledValues[state])
		}
	})
}

// Identify sets the LED of the system, or else that of its chassis. Redfish has no timer for it.
func (d driver) Identify(ctx context.Context, n *node.Node, span time.Duration, p bmc.Permit) error {
	return d.call(ctx, n, "identify", p, func(m *machine) error {
		if span > 0 {
			return m.invalid("The BMC of node %s cannot switch its light off by itself. Switch it on without a time, and off later.", n.UUID)
		}
		all, err := m.leds(false)
		if len(all) == 0 {
			return cmp.Or(err, m.invalid("The BMC of node %s shows no identify light.", n.UUID))
		}
		o, value := all[0].on, "Off"
		if _, newer := o.Value("LocationIndicatorActive").(bool); newer { // an iDRAC's IndicatorLED is "Lit" at rest
			return m.set(o, object{"LocationIndicatorActive": span != 0})
		}
		switch {
		case span != 0 && resource.Permits(o.Allowed("IndicatorLED"), "Blinking"):
			value = "Blinking"
		case span != 0, strings.HasPrefix(m.system.Text("Manufacturer"), "Dell"):
			value = "Lit"
		}
		return m.setLED(o, value)
	})
}

// setLED accepts a light that blinks for one that is lit, and the reverse: many machines know only one way to shine.
func (m *machine) setLED(o object, value string) error {
	if o.Text("IndicatorLED") == "" {
		return m.set(o, object{"LocationIndicatorActive": value != "Off"})
	}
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
