// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestARebootTakesItsOtherWay(t *testing.T) {
	refused := node.Done{Err: "not so", OtherWay: true}
	stayedOn := node.Done{Err: "still on", Taken: true, State: node.PowerOn, OtherWay: true}
	for name, c := range map[string]struct {
		target   node.PowerState
		staysOn  bool
		outcomes []node.Done
		phases   []string
		fails    bool
	}{
		"no soft reset":       {node.SoftRebooting, false, []node.Done{refused, {}, {}}, []string{phaseReset, phaseSoftOff, phaseOn}, false},
		"nor a shutdown":      {node.SoftRebooting, false, []node.Done{refused, refused}, []string{phaseReset, phaseSoftOff}, true},
		"disable_power_off":   {node.SoftRebooting, true, []node.Done{refused}, []string{phaseReset}, true},
		"a lost answer":       {node.SoftRebooting, false, []node.Done{{Err: "lost", Unknown: true}}, []string{phaseReset}, true},
		"paused":              {node.Rebooting, false, []node.Done{refused, {}, {}}, []string{phaseOff, phaseReset, phaseResetWait}, false},
		"paused by power-off": {node.Rebooting, false, []node.Done{stayedOn, {}, {}}, []string{phaseOff, phaseReset, phaseResetWait}, false},
		"no reboot":           {node.PowerOff, false, []node.Done{refused}, []string{phaseOff}, true},
	} {
		s := newStory()
		s.n = s.fresh("redfish")
		s.n.Interfaces["power"] = "redfish"
		s.env.Facts.Drivers = node.Drivers{"redfish": {Kinds: []string{"power"}, SoftReset: true}}
		s.n.PowerState = node.PowerOn
		s.n.DisablePowerOff = c.staysOn
		s.step(node.SetPower{Target: c.target}, false)

		for i, outcome := range c.outcomes {
			require.NotNil(t, s.n.Intent, name)
			if !s.n.Intent.AtMostOnce() { // every other phase survives a takeover
				s.env.Self.Incarnation++
				s.step(node.Activated{}, false)
			}
			require.Equal(t, c.phases[i], s.n.Intent.Phase, name)
			outcome.Op, outcome.Count = s.n.Intent.ID, s.n.Intent.Count
			s.step(outcome, false)
		}
		assert.Nil(t, s.n.Intent, name)
		assert.Equal(t, c.fails, s.n.LastError != "", name)
	}
}

func TestARequestsOwnTimeoutAlsoBoundsAStartup(t *testing.T) {
	for timeout, want := range map[time.Duration]time.Duration{0: longestStartup, 7 * time.Second: 0} {
		s := newStory()
		d, err := Step(s.env, s.fresh("ipmi"), node.SetPower{Target: node.PowerOn, Timeout: timeout})
		require.NoError(t, err)
		assert.Equal(t, want, d.Effects[0].Startup)
	}
}

func TestNetworksAndVolumesKeepTheirPowerOff(t *testing.T) {
	for kind, want := range map[string]bool{"vendor": true, "network": false, "storage": false} {
		s := &step{n: &node.Node{Interfaces: map[string]string{kind: "x"}}}
		s.env.Facts.Drivers = node.Drivers{"x": {Kinds: []string{kind}, Isolates: true, Parts: []node.HookPart{{}}}}
		i := &node.Intent{Verb: node.VerbInspect, Steps: []node.StepSpec{{Step: node.StepBoot}}}
		assert.Equal(t, want, s.mayResetInstead(i), kind)
	}
}
