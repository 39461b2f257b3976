// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
	"ferrite/node"
)

// An acknowledged press of the button is pending until the machine is seen off (S27).

func TestAStartFollowsTheCutOfASystemThatIgnoresItsButton(t *testing.T) {
	for what, cutAndStart := range map[string]func(r *guardRig, name string){
		"a reboot after the timeout": func(r *guardRig, name string) {
			r.want(202, "PUT", "nodes/"+name+"/states/power", `{"target":"soft power off","timeout":20}`)
			require.NotEmpty(r.t, r.awaitEnd(name).LastError)
			r.askPower(name, node.Rebooting, 0)
		},
		"a restore after a forced stop": func(r *guardRig, name string) {
			u := newJobUser(r.t, r.c)
			require.NoError(r.t, u.ShutDown(r.t.Context(), name, client.Shutdown{Soft: true, ForceAfter: 5 * time.Second, KeepOff: "leak"}))
			time.Sleep(15 * time.Second)
			require.NoError(r.t, u.RestorePower(r.t.Context(), name))
		},
		"a power-off during the wait": func(r *guardRig, name string) {
			r.askPower(name, node.SoftPowerOff, 5*time.Second)
			r.askPower(name, node.PowerOff, 5*time.Second)
			r.askPower(name, node.PowerOn, 0)
		},
	} {
		t.Run(what, func(t *testing.T) {
			onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
				boots := machine.Condition().Boots
				machine.HoldNext("soft off", time.Hour)
				cutAndStart(r, name)
				time.Sleep(10 * time.Second)
				assert.Equal(r.t, boots+1, machine.Condition().Boots)
				assert.Nil(r.t, r.record(name).Intent)
			})
		})
	}
}

func TestAPowerOnWaitsForASlowShutdownOnlyUntilItEnds(t *testing.T) {
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		boots := machine.Condition().Boots
		machine.HoldNext("soft off", 40*time.Second)
		r.want(202, "PUT", "nodes/"+name+"/states/power", `{"target":"soft power off","timeout":20}`)
		r.awaitEnd(name)

		n := r.askPower(name, node.PowerOn, 30*time.Second)
		assert.Nil(r.t, n.Intent)
		assert.Nil(r.t, n.Copies)
		assert.Equal(r.t, boots+1, machine.Condition().Boots)
		staysAs(r.t, machine, true)
	})
}

func TestAPressWithoutAnAnswerOutlastsACut(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name, machine := r.runningRedfish(0), r.bmcs.BMC(0)
		machine.HoldNext("soft off", heldFor)
		r.loseFirstReset()
		r.askPower(name, node.SoftPowerOff, 5*time.Second)
		r.askPower(name, node.PowerOff, 0)
		r.awaitEnd(name)
		assert.Empty(r.t, r.awaitPower(name, node.PowerOn).LastError)
		staysAs(r.t, machine, true)
	})
}
