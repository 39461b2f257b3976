// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	simredfish "ferrite/internal/sim/redfish"
)

// serviceBIOS starts the update of an active node's BIOS.
func (r *guardRig) serviceBIOS(name string) {
	r.t.Helper()
	r.want(202, "PUT", "nodes/"+name+"/states/provision", `{"target":"service","disable_ramdisk":true,"service_steps":[`+updateStep("bios", "3.0")+`]}`)
}

// within lets the fake clock run until a condition holds.
func (r *guardRig) within(limit time.Duration, what string, holds func() bool) {
	r.t.Helper()
	for end := time.Now().Add(limit); !holds(); time.Sleep(100 * time.Millisecond) {
		require.True(r.t, time.Now().Before(end), "still waiting for %s", what)
	}
}

func TestARebootAfterAnAbortedUpdateStartsTheMachineAfterTheWrite(t *testing.T) { // S17
	const advice = "ferrite node power on"
	for name, c := range map[string]struct {
		fault        simredfish.Fault
		method, path string // of a request during the write
		body         string
		want         agents.State
	}{
		"the start is refused":        {fault: simredfish.WritesWhileOff, want: agents.System},
		"the start is ignored":        {fault: simredfish.WritesLate, want: agents.System},
		"a power-on comes too early":  {simredfish.WritesWhileOff, "PUT", "/states/power", `{"target":"power on"}`, agents.System},
		"a person wants it to be off": {simredfish.WritesWhileOff, "PUT", "/maintenance", `{"reason":"repair"}`, agents.Off},
	} {
		t.Run(name, func(t *testing.T) {
			onGateRig(t, 1, withRealPauses, func(r *guardRig) {
				m := r.redfishTenant(0, c.fault)
				r.serviceBIOS(m)
				r.within(time.Minute, "the staged image", func() bool { n := r.record(m); return n.Paused.OnBMC() && n.Guard.HasTask() })
				r.want(202, "PUT", "nodes/"+m+"/states/provision", `{"target":"abort"}`)
				time.Sleep(3 * time.Minute)
				r.settles(m, "service failed", "for the next boot")

				r.want(202, "PUT", "nodes/"+m+"/states/power", `{"target":"rebooting"}`)
				r.within(3*time.Minute, "the end of the reboot", func() bool { return r.record(m).Intent == nil })
				assert.NotContains(r.t, r.want(200, "GET", "nodes/"+m, "", advice), `"power_state":"power on"`)
				r.want(200, "GET", "x/nodes/"+m+"/obstacles", "", advice)
				if c.method != "" {
					r.want(202, c.method, "nodes/"+m+c.path, c.body)
				}

				time.Sleep(8 * time.Minute)
				assert.Equal(r.t, c.want, r.farm.Look(0).State)
				n := r.record(m)
				if c.want == agents.System {
					assert.Empty(r.t, n.LastError)
					assert.False(r.t, n.Maintenance, "the guard has ended")
				} else {
					assert.Contains(r.t, n.LastError, advice)
				}
				r.intact(0)
			})
		})
	}
}

func TestAnUpdateSaysThatItWaitsForTheMachine(t *testing.T) {
	for fault, reason := range map[simredfish.Fault]string{
		simredfish.WritesShowingOn: "The step waits: the machine has yet to shut down.",
		simredfish.WritesLate:      "The step waits: the machine has yet to start.",
	} {
		onGateRig(t, 1, withRealPauses, func(r *guardRig) {
			m := r.redfishTenant(0, fault)
			r.serviceBIOS(m)
			r.within(5*time.Minute, "a switch that lasts", func() bool {
				i := r.record(m).Intent
				return i.AwaitedSwitch() != "" && time.Since(i.Phased) > 20*time.Second
			})
			assert.NotContains(r.t, r.want(200, "GET", "x/nodes/"+m+"/obstacles", "", reason), "await_task")
		})
	}
}

func TestAnUpdateSaysThatMaintenanceHasPausedIt(t *testing.T) {
	onGateRig(t, 1, withRealPauses, func(r *guardRig) {
		m := r.redfishTenant(0, simredfish.WritesWhileOff)
		r.serviceBIOS(m)
		r.within(5*time.Minute, "the write", r.redfish.BMC(0).Writing)
		r.want(202, "PUT", "nodes/"+m+"/maintenance", `{"reason":"repair"}`)
		time.Sleep(8 * time.Minute)
		r.settles(m, "service wait", `"power_state":"power on"`)
		shown := r.want(200, "GET", "x/nodes/"+m+"/obstacles", "", "Maintenance has paused the operation", "ferrite node maintenance off")
		assert.NotContains(r.t, shown, "is being written")
		assert.NotContains(r.t, shown, "still pending")

		r.want(202, "DELETE", "nodes/"+m+"/maintenance", "")
		time.Sleep(5 * time.Minute)
		r.settles(m, "active")
	})
}
