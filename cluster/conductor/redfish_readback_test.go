// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// iloNode is a manageable node named m, whose machine runs.
type iloNode struct {
	t    *testing.T
	c    *Conductor
	host *sim.BMC
	bmc  *redfish.BMC
}

func newILONode(t *testing.T, cfg Config, more string) iloNode {
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Hurry = 1, 20 })
	bmcs := simtest.Redfish(t, fleet, "hpe")
	m := iloNode{t, start(t, cfg), fleet.BMC(0), bmcs.BMC(0)}
	m.host.SetPower(true)
	info, _ := json.Marshal(bmcs.DriverInfo(0))
	code, text := ask(t, m.c, "POST", "/v1/nodes", fmt.Sprintf(`{"name":"m","driver":"redfish","driver_info":%s%s}`, info, more))
	require.Equal(t, 201, code, text)
	provision(t, m.c, "m", `{"target":"manage"}`, "manageable")
	return m
}

// power returns the node when the request has ended.
func (m iloNode) power(body string) (text string) {
	code, text := ask(m.t, m.c, "PUT", "/v1/nodes/m/states/power", body)
	require.Equal(m.t, 202, code, text)
	testwait.Until(m.t, "the end of the power command", func() bool {
		_, text = ask(m.t, m.c, "GET", "/v1/nodes/m", "")
		return field(text, "target_power_state") == ""
	})
	return text
}

func TestPowerRequestsOutlastTransitions(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		m := newILONode(t, settings(t), "")
		require.NoError(t, m.bmc.SetFault(redfish.SlowPower))
		require.Empty(t, field(m.power(`{"target":"rebooting"}`), "last_error"))
		require.Equal(t, []int{2, 2}, []int{m.host.Condition().Boots, m.bmc.Stats().Mutations}, "boots and requests")

		require.NoError(t, m.bmc.SetFault(redfish.HungShutdown))
		text := m.power(`{"target":"soft power off","timeout":1}`)
		require.Contains(t, field(text, "last_error"), `it is still "powering off"`)
		require.Equal(t, "power on", field(text, "power_state"))

		require.Equal(t, "power off", field(m.power(`{"target":"power off"}`), "power_state"))
		require.False(t, m.host.Power())
	})
}

func TestAMachineWithAnEmptyDriveIsNotSwitchedOn(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		url, _ := image(t)
		cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk, cfg.Redfish.Retry = "127.0.0.1:0", url, url, time.Second
		m := newILONode(t, cfg, `,"boot_interface":"redfish-virtual-media"`)
		ask(t, m.c, "PATCH", "/v1/nodes/m", fmt.Sprintf(`[{"op":"add","path":"/driver_info/deploy_iso","value":%q}]`, url))
		_, text := ask(t, m.c, "GET", "/v1/nodes/m", "")
		ask(t, m.c, "POST", "/v1/ports", fmt.Sprintf(`{"node_uuid":%q,"address":"52:54:00:00:00:01"}`, field(text, "uuid")))
		require.NoError(t, m.bmc.SetFault(redfish.DropsChanges))
		provision(t, m.c, "m", `{"target":"provide"}`, "clean failed")
		_, text = ask(t, m.c, "GET", "/v1/nodes/m", "")
		require.Contains(t, field(text, "last_error"), "slot 2 is empty")
		require.Equal(t, 1, m.host.Condition().Boots, "the machine has not started again")
	})
}

func TestRAIDIsDeletedOnAMachineThatHidesItWhileOff(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		m := newILONode(t, settings(t), "")
		const clean = `{"target":"clean","disable_ramdisk":true,"clean_steps":[{"interface":"raid",%s}]}`
		provision(t, m.c, "m", fmt.Sprintf(clean, `"step":"apply_configuration","args":{"raid_config":{"logical_disks":[{"raid_level":"1","size_gb":100}]}}`), "manageable")
		m.power(`{"target":"power off"}`)
		require.NoError(t, m.bmc.SetFault(redfish.DarkStorage))
		provision(t, m.c, "m", fmt.Sprintf(clean, `"step":"delete_configuration"`), "manageable")
		require.Contains(t, strings.Join(m.bmc.Stats().Log, "\n"), "DELETE")
	})
}
