// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"strings"

	"ferrite/node"
)

// usesAgent reports whether an agent does the work of a flow.
func (s *step) usesAgent(f *node.Flow) bool {
	if f.Driver == "" {
		return s.env.Facts.AgentWorks(s.n)
	}
	return s.env.Facts.Drivers.Of(s.n, f.Driver).Agent
}

// placeOf is the phase as errors name it: the step and its part, without the flow and the count that nextStep adds to keep phases distinct.
func placeOf(i *node.Intent) string {
	if len(i.Steps) == 0 {
		return i.Phase
	}
	name := strings.TrimPrefix(i.Steps[0].Name(), ".")
	if p, _ := i.CurrentPart(); p.Name != "" {
		name += ", " + p.Name
	}
	return name
}

// nextStep returns the effect of the current part. For a wait or the flow's end it returns an empty effect, whose outcome decides.
func (s *step) nextStep(i *node.Intent) node.Effect {
	word := "step"
	if f := i.Flow(); f != nil {
		word = f.Steps
	}
	if len(i.Steps) == 0 {
		return node.Effect{Kind: node.None, Phase: word + " end", Class: node.Repeat}
	}
	st := i.Steps[0]
	p, ok := i.CurrentPart()
	if p.Boot == node.MediaCD {
		p.Boot = cmp.Or(s.env.Facts.Drivers.Of(s.n, "boot").MediaDevice, p.Boot)
	}
	e := node.Effect{Phase: fmt.Sprintf("%s %s (%d left)", word, placeOf(i), len(i.Steps)), Class: node.Repeat}
	startsAgain := p.Power == node.PowerOn && (st.Step != "power_on" || st.Reboot)
	switch {
	case !ok || p.Waits != "":
		e.Kind = node.None
	case p.Step != nil:
		e.Kind, e.Step = node.RunStep, *p.Step
	case i.StaysOn && p.Power == node.PowerOff:
		e.Kind = node.None
	case i.StaysOn && startsAgain && s.n.PowerState == node.PowerOn:
		e.Kind, e.Act, e.Class, e.Timeout = node.DrivePower, node.Rebooting, node.Once, s.env.Policy.ChangeTimeout
	case p.Soft:
		e.Kind, e.Act, e.Want, e.Read, e.Timeout = node.DrivePower, node.SoftPowerOff, node.PowerOff, true, s.env.Policy.SoftTimeout
	case p.Power != "":
		e.Kind, e.Act, e.Want, e.Read, e.Grace = node.DrivePower, p.Power, p.Power, true, p.Grace
		e.Timeout = s.env.Policy.ChangeTimeout
		e.OrReset = s.mayResetInstead(i)
		if p.Power == node.PowerOff && shutsDownFirst(s.n, i) {
			e.AskFor = s.env.Policy.SoftTimeout
		}
	case p.Boot != "" && s.bootDevice(st, p) == "":
		e.Kind = node.None
	case p.Boot != "":
		e.Kind, e.Device, e.Persist = node.SetBoot, s.bootDevice(st, p), persistsBoot(s.n, p.Persist)
	default:
		e.Kind, e.Step, e.Class = node.RunStep, st, stepClass(s.env.Facts.Drivers, s.n, st)
	}
	return e
}

// persistsBoot applies driver_info's force_persistent_boot_device to a boot device that a flow sets. Any other value means Default.
func persistsBoot(n *node.Node, planned bool) bool {
	switch strings.ToLower(fmt.Sprint(n.DriverInfo["force_persistent_boot_device"])) {
	case "always", "true":
		return true
	case "never":
		return false
	default:
		return planned
	}
}
