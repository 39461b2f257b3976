// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

func withObservedPower(c *Config) {
	withForcedPower(c)
	c.Policy.ForcePower = false
}

// runningRedfish makes machine i an active Redfish node that runs.
func (r *guardRig) runningRedfish(i int) string {
	r.bmcs.BMC(i).SetPower(true)
	name := r.redfishNode(r.redfish, i, `,"deploy_interface":"fake"`)
	r.move(name, "adopt", "", "active")
	return name
}

// askPower requests a power state, and returns the record after some time.
func (r *guardRig) askPower(name string, target node.PowerState, wait time.Duration) *node.Node {
	r.want(202, "PUT", "nodes/"+name+"/states/power", `{"target":"`+string(target)+`"}`)
	time.Sleep(wait)
	return r.record(name)
}

func TestAnObserverListsWhatStayedOffAfterAShortOutage(t *testing.T) { // P11
	const machines = 6 // the first is shut down, and its BMC stays
	onGateRig(t, machines, withObservedPower, func(r *guardRig) {
		var names []string
		for i := range machines {
			names = append(names, r.runningRedfish(i))
		}
		time.Sleep(3 * time.Minute)

		r.bmcs.BMC(0).SetPower(false)
		for i := 1; i < machines; i++ {
			r.bmcs.BMC(i).SetDead(true)
			r.bmcs.BMC(i).SetPower(false)
		}
		time.Sleep(time.Minute)
		for i := range machines {
			r.bmcs.BMC(i).SetDead(false)
		}
		time.Sleep(3 * time.Minute)

		for i, name := range names {
			assert.Equal(r.t, i > 0, r.record(name).StayedOff(), name)
		}
	})
}

func TestAPowerOffOutlastsASoftReboot(t *testing.T) {
	for name, c := range map[string]struct {
		target node.PowerState
		after  time.Duration
	}{
		"soft, while it shuts down": {node.SoftPowerOff, 2 * time.Second},
		"soft, while it is off":     {node.SoftPowerOff, 6 * time.Second},
		"hard, while it is off":     {node.PowerOff, 6 * time.Second},
		"soft, after the reboot":    {node.SoftPowerOff, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			onGateRig(t, 1, withObservedPower, func(r *guardRig) {
				name := r.runningRedfish(0)
				require.NoError(r.t, r.redfish.BMC(0).SetFault(simredfish.PassesOff))
				r.askPower(name, node.SoftRebooting, c.after)

				n := r.askPower(name, c.target, 2*time.Minute)
				assert.False(r.t, r.bmcs.BMC(0).Power())
				assert.Equal(r.t, node.PowerOff, n.PowerState)
				assert.Empty(r.t, n.LastError)
				assert.NotContains(r.t, n.DriverInternalInfo, "soft_reboot_at")
			})
		})
	}
}

// restartAtBMC restarts machine i gracefully, as another tool would.
func (r *guardRig) restartAtBMC(i int) {
	info := r.redfish.DriverInfo(i)
	url := r.redfish.URL(i) + r.redfish.BMC(i).SystemPath() + "/Actions/ComputerSystem.Reset"
	q, err := http.NewRequestWithContext(r.t.Context(), "POST", url, strings.NewReader(`{"ResetType":"GracefulRestart"}`))
	require.NoError(r.t, err)
	q.SetBasicAuth(node.Text(info["redfish_username"]), node.Text(info["redfish_password"]))
	q.Header.Set("Content-Type", "application/json")
	q.Close = true

	web := http.DefaultTransport.(*http.Transport).Clone()
	web.TLSClientConfig = &tls.Config{InsecureSkipVerify: true}
	answer, err := web.RoundTrip(q)
	require.NoError(r.t, err)
	require.NoError(r.t, answer.Body.Close())
	require.Less(r.t, answer.StatusCode, 300)
}

func TestASoftPowerOffDuringAnotherToolsRebootStaysSoft(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name := r.redfishTenant(0, simredfish.ShowsRestart)
		r.restartAtBMC(0)

		n := r.askPower(name, node.SoftPowerOff, 3*time.Minute)
		assert.Equal(r.t, node.PowerOff, n.PowerState)
		assert.False(r.t, r.bmcs.BMC(0).Power())
		assert.NotContains(r.t, fmt.Sprint(r.redfish.BMC(0).Stats().Log), "ForceOff")
	})
}

