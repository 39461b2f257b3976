// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/actors/internal/permit"
	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/redfish"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/memnet"
	"ferrite/node"
)

// roundTrip is how long a simulated BMC takes for a request. Nothing else takes time on a fake clock, so time counts requests in a row.
const roundTrip = time.Second

// rack is the Redfish driver with some machines of one model.
type rack struct {
	*bmc.Driver
	t      *testing.T
	fleet  *sim.Fleet
	server *simredfish.Server
}

func withRack(t *testing.T, vendor string, test func(*testing.T, *rack)) {
	t.Run(vendor, func(t *testing.T) {
		bubble.Test(t, func(t *testing.T) {
			t.Cleanup(func() { time.Sleep(time.Minute) }) // the engine must wake to end
			network := memnet.Use(t)
			fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 2 })
			server := simtest.Redfish(t, fleet, vendor)
			for i := range 2 {
				fleet.BMC(i).SetLatency(roundTrip)
			}

			cfg := redfish.Defaults()
			cfg.Linger = time.Hour
			cfg.Dial = func(ctx context.Context, to netip.AddrPort) (net.Conn, error) {
				return network.DialContext(ctx, "tcp", to.String())
			}
			client := redfish.New(cfg)
			t.Cleanup(func() { _ = client.Close(context.Background()) })
			test(t, &rack{client.Drivers()["redfish"], t, fleet, server})
		})
	})
}

// node returns a node with an operation that a user has asked for.
func (r *rack) node(i int) *node.Node {
	return &node.Node{UUID: "n", Driver: "redfish", DriverInfo: r.server.DriverInfo(i), Intent: &node.Intent{ID: "op", Request: "request"}}
}

func (r *rack) op(i int) *Op {
	n := r.node(i)
	runner := runner(r.t.Context(), r.Driver, oneNode{n: n})
	runner.Permits.Grant(n, permit.Now())
	return runner.unprotected(n)
}

func (r *rack) verify(i int) node.Done {
	done, finished := r.op(i).verify()
	require.True(r.t, finished)
	return done
}

// cost is what an operation asks of its BMC.
type cost struct{ requests, inARow int }

func (r *rack) costOf(i int, operation func()) cost {
	began, before := time.Now(), r.server.BMC(i).Stats().Requests
	operation()
	return cost{r.server.BMC(i).Stats().Requests - before, int(time.Since(began) / roundTrip)}
}

// beforeCommand switches the first machine, and counts the requests before the command.
func (r *rack) beforeCommand(state node.PowerState) cost {
	var readings, before atomic.Int32
	r.server.BMC(0).SetMishaps(func(method, path string) simredfish.Mishap {
		if method == http.MethodGet {
			readings.Add(1)
		} else if strings.HasSuffix(path, "Reset") {
			before.Store(readings.Load())
		}
		return ""
	})
	done, _ := r.op(0).drivePower(node.Effect{Read: true, Act: state, Want: state, Timeout: time.Minute})
	require.Equal(r.t, node.Done{State: state}, done)
	return cost{int(before.Load()), int(before.Load())}
}

// changePassword proves the old password, changes it and proves the new one, as the rules ask for it.
func (r *rack) changePassword(n *node.Node, password string) {
	ctx := bmc.Insist(r.t.Context())
	require.NoError(r.t, r.Password.LogIn(ctx, n))
	require.NoError(r.t, r.Password.SetPassword(ctx, n, password, bmctest.Permit{}))
	n.DriverInfo = node.With(n.DriverInfo, "redfish_password", password)
	require.NoError(r.t, r.Password.LogIn(ctx, n))
}

