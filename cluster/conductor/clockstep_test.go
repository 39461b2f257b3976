// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/host/wallclock"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

func TestAStepOfTheClockRestartsADeadlineOnce(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := flowRig{t: t, bmcs: simulated(t, 1)} // no agent ever comes
		r.url, r.sum = image(t)
		cfg := settings(t)
		cfg.IPMI.MinCommandInterval, cfg.Policy.AutomatedClean, cfg.SyncInterval = 10*time.Millisecond, false, 1000*time.Hour
		cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk = "127.0.0.1:0", r.url, r.url
		cfg.Policy.BootRetry, cfg.Policy.DeployWait = 0, 2*time.Minute
		r.c = start(t, cfg)
		r.move(r.available(0, "direct"), "active", "", "wait call-back")
		state := func() string { return field(r.want(http.StatusOK, "GET", "nodes/m0", ""), "provision_state") }

		wallclock.Shift(time.Hour)
		defer wallclock.Unshift()
		time.Sleep(110 * time.Second)
		assert.Equal(t, "wait call-back", state())
		time.Sleep(90 * time.Second)
		assert.Equal(t, "deploy failed", state())
		assert.Regexp(t, `no sign of life 1\d\d s after power on`, r.want(http.StatusOK, "GET", "nodes/m0", ""))
	})
}

func TestASuccessorWhoseClockIsAheadEndsNoWaitEarly(t *testing.T) { // S11
	onGateRig(t, 3, withForcedPower, func(r *guardRig) {
		wallclock.Shift(-3 * time.Hour)
		defer wallclock.Unshift()

		updated := r.redfishTenant(0, simredfish.SilentBoot)
		aborted := r.redfishTenant(1, simredfish.SilentBoot)
		r.redfishTenant(2, simredfish.StuckTask)
		r.bmcs.BMC(2).SetPower(false)
		for _, name := range []string{updated, aborted} {
			r.serviceBIOS(name)
			r.within(5*time.Minute, "the boot that writes", func() bool {
				n := r.record(name)
				task, _ := n.BMCTask()
				return !task.Booted.IsZero() && n.Paused != nil
			})
		}
		r.want(202, "PUT", "nodes/"+aborted+"/states/provision", `{"target":"abort"}`)
		time.Sleep(time.Minute)

		stop(r.t, r.c)
		wallclock.Unshift()
		r.c = start(r.t, r.cfg)
		time.Sleep(3 * time.Minute)
		assert.True(r.t, r.record(updated).Guard.HasTask())
		assert.True(r.t, r.record(aborted).Guard.HasTask())
		assert.False(r.t, r.bmcs.BMC(2).Power())

		time.Sleep(20 * time.Minute)
		require.Equal(r.t, node.Active, r.record(updated).ProvisionState)
		assert.False(r.t, r.record(aborted).Guard.HasTask())
	})
}