func TestAShutdownThatEndsInPausedIsNoPowerOff(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name := r.runningRedfish(0)
		require.NoError(r.t, r.redfish.BMC(0).SetFault(simredfish.Pauses))

		n := r.askPower(name, node.SoftPowerOff, 30*time.Minute)
		assert.Contains(r.t, r.want(200, "GET", "nodes/"+name+"/history", ""), "Failed to set node power state to power off")
		assert.Equal(r.t, node.PowerOn, n.PowerState)
		assert.False(r.t, n.Maintenance)

		boots := r.bmcs.BMC(0).Condition().Boots
		r.askPower(name, node.Rebooting, time.Minute)
		assert.Equal(r.t, boots+1, r.bmcs.BMC(0).Condition().Boots)
	})
}

// resetsSent lists the reset types that BMC i has got.
func (r *guardRig) resetsSent(i int) string {
	var types []string
	for _, line := range r.redfish.BMC(i).Stats().Log {
		if _, kind, ok := strings.Cut(line, `"ResetType":`); ok {
			types = append(types, strings.Trim(kind, `"}`))
		}
	}
	return strings.Join(types, " ")
}

func TestARebootChoosesItsWholeWay(t *testing.T) {
	cases := []struct {
		fault  simredfish.Fault
		target node.PowerState
		sent   string
	}{
		{simredfish.NoForceOff, node.Rebooting, "ForceRestart"},
		{simredfish.NoForceOff, node.PowerOff, ""},
		{simredfish.NoStart, node.Rebooting, "ForceRestart"},
		{simredfish.NoStart, node.SoftRebooting, ""},
		{simredfish.RefusesRestart, node.SoftRebooting, "GracefulRestart GracefulShutdown On"},
	}
	onGateRig(t, len(cases), nil, func(r *guardRig) {
		for i, c := range cases {
			name := r.runningRedfish(i)
			require.NoError(r.t, r.redfish.BMC(i).SetFault(c.fault))
			r.askPower(name, c.target, time.Minute)
			history := r.want(200, "GET", "nodes/"+name+"/history", "")
			assert.Equal(r.t, c.sent, r.resetsSent(i), c)
			assert.Equal(r.t, c.sent == "", strings.Contains(history, "Failed"), "%v: %s", c, history)
			assert.True(r.t, r.bmcs.BMC(i).Power(), c)
		}
	})
}

func TestAFlowResetsAPausedMachine(t *testing.T) {
	impatient := func(c *Config) { c.Policy.ChangeTimeout = 15 * time.Second }
	onGateRig(t, 1, impatient, func(r *guardRig) {
		r.runsTenant(0)
		name := r.redfishNode(r.redfish, 0, `,"deploy_interface":"direct"`)
		require.NoError(r.t, r.redfish.BMC(0).SetFault(simredfish.Pauses))
		r.askPower(name, node.PowerOff, time.Minute)
		assert.Contains(r.t, r.want(200, "GET", "nodes/"+name+"/history", ""), "Paused")

		r.move(name, "provide", "", "available")
		assert.Equal(r.t, "ForceOff ForceRestart ForceOff", r.resetsSent(0))
		r.set(name, "/instance_info", r.instance())
		r.move(name, "active", "", "active")
		r.move(name, "deleted", "", "available")

		r.move(name, "manage", "", "manageable")
		r.move(name, "clean", stepsOf("clean", "power.power_off"), "clean failed")
	})
}

func TestATeardownLeavesNoInstanceRunning(t *testing.T) {
	onGateRig(t, 1, nil, func(r *guardRig) {
		r.runsTenant(0)
		name := r.redfishNode(r.redfish, 0, `,"deploy_interface":"direct"`)
		require.NoError(r.t, r.redfish.BMC(0).SetFault(simredfish.NoForceOff))
		r.move(name, "provide", "", "available")
		r.set(name, "/instance_info", r.instance())
		r.move(name, "active", "", "active")
		r.move(name, "deleted", "", "error")
	})
}
