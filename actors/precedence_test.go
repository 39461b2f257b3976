// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// withHangingSensors runs a test while a user reads the sensors of all machines of a controller, and each reading hangs.
func withHangingSensors(t *testing.T, systems int, test func(t *testing.T, r *sledRig, w *world, ids []string)) {
	bubble.Test(t, func(t *testing.T) {
		r := newSledRig(t, systems, 100*time.Millisecond, "auto")
		r.driver.Poller, r.driver.Caps.PowerSync = nil, false
		w := newWorld(t, func(c *Config) {
			c.Policy.Valid, c.Policy.ChangeTimeout, c.FirstRead = 10*time.Second, time.Minute, time.Second
			c.Drivers["redfish"] = r.driver
		})
		require.NoError(t, r.server.BMC(0).SetFault(simredfish.SensorsHang))
		var ids []string
		for _, sled := range r.nodes {
			id := w.create(func(n *node.Node) { n.Driver, n.DriverInfo = "redfish", sled.DriverInfo })
			ids = append(ids, id)
			go func() { _, _ = w.f.Do(t.Context(), id, node.Meta{RequestID: "request"}, node.GetSensors{}) }()
		}
		time.Sleep(20 * time.Second)
		require.GreaterOrEqual(t, r.server.BMC(0).Stats().Hung, 2)
		test(t, r, w, ids)
	})
}

func TestAPowerOffPassesHangingSensors(t *testing.T) { // S29
	for _, systems := range []int{1, 12} {
		withHangingSensors(t, systems, func(t *testing.T, r *sledRig, w *world, ids []string) {
			for _, id := range ids {
				w.must(id, node.SetPower{Target: node.PowerOff})
			}
			time.Sleep(3 * time.Second)
			for i, id := range ids {
				n, _ := w.store.Node(id)
				require.True(t, idle(n))
				require.Equal(t, node.PowerOff, n.PowerState)
				require.Equal(t, 1, r.server.BMC(i).Stats().Mutations)
			}
		})
	}
}

func TestTheLookBeforeACutPassesOtherReadings(t *testing.T) { // S29
	withHangingSensors(t, 1, func(t *testing.T, _ *sledRig, w *world, ids []string) {
		for len(w.f.readSlots) < cap(w.f.readSlots) {
			w.f.readSlots <- struct{}{}
		}
		began := time.Now()
		w.must(ids[0], node.GetFirmwareWrite{})
		require.Less(t, time.Since(began), time.Second)
	})
}