// The order of parallel requests is left to chance, so a limit in a row leaves room for the worst one.
func TestOperationsTakeFewRequestsInARow(t *testing.T) {
	vendors := []string{"dell", "hpe", "lenovo", "supermicro", "ami"} // the first three offer $expand
	limits := map[string][5]cost{
		"verify the first of a model": {{15, 12}, {15, 12}, {16, 12}, {18, 13}, {22, 16}},
		"verify another":              {{12, 10}, {12, 10}, {13, 10}, {15, 12}, {19, 15}},
		"inspect":                     {{15, 10}, {15, 10}, {16, 11}, {29, 19}, {30, 19}},
		"sensors":                     {{6, 4}, {6, 4}, {6, 4}, {12, 9}, {13, 9}},
		"first health check":          {{9, 9}, {9, 9}, {9, 9}, {17, 17}, {18, 18}},
		"before a power command":      {{1, 1}, {1, 1}, {1, 1}, {1, 1}, {1, 1}},
		"boot device":                 {{4, 4}, {3, 3}, {5, 5}, {3, 3}, {5, 5}},
		"attach a medium":             {{6, 6}, {5, 5}, {5, 5}, {4, 4}, {5, 5}},
		"first change of password":    {{11, 11}, {11, 11}, {11, 11}, {11, 11}, {11, 11}},
		"later change of password":    {{8, 8}, {8, 8}, {8, 8}, {8, 8}, {8, 8}},
	}
	for column, vendor := range vendors {
		withRack(t, vendor, func(t *testing.T, r *rack) {
			check := func(name string, found cost) {
				t.Logf("%s: %+v", name, found)
				assert.LessOrEqual(t, found.requests, limits[name][column].requests, "%s: requests", name)
				assert.LessOrEqual(t, found.inARow, limits[name][column].inARow, "%s: in a row", name)
			}
			costOf := func(operation func() error) cost {
				return r.costOf(0, func() { require.NoError(t, operation()) })
			}
			ctx, n := t.Context(), r.node(0)

			check("verify the first of a model", r.costOf(0, func() { require.NotEmpty(t, r.verify(0).Learned.BIOS) }))
			check("verify another", r.costOf(1, func() { require.NotEmpty(t, r.verify(1).Learned.Inventory.Components) }))
			r.beforeCommand(node.PowerOn)
			r.beforeCommand(node.PowerOff)
			check("before a power command", r.beforeCommand(node.PowerOn))

			inspect := bmc.StepCall{Node: n, Step: node.StepSpec{Interface: "inspect", Step: "inspect_hardware"}, Permit: bmctest.Permit{}}
			check("inspect", costOf(func() error { _, err := r.Steps.RunStep(ctx, inspect); return err }))
			sensors := func() error { _, err := r.Sensors.Sensors(ctx, n); return err }
			require.NoError(t, sensors())
			check("sensors", costOf(sensors))
			check("first health check", costOf(func() error {
				_, err := r.Examiner.Examine(ctx, &node.Node{DriverInfo: n.DriverInfo})
				return err
			}))
			check("boot device", costOf(func() error { _, err := r.Boot.SetBootDevice(ctx, n, "pxe", false, bmctest.Permit{}); return err }))

			_, err := r.Media.MediaSlots(ctx, n) // as a flow does
			require.NoError(t, err)
			check("attach a medium", costOf(func() error {
				return r.Media.AttachMedia(ctx, n, node.MediaCD, "http://images.test/a.iso", bmctest.Permit{})
			}))

			check("first change of password", r.costOf(0, func() { r.changePassword(n, "Second-secret1") }))
			check("later change of password", r.costOf(0, func() { r.changePassword(n, "Third-secret1") }))
		})
	}
}

func TestAVerificationEndsWithTheMachineThatItBeganWith(t *testing.T) { // I2
	for _, vendor := range simredfish.Vendors() {
		withRack(t, vendor, func(t *testing.T, r *rack) {
			exchange := sync.OnceFunc(func() { r.fleet.ExchangeAddresses(0, 1) })
			r.server.BMC(0).SetMishaps(func(_, path string) simredfish.Mishap {
				if strings.HasSuffix(path, "/UpdateService") {
					exchange()
				}
				return ""
			})
			done := r.verify(0)
			assert.Contains(t, done.ReadErr, "another machine")
			assert.Nil(t, done.Learned)
			assert.Nil(t, done.Machine)
		})
	}
}

func TestAVerificationKeepsNothingWithoutItsClosingReading(t *testing.T) { // I2
	withRack(t, "dell", func(t *testing.T, r *rack) {
		var readings atomic.Int32
		r.server.BMC(0).SetMishaps(func(_, path string) simredfish.Mishap {
			if path == r.server.BMC(0).SystemPath() && readings.Add(1) > 1 {
				return simredfish.ServerError
			}
			return ""
		})
		assert.Equal(t, node.Done{State: node.PowerOff, Learned: &node.Learned{}}, r.verify(0))

		readings.Store(0)
		expecting := r.op(0)
		expecting.n.DriverInfo[node.ExpectedSerialKey] = "SIM-0"
		done, _ := expecting.verify()
		assert.Contains(t, done.ReadErr, "the serial number could not be confirmed") // F6
	})
}

func TestABusyBMCIsVerifiedWithoutASystemID(t *testing.T) {
	for _, vendor := range simredfish.Vendors() {
		withRack(t, vendor, func(t *testing.T, r *rack) {
			require.NoError(t, r.server.BMC(0).SetFault(simredfish.Busy))
			op := r.op(0)
			delete(op.n.DriverInfo, "redfish_system_id")
			done, _ := op.verify()
			require.Empty(t, done.ReadErr)
			assert.NotNil(t, done.Machine)
		})
	}
}
