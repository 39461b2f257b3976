// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmctest

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/node"
)

// Device is a chassis or a PDU under test. Its machines share one login, and are on at first.
type Device struct {
	Start func() *bmc.Driver // returns a new driver each time, as a restart does
	Nodes []*node.Node       // more than twice as many as the device serves at once

	ChangePassword func()
	RefusedLogins  func() int
	Faults         []func() // the first breaks the first machine, and so on
}

// RunDevice tests how a driver treats a device with many machines. Each case runs inside wrap, as with RunIn.
func RunDevice(t *testing.T, wrap func(*testing.T, func(*testing.T)), start func(t *testing.T) Device) {
	for name, run := range map[string]func(*testing.T, Device){
		"wrong password": wrongPassword, "bad machines": badMachines, "reboots": reboots,
	} {
		t.Run(name, func(t *testing.T) { wrap(t, func(t *testing.T) { run(t, start(t)) }) })
	}
}

// beginPoll begins a reading of the power sync.
func beginPoll(t *testing.T, d *bmc.Driver, n *node.Node) sink {
	handle, err := d.Poller.Prepare(n)
	require.NoError(t, err)
	t.Cleanup(handle.Close)

	s := make(sink, 1)
	handle.Poll(s)
	return s
}

// wrongPassword: two commands for all machines and the power sync cost two refusals, and a restart costs none.
func wrongPassword(t *testing.T, device Device) {
	device.ChangePassword()
	d := device.Start()
	for range 2 {
		var commands sync.WaitGroup
		for _, n := range device.Nodes {
			commands.Go(func() {
				request := bmc.Insist(t.Context())
				_, err := d.Power.PowerState(request, n)
				assert.ErrorIs(t, err, bmc.ErrLogin)
			})
		}
		commands.Wait()
	}

	for _, d := range []*bmc.Driver{d, device.Start()} {
		for _, n := range device.Nodes {
			var failure *bmc.Error
			require.ErrorAs(t, beginPoll(t, d, n).next(t).err, &failure)
			require.NotNil(t, failure.Refused, "the record must learn of the refusal")
			n.Refused = failure.Refused

			require.ErrorIs(t, d.Power.SetPower(t.Context(), n, bmc.Off, Permit{}), bmc.ErrLogin)
		}
		require.LessOrEqual(t, device.RefusedLogins(), 2)
	}
}

// badMachines: a machine's fault counts against its node from the second reading on, and never against a neighbour.
func badMachines(t *testing.T, device Device) {
	d := device.Start()
	for _, n := range device.Nodes {
		require.NoError(t, beginPoll(t, d, n).next(t).err)
	}

	sound := device.Nodes[len(device.Faults):][:3]
	for i, inject := range device.Faults {
		inject()
		var failure *bmc.Error
		for range 2 {
			bad := beginPoll(t, d, device.Nodes[i])
			for _, n := range sound {
				require.NoError(t, beginPoll(t, d, n).next(t).err, "beside fault %d", i)
			}
			require.ErrorAs(t, (<-bad).err, &failure, "fault %d", i)
			require.NoError(t, d.Power.SetPower(t.Context(), sound[0], bmc.On, Permit{}), "beside fault %d", i)
		}
		assert.False(t, failure.Unasked, "fault %d does not count: %v", i, failure)
	}
}

// reboots: when all machines are rebooted at once, most of them have power at any time.
func reboots(t *testing.T, device Device) {
	d := device.Start()
	send := func(n *node.Node, act bmc.Action) {
		_, err := d.Power.PowerState(t.Context(), n)
		if err == nil && d.AwaitTurn != nil {
			err = d.AwaitTurn(t.Context(), n)
		}
		assert.NoError(t, err)
		assert.NoError(t, d.Power.SetPower(t.Context(), n, act, Permit{}))
	}

	var off atomic.Int64
	var running sync.WaitGroup
	for i, n := range device.Nodes {
		n.Intent = &node.Intent{ID: fmt.Sprint(i), Target: node.Rebooting, Since: time.Now()}
		running.Go(func() {
			send(n, bmc.Off)
			assert.LessOrEqual(t, int(off.Add(1)), len(device.Nodes)/2, "machines without power")
			send(n, bmc.On)
			off.Add(-1)
		})
	}
	running.Wait()
}
